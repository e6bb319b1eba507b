"""Shows the stored rows of an import: on the screen, as a CSV of rejected rows, or in an export.

A row's `texts` are its raw cells, in the order of the file's headers. They are personal data, so
showing a row to an officer is written to the access log of the member whom it concerns.
"""

from collections.abc import Mapping, Sequence
from typing import cast
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.paging import Page, page
from infra.security.caller import Caller
from infra.tables.rejects import header_line, rejected_line
from infra.tables.tables import Row
from infra.validation.query_strings import Paging
from services.membership.importing import schemas
from services.membership.importing.details import Details, chosen_columns
from services.membership.importing.files.columns import fields_of_row
from services.membership.importing.files.reader import NO_TABLE
from services.membership.importing.finding_texts import explain
from services.membership.importing.findings import SKIP
from services.membership.importing.models import Import
from services.membership.importing.register_row import RowStatus
from services.membership.importing.rows.appointments import ROLE_QUESTIONS
from services.membership.importing.stored_rows import ImportRow, RowContent, findings_of
from services.membership.importing.totals import id_of
from services.membership.member_details.access_log import log_access
from services.membership.member_details.vault import Vault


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
