"""Applies the rows that the preview stored, and never changes more than the preview showed.

The background job calls `create_units` once, and then `apply_rows` until the import is applied.
Each row goes through the same pipeline as in the preview, but the register may have changed since.
Suppose that the preview showed a new phone number for Ada, and her row would now also change her
street, because somebody has edited it. That row is rejected as outdated.
"""

from collections import Counter
from contextlib import suppress
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Problem
from infra.database import update_all
from services.membership.importing.chunks import Chunk, import_chunk
from services.membership.importing.comparison import compare_next
from services.membership.importing.findings import Finding, Rejected
from services.membership.importing.models import Import
from services.membership.importing.recruiters import link_next_recruiters
from services.membership.importing.row_results import WRITING_STATUSES, result_columns, with_result
from services.membership.importing.rows.appointments import started_roles
from services.membership.importing.rows.weights import CHUNK_WEIGHT, count_fitting, weight_of
from services.membership.importing.rows.working_row import WorkingRow
from services.membership.importing.stored_rows import ImportRow, RowContent, findings_of
from services.membership.importing.totals import add_row, subtract_row, without_personal_data
from services.membership.organisation.units import UnitRequest, register_unit
from services.membership.roles.holders import APPOINT_SCOPE

OUTDATED = "The register changed after the preview. Check the member, and import the row again."


def create_units(chunk: Chunk) -> None:
    """Create the new associations that the file names. The unit tree must be locked."""
    caller = chunk.upload.uploader
    for code, unit in chunk.details["new_units"].items():
        request = UnitRequest(
            code=code, name=unit["name"], kind="association", parent=unit["parent"]
        )
        if APPOINT_SCOPE in caller.scopes and caller.can_access(chunk.tree, request.parent):
            # If the unit cannot be created, the rest of the file is still imported.
            with suppress(Problem):
                register_unit(chunk.session, chunk.tree, request)
    chunk.upload.update_details(chunk.vault, new_units={})


def apply_rows(chunk: Chunk) -> None:
    """Take the import's next step: apply a chunk of rows or, after the last, do the follow-up."""
    upload = chunk.upload
    if previews := next_rows(chunk.session, upload):
        _apply_previews(chunk, previews)
        return
    upload.rows_done = upload.rows
    # Each of these writes one batch, and returns True if it must be called again.
    if link_next_recruiters(chunk):
        return
    if compare_next(chunk):
        return
    upload.status = "applied"


def _apply_previews(chunk: Chunk, waiting: list[ImportRow]) -> None:
    """Apply as many of the waiting rows as fit in a chunk."""
    read = [preview.read_content(chunk.vault) for preview in waiting]
    weights = (weight_of(content["values"], content["fields"]) for content in read)
    previews = waiting[: count_fitting(weights, CHUNK_WEIGHT)]
    contents = {preview.number: content for preview, content in zip(previews, read, strict=False)}
    statuses = {preview.number: preview.status for preview in previews}
    # Detach the rows, because each savepoint that is rolled back would expire them.
    for preview in previews:
        chunk.session.expunge(preview)
    rows = _import_as_previewed(chunk, statuses, contents)
    _store_results(chunk, previews, contents, rows)
    counts = Counter[str](row.status for row in rows.values())
    counts.subtract(statuses.values())
    chunk.upload.add_to_counts(counts)
    chunk.upload.rows_done = previews[-1].position


def _store_results(
    chunk: Chunk,
    previews: list[ImportRow],
    contents: dict[int, RowContent],
    rows: dict[int, WorkingRow],
) -> None:
    """Update the stored rows, and the totals of findings, where the result is not as previewed."""
    totals = chunk.details["findings"]
    new_results = []
    new_member_ids = []
    for preview in previews:
        row = rows[preview.number]
        previewed = contents[preview.number]
        # A row that is now rejected may have lost its member. Keep the link, for an erasure.
        row.member_id = row.member_id or preview.member_id
        content = with_result(previewed, row)
        if (row.status, content) != (preview.status, previewed):
            subtract_row(totals, findings_of(previewed))
            add_row(totals, findings_of(content))
            new_results.append({"id": preview.id, **result_columns(chunk.vault, content, row)})
        elif row.member_id != preview.member_id:
            # All went as previewed, but a member who was created has an id only now.
            new_member_ids.append({"id": preview.id, "member_id": row.member_id})
    update_all(chunk.session, ImportRow, new_member_ids, "member_id")
    update_all(
        chunk.session, ImportRow, new_results, "status", "member_id", "content", "finding_ids"
    )
    if new_results:
        chunk.upload.update_details(chunk.vault, findings=without_personal_data(totals))


def _import_as_previewed(
    chunk: Chunk, statuses: dict[int, str], contents: dict[int, RowContent]
) -> dict[int, WorkingRow]:
    """Import the rows together, and return their results. All three dicts are keyed by row number.

    If any rows exceed their preview, everything is rolled back, those rows are rejected, and the
    others are imported again.
    """
    results: dict[int, WorkingRow] = {}
    revealed_ids: set[UUID] = set()
    remaining = dict(contents)
    while remaining:
        with chunk.session.begin_nested() as savepoint:
            rows = import_chunk(chunk, remaining)
            outdated = [
                row for row in rows if _exceeds(row, statuses[row.number], contents[row.number])
            ]
            if outdated:
                savepoint.rollback()
        revealed_ids.update(*(row.revealed_ids for row in rows))
        if not outdated:
            results |= {row.number: row for row in rows}
            break
        for row in outdated:
            _reject_as_outdated(row)
            results[row.number] = row
            del remaining[row.number]
    # The results tell the uploader about these members, so their access logs get an update entry.
    chunk.log_access(revealed_ids, kind="patch")
    return results


def _exceeds(row: WorkingRow, previewed_status: str, previewed: RowContent) -> bool:
    """Return whether the row has written anything that the preview did not show."""
    if row.status not in WRITING_STATUSES:
        return False
    previewed_findings = [Finding(**finding) for finding in previewed.get("later_findings", ())]
    extra_fields = set(row.fields) - set(previewed["fields"])
    extra_roles = started_roles(row.findings) - started_roles(previewed_findings)
    return row.status != previewed_status or bool(extra_fields or extra_roles)


def _reject_as_outdated(row: WorkingRow) -> None:
    if row.status == "created":
        row.member_id = None  # The new member was rolled back.
    # `reject` replaces `fields`, but the uploader should see what the row would have changed.
    changed_fields = row.fields
    row.reject(Rejected("outdated", "", OUTDATED))
    row.fields = changed_fields


def next_rows(session: Session, upload: Import) -> list[ImportRow]:
    """Lock and return the next rows that applying the import has to write."""
    next_condition = upload.latest_attempt_condition() & (ImportRow.position > upload.rows_done)
    query = select(ImportRow).where(next_condition, ImportRow.status.in_(WRITING_STATUSES))
    # Lock the rows, so that our update cannot restore a row that is being erased.
    query = query.order_by(ImportRow.position).limit(CHUNK_WEIGHT).with_for_update()
    return list(session.scalars(query))
