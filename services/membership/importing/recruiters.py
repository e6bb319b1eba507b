"""Turns the member numbers in a file's column of recruiters into member ids.

This runs after the file's last row, both in the preview and when the file is applied, because a
recruiter may be registered by a later row:

    number  name   recruited by   result
    1       Yngve  2              Zelda's id
    2       Zelda  Anna Ek        a warning, and Zelda is imported without a recruiter
"""

from uuid import UUID

from sqlalchemy import select

from services.membership.importing.chunks import Chunk
from services.membership.importing.details import chosen_columns
from services.membership.importing.findings import Finding
from services.membership.importing.member_numbers import Person, find_people, person_of
from services.membership.importing.stored_rows import ImportRow, RowContent
from services.membership.importing.totals import add_row, id_of
from services.membership.member_details.member import Member

BATCH_SIZE = 200
UNKNOWN_RECRUITER = Finding("unknown_recruiter", "recruited_by")


def link_next_recruiters(chunk: Chunk) -> bool:
    """Preview or store the recruiters of the next rows. Returns False when no row is left."""
    if "recruited_by" not in chosen_columns(chunk.details).values():
        return False
    rows = _lock_next_rows(chunk)
    if not rows:
        return False
    contents = {row: row.read_content(chunk.vault) for row in rows}
    numbers = {
        row: content["values"]["recruiter_number"]
        for row, content in contents.items()
        if "recruiter_number" in content["values"]
    }
    recruiters = find_people(chunk, set(numbers.values()))
    for row, number in numbers.items():
        _link(chunk, row, contents[row], recruiters.get(number))
        row.content = chunk.vault.encrypt(contents[row])
    chunk.upload.update_details(chunk.vault, findings=chunk.details["findings"])
    chunk.upload.rows_linked = rows[-1].position
    return True


def _lock_next_rows(chunk: Chunk) -> list[ImportRow]:
    query = select(ImportRow).where(
        chunk.upload.latest_attempt_condition(), ImportRow.position > chunk.upload.rows_linked
    )
    query = query.order_by(ImportRow.position).limit(BATCH_SIZE).with_for_update()
    return list(chunk.session.scalars(query))


def _link(chunk: Chunk, row: ImportRow, content: RowContent, recruiter: Person | None) -> None:
    """Give the row's member the recruiter, or warn, and update the row's result.

    A number that changes nothing is removed, so that applying never does more than the preview.
    """
    if recruiter is None or recruiter == person_of(row):
        del content["values"]["recruiter_number"]
        content["findings"].append(vars(UNKNOWN_RECRUITER))
        row.finding_ids += f" {id_of(chunk.vault, UNKNOWN_RECRUITER.key)}"
        add_row(chunk.details["findings"], [UNKNOWN_RECRUITER])
        return
    if row.member_id is None:
        return
    member = chunk.session.get_one(Member, row.member_id, with_for_update=True)
    if member.recruited_by == recruiter or not _may_change(chunk, member):
        del content["values"]["recruiter_number"]
        return
    if chunk.upload.status == "applying" and isinstance(recruiter, UUID):
        member.recruited_by = recruiter
    if row.status != "created":
        content["fields"].append("recruited_by")
    if row.status == "unchanged":
        row.status = "changed"
        chunk.upload.add_to_counts({"unchanged": -1, "changed": 1})


def _may_change(chunk: Chunk, member: Member) -> bool:
    is_editable = member.status in ("member", "left") and not member.has_code_name
    return is_editable and chunk.upload.uploader.can_access(chunk.tree, member.unit)
