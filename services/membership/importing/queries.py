"""Builds the responses about an import: its progress, its table, its findings and its rows."""

from collections.abc import Mapping, Sequence
from typing import cast, get_args
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.paging import Page, page
from infra.database.queries import subtree_condition
from infra.localisation.texts import TEXTS
from infra.programme.tree import Tree
from infra.security.caller import Caller
from infra.validation.query_strings import Paging, UnitPageQuery
from infra.validation.schema import from_attributes
from services.membership.importing import schemas
from services.membership.importing.files.columns import (
    REPEATABLE,
    SKIPPED,
    Columns,
    fields_of_row,
    with_name_parts,
)
from services.membership.importing.files.reader import NO_TABLE
from services.membership.importing.finding_texts import describe_finding, explain
from services.membership.importing.findings import SKIP
from services.membership.importing.models import (
    FILE_ERASED,
    Details,
    Import,
    ImportRow,
    RowContent,
    findings_of,
)
from services.membership.importing.register_row import KEY_COLUMNS, RowStatus
from services.membership.importing.rows.appointments import ROLE_QUESTIONS
from services.membership.importing.spreadsheets.rejects import (
    PROBLEM_COLUMN,
    header_line,
    rejected_line,
)
from services.membership.importing.spreadsheets.tables import Row
from services.membership.importing.totals import finding_of, id_of
from services.membership.member_details.access_log import log_access
from services.membership.member_details.vault import Vault


def describe_import(vault: Vault, caller: Caller, upload: Import) -> schemas.ImportResponse:
    details = upload.read_details(vault)
    counts = {status: upload.counts.get(status, 0) for status in get_args(RowStatus)}
    problem = details.get("problem")
    if _was_stopped_by_erasure(upload, details):
        problem = {"kind": "erased", "detail": FILE_ERASED}
    return from_attributes(
        schemas.ImportResponse,
        upload,
        name=details["name"],
        part_bytes=schemas.PART_BYTES,
        is_mine=upload.who == caller.subject,
        counts=schemas.ImportCounts(**counts),
        mailed=upload.counts.get("mailed", 0),
        problem=schemas.ImportProblem(**problem) if problem else None,
    )


def _was_stopped_by_erasure(upload: Import, details: Details) -> bool:
    """Return whether the import failed before it was applied, because a member was erased."""
    if upload.status != "failed" or upload.applied_at is not None:
        return False
    # The only other reason for deleting the file is a failure that cannot be retried.
    return upload.is_file_erased and not details.get("is_final")


def list_imports(
    session: Session, tree: Tree, vault: Vault, caller: Caller, query: UnitPageQuery
) -> Page[schemas.ImportResponse]:
    statement = select(Import).where(
        Import.visible_condition(caller, tree), subtree_condition(Import.unit, tree, query.unit)
    )
    uploads = page(session, statement, (Import.created_at, Import.id), query)
    return Page([describe_import(vault, caller, upload) for upload in uploads.items], uploads.next)


def describe_table(vault: Vault, upload: Import) -> schemas.ImportTableResponse:
    details = upload.read_details(vault)
    table = details.get("table", NO_TABLE)
    choices = details.get("choices") or {}
    fields = choices.get("fields") or [column["field"] for column in table["columns"]]
    columns = [
        column | {"field": field} for column, field in zip(table["columns"], fields, strict=True)
    ]
    if upload.is_file_erased or not upload.needs_file:
        # The examples are cells from the file. Hide them, although a job may not have deleted them.
        columns = [column | {"examples": []} for column in columns]
    return schemas.ImportTableResponse(
        sheets=table["sheets"],
        sheet=table["sheet"],
        header_row=table["header_row"],
        columns=[schemas.ImportColumn(**column) for column in columns],
        answers=choices.get("answers", {}),
        fields=with_name_parts(upload.fields),
        key_fields=[field for field in KEY_COLUMNS if field in with_name_parts(upload.fields)],
        repeatable_fields=list(REPEATABLE),
        notes=table["notes"],
    )


def chosen_columns(details: Details) -> Columns:
    """Map each column's header to the member field that the uploader chose."""
    if not (choices := details.get("choices")):
        return {}
    pairs = zip(details["table"]["columns"], choices["fields"], strict=True)
    return {column["name"]: field or SKIPPED for column, field in pairs}


def left_out_columns(details: Details, *, is_fees_only: bool) -> dict[str, str | None]:
    """Return the columns that the uploader left out, but whose cells must still be checked.

    A decisive column, such as "Unsubscribed", maps to the field that it seems to hold. Any other
    maps to None, and is searched for remarks such as "deceased", unless the file changes only fees.
    """
    decisive = details["table"]["decisive"]
    left_out: dict[str, str | None] = {}
    for header, field in chosen_columns(details).items():
        # PROBLEM_COLUMN has Samtal's own advice, in a file of rejected rows that is uploaded again.
        if field != SKIPPED or header == PROBLEM_COLUMN:
            continue
        if header in decisive:
            left_out[header] = decisive[header]
        elif not is_fees_only:
            left_out[header] = None
    return left_out


def list_findings(
    tree: Tree, vault: Vault, upload: Import, language: str
) -> schemas.ImportFindingsResponse:
    """List an import's warnings, reasons for rejecting rows, and questions to the uploader."""
    details = upload.read_details(vault)
    if upload.status not in ("previewed", "applying", "applied"):
        return schemas.ImportFindingsResponse(findings=[])
    headers: dict[str, str] = {}  # The first header of each field.
    for header, field in chosen_columns(details).items():
        headers.setdefault(field, header)
    totals = [total for total in details.get("findings", {}).values() if total["rows"] > 0]
    # The findings are shown in the order in which the catalogue of texts lists their causes.
    causes = list(TEXTS["import"])
    totals.sort(key=lambda total: causes.index(finding_of(total).cause))
    planned = {code: unit["name"] for code, unit in details.get("new_units", {}).items()}
    findings = [
        describe_finding(vault, tree, total, headers, planned, upload.rows, language)
        for total in totals
    ]
    return schemas.ImportFindingsResponse(findings=findings)


def list_rows(
    session: Session,
    vault: Vault,
    caller: Caller,
    upload: Import,
    query: schemas.ImportRowsQuery,
    purpose: str,
) -> Page[schemas.ImportRowResponse]:
    details = upload.read_details(vault)
    headers = _headers(details)
    columns = chosen_columns(details)
    rows = _page_of_rows(session, upload, query.status, query, query.finding)
    items = []
    for row, content in _decrypt_and_log_rows(session, vault, caller, rows.items, purpose):
        cells = dict(zip(headers, content["texts"], strict=False))
        values = fields_of_row(Row(row.number, content["texts"], cells), columns)
        items.append(
            schemas.ImportRowResponse(
                number=row.number,
                status=cast("RowStatus", row.status),
                member_id=row.member_id,
                values={field: text for field, text in values.items() if text},
                fields=content["fields"],
                roles=_roles_to_show(vault, content, query.finding),
                problem=content["problem"],
                advice=_advice(content, query.language),
            )
        )
    return Page(items, rows.next)


def _roles_to_show(vault: Vault, content: RowContent, finding_id: str | None) -> list[str]:
    """Return the roles that the row starts, such as "Chair, Lund".

    If the list is filtered by a question about roles, that question's roles are included even if
    they are skipped, so that the uploader sees what they are deciding about.
    """
    return [
        finding.detail
        for finding in findings_of(content)
        if finding.cause in ROLE_QUESTIONS
        and (id_of(vault, finding.key) == finding_id or finding.answer != SKIP)
    ]


def _advice(content: RowContent, language: str) -> str | None:
    """Return the translated reason why the row is rejected, or None if it is not."""
    for finding in findings_of(content):
        if finding.kind == "rejection":
            return explain(finding, language)
    return None


def rejected_lines(
    session: Session,
    vault: Vault,
    caller: Caller,
    upload: Import,
    paging: Paging,
    purpose: str,
    language: str,
) -> tuple[bytes, str | None]:
    """Return a page of the rejected rows as CSV, and the next cursor.

    The delimiter is a semicolon, which is what a Swedish Excel expects.
    """
    headers = _headers(upload.read_details(vault))
    rows = _page_of_rows(session, upload, "rejected", paging)
    is_first_page = paging.cursor is None
    lines = [header_line(headers, ";")] if is_first_page else []
    for row, content in _decrypt_and_log_rows(session, vault, caller, rows.items, purpose):
        texts = content["texts"]
        advice = _advice(content, language) or ""
        # If the row's cells were not stored, only its number tells the uploader which row it is.
        problem = advice if texts else f"#{row.number}: {advice}"
        lines.append(rejected_line(headers, texts, problem, ";"))
    return b"".join(lines), rows.next


def _headers(details: Details) -> list[str]:
    """Return all column headers, including empty ones."""
    return list(details.get("table", NO_TABLE).get("headers", ()))


def _page_of_rows(
    session: Session, upload: Import, status: str | None, paging: Paging, finding: str | None = None
) -> Page[ImportRow]:
    statement = select(ImportRow).where(upload.listed_row_condition())
    if status is not None:
        statement = statement.where(ImportRow.status == status)
    if finding is not None:
        statement = statement.where(ImportRow.finding_ids.contains(finding, autoescape=True))
    return page(session, statement, (ImportRow.position,), paging, ascending=True)


def _decrypt_and_log_rows(
    session: Session, vault: Vault, caller: Caller, rows: Sequence[ImportRow], purpose: str
) -> list[tuple[ImportRow, RowContent]]:
    """Decrypt imported rows, and write an access log entry for the members that they concern."""
    ids = {row.member_id for row in rows if row.member_id}
    log_access(session, who=caller.subject, members=ids, purpose=purpose, what="list")
    return [(row, row.read_content(vault)) for row in rows]


def export_import_rows(
    session: Session, vault: Vault, member_id: UUID
) -> list[Mapping[str, object]]:
    """Return the imported rows that concern a member, for the member's personal data export.

    A rejected row's cells are left out, because a wrong number may have matched another person.
    """
    query = (
        select(ImportRow, Import.created_at).join(Import).where(ImportRow.member_id == member_id)
    )
    return [
        {
            "at": at,
            "status": row.status,
            "cells": [] if row.status == "rejected" else row.read_content(vault)["texts"],
        }
        for row, at in session.execute(query.order_by(ImportRow.id))
    ]
