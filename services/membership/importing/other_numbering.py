"""Notices a file whose members have other member numbers than they have in the register."""

from typing import Any
from uuid import UUID

from sqlalchemy import select

from infra.database.queries import subtree_condition
from infra.tables.tables import Row
from services.membership.importing.absences import absent_condition
from services.membership.importing.chunks import Chunk
from services.membership.importing.details import chosen_columns
from services.membership.importing.files.columns import fields_of_row
from services.membership.importing.findings import Finding, ask
from services.membership.importing.stored_rows import ImportRow
from services.membership.importing.totals import add_row, id_of
from services.membership.member_details.member import Member
from services.membership.member_details.name_words import fold_name, typed_words
from services.membership.register.lists.search import possible_name_conditions

SAMPLE_ROWS = 10
MAX_NAMESAKES = 50

UNMATCHED = ("no_member", "no_current_member", "no_unit")
"""The causes for which a row that matches no member is rejected."""


def report_other_numbering(chunk: Chunk) -> None:
    """Tell the uploader if most of the previewed rows match nobody because the numbers differ.

    If the rows would become new members, that is an open question.
    """
    upload = chunk.upload
    details = chunk.details
    totals = details["findings"]
    columns = chosen_columns(details)
    rejected = sum(totals[cause]["rows"] for cause in UNMATCHED if cause in totals)
    created = upload.counts.get("created", 0)
    is_most = (rejected + created) * 2 > upload.rows
    if not (is_most and upload.members and "member_number" in columns.values()):
        return
    query = select(ImportRow).where(
        upload.latest_attempt_condition(), ImportRow.member_id.is_(None)
    )
    sample = chunk.session.scalars(query.order_by(ImportRow.position).limit(SAMPLE_ROWS)).all()
    examples = {}
    shown = set()
    for row in sample:
        content = row.read_content(chunk.vault)
        cells = dict(zip(details["table"]["headers"], content["texts"], strict=False))
        person = fields_of_row(Row(row.number, [], cells), columns) | content["values"]
        if person.get("member_number") and (namesake := _find_namesake(chunk, person)):
            examples[row] = f"{person['name']}: {person['member_number']} ≠ {namesake[1]}"
            shown.add(namesake[0])
    if len(examples) * 2 > len(sample) and created:
        question = Finding("namesakes", "member_number", choices=["others"], is_open=True)
        finding = ask(chunk.answers, question)
    elif rejected * 2 > upload.rows and (examples or "no_unit" not in totals):
        finding = Finding("other_numbers", "member_number")
    else:
        return
    for row, example in (examples or dict.fromkeys(sample, "")).items():
        add_row(totals, [Finding(**vars(finding) | {"detail": example})])
        row.finding_ids += f" {id_of(chunk.vault, finding.key)}"
    upload.update_details(chunk.vault, findings=totals)
    chunk.log_access(shown, kind="duplicate")


def _find_namesake(chunk: Chunk, person: dict[str, Any]) -> tuple[UUID, str] | None:
    """Return the id and number of a member who has the same name, but is not in the file."""
    if not (words := typed_words(person.get("name", ""))):
        return None
    unit = person["unit"] if chunk.tree.get(person.get("unit", "")) else chunk.upload.unit
    query = select(Member).where(
        Member.current_condition(),
        subtree_condition(Member.unit, chunk.tree, unit),
        # Other units' members must not count towards the limit, which would reveal them.
        subtree_condition(Member.unit, chunk.tree, chunk.upload.uploader.unit),
        absent_condition(chunk.upload),
        *possible_name_conditions(chunk.vault, Member, words),
    )
    for member in chunk.session.scalars(query.limit(MAX_NAMESAKES)):
        personal = chunk.vault.decrypt(member.personal)
        number = personal.get("member_number")
        is_namesake = fold_name(personal["name"]) == fold_name(person["name"])
        if is_namesake and number and number != person["member_number"]:
            return member.id, number
    return None
