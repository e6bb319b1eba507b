"""Applies the rows that the preview stored, and never changes more than the preview showed."""

from collections import Counter
from contextlib import suppress
from itertools import accumulate
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Problem
from infra.database import update_all
from services.membership.importing.chunks import (
    WRITING_STATUSES,
    Chunk,
    import_chunk,
    result_columns,
    with_result,
)
from services.membership.importing.comparison import compare_next
from services.membership.importing.findings import Finding, Rejected
from services.membership.importing.models import Import, ImportRow, RowContent, findings_of
from services.membership.importing.recruiters import link_next_recruiters
from services.membership.importing.rows.appointments import started_roles
from services.membership.importing.rows.working_row import WorkingRow
from services.membership.importing.totals import add_row, without_personal_data
from services.membership.organisation.units import UnitRequest, register_unit
from services.membership.roles.holders import APPOINT_SCOPE

CHUNK_WEIGHT = 400
WEIGHTS = {"created": 1, "changed": 4, "ended": 4}
"""The relative cost of applying a row, by its status in the preview."""

OUTDATED = "The register changed after the preview. Check the member, and import the row again."


def create_units(chunk: Chunk) -> None:
    """Create the new associations that the file names. The unit tree must be locked."""
    caller = chunk.upload.uploader
    for code, unit in chunk.details["new_units"].items():
        request = UnitRequest(
            code=code, name=unit["name"], kind="association", parent=unit["parent"]
        )
        if APPOINT_SCOPE in caller.scopes and caller.can_access(chunk.tree, request.parent):
            with suppress(Problem):
                register_unit(chunk.session, chunk.tree, request)
    chunk.upload.update_details(chunk.vault, new_units={})


def apply_rows(chunk: Chunk) -> None:
    """Apply the next rows, checking each against the register as it is now."""
    session = chunk.session
    vault = chunk.vault
    upload = chunk.upload
    if not (previews := next_rows(session, upload)):
        upload.rows_done = upload.rows
        if not (link_next_recruiters(chunk) or compare_next(chunk)):
            upload.status = "applied"
        return
    contents = {preview.number: preview.read_content(vault) for preview in previews}
    # Detach the rows, because each savepoint that is rolled back would expire them.
    for preview in previews:
        session.expunge(preview)
    rows = _import_as_previewed(
        chunk, {preview.number: preview.status for preview in previews}, contents
    )
    totals = chunk.details["findings"]
    changes = []
    relinked = []
    for preview in previews:
        row = rows[preview.number]
        before = contents[preview.number]
        row.member_id = row.member_id or preview.member_id
        content = with_result(before, row)
        if (row.status, content) != (preview.status, before):
            add_row(totals, findings_of(before), -1)
            add_row(totals, findings_of(content))
            changes.append({"id": preview.id, **result_columns(vault, content, row)})
        elif row.member_id != preview.member_id:
            relinked.append({"id": preview.id, "member_id": row.member_id})
    update_all(session, ImportRow, relinked, "member_id")
    update_all(session, ImportRow, changes, "status", "member_id", "content", "finding_ids")
    if changes:
        upload.update_details(vault, findings=without_personal_data(totals))
    counts = Counter[str](row.status for row in rows.values())
    counts.subtract(preview.status for preview in previews)
    upload.count(counts)
    upload.rows_done = previews[-1].position


def _import_as_previewed(
    chunk: Chunk, statuses: dict[int, str], contents: dict[int, RowContent]
) -> dict[int, WorkingRow]:
    """Import the rows, but roll back and reject any row that exceeds its preview."""
    finished: dict[int, WorkingRow] = {}
    revealed_ids: set[UUID] = set()
    while remaining := {n: content for n, content in contents.items() if n not in finished}:
        with chunk.session.begin_nested() as savepoint:
            rows = import_chunk(chunk, remaining)
            outdated = [r for r in rows if _exceeds(r, statuses[r.number], contents[r.number])]
            if outdated:
                savepoint.rollback()
        for row in outdated:
            fields = row.fields
            row.member_id = None if row.status == "created" else row.member_id
            row.reject(Rejected("outdated", "", OUTDATED))
            row.fields = fields
        revealed_ids.update(*(row.revealed_ids for row in rows))
        finished |= {row.number: row for row in outdated or rows}
    chunk.log(revealed_ids, "patch")
    return finished


def _exceeds(row: WorkingRow, previewed_status: str, previewed: RowContent) -> bool:
    roles = started_roles(Finding(**finding) for finding in previewed.get("later_findings", ()))
    return row.status in WRITING_STATUSES and not (
        row.status == previewed_status
        and set(row.fields) <= set(previewed["fields"])
        and started_roles(row.findings) <= roles
    )


def next_rows(session: Session, upload: Import) -> list[ImportRow]:
    """Lock and return the rows of the next chunk that applying the import has to write."""
    next_condition = upload.current_row_condition() & (ImportRow.position > upload.rows_done)
    query = select(ImportRow).where(next_condition, ImportRow.status.in_(WRITING_STATUSES))
    # Lock the rows, so that our update cannot restore a row that is being erased.
    query = query.order_by(ImportRow.position).limit(CHUNK_WEIGHT).with_for_update()
    rows = session.scalars(query).all()
    totals = accumulate(WEIGHTS[row.status] for row in rows)
    return [row for row, total in zip(rows, totals, strict=True) if total <= CHUNK_WEIGHT]
