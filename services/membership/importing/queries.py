"""Builds the responses about an import: its progress, its table and its findings."""

from typing import get_args

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.paging import Page, page
from infra.database.queries import subtree_condition
from infra.domain.file_parts import PART_BYTES
from infra.localisation.texts import TEXTS
from infra.programme.tree import Tree
from infra.security.caller import Caller
from infra.tables.encodings import Reading
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import from_attributes
from services.membership.importing import schemas
from services.membership.importing.details import Details, chosen_columns
from services.membership.importing.files.columns import REPEATABLE, with_name_parts
from services.membership.importing.files.reader import NO_TABLE
from services.membership.importing.finding_texts import describe_finding
from services.membership.importing.models import FILE_ERASED, Import
from services.membership.importing.permissions import visible_condition
from services.membership.importing.register_row import KEY_COLUMNS, RowStatus
from services.membership.importing.totals import finding_of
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
        part_bytes=PART_BYTES,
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
    return upload.is_file_marked_for_deletion and not details.get("is_final")


def list_imports(
    session: Session, tree: Tree, vault: Vault, caller: Caller, query: UnitPageQuery
) -> Page[schemas.ImportResponse]:
    statement = select(Import).where(
        visible_condition(caller, tree), subtree_condition(Import.unit, tree, query.unit)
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
    readings = [Reading(**reading) for reading in table.get("readings", [])]
    if upload.is_file_marked_for_deletion or not upload.needs_file:
        readings = []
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
        readings=readings,
        chosen_encoding=details.get("layout", {}).get("encoding"),
    )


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
