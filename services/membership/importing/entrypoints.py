"""The routes and jobs for importing a file of members or fees.

The routes store the uploader's file and choices, and the jobs at the end then read, preview and
apply it. `models.py` shows the order of the steps.

An import's routes require only FEES_SCOPE, which is enough for one's own file of fees. Any other
import also needs REGISTER_SCOPES, which a parameter of the type `VisibleImport` checks.
Several officers may see or cancel an import, but only its uploader can take it to the next step.
"""

from typing import Annotated

from sqlalchemy.orm import Session

from infra.database import Created
from infra.database.paging import Page
from infra.database.queries import get_row
from infra.domain.file_parts import PART_BYTES, FilePartRequest
from infra.formats import csv
from infra.programme.tree import Tree, check_open_unit
from infra.service import http, timer
from infra.transport.http import RawResponse, exports
from infra.validation.query_strings import Paging, UnitPageQuery, UnitQuery
from services.membership.dependencies import EntrypointsBase, LockedTree
from services.membership.importing import (
    column_mappings,
    pieces,
    queries,
    row_lists,
    sample,
    schemas,
    stopping,
    use_cases,
)
from services.membership.importing.background import ImportRunner, ReaderProvider
from services.membership.importing.models import Import
from services.membership.importing.permissions import check_visible, require_register_scopes
from services.membership.importing.schemas import ImportResponse
from services.membership.member_details.permissions import RequiredPurpose
from services.membership.member_details.vault import Vault
from services.membership.register.fees.fee_lists import FEES_SCOPE

VisibleImport = Annotated[Import, check_visible]


class ImportingEntrypoints(EntrypointsBase):
    import_reader = ReaderProvider()

    @http("GET", "/column-mappings", "campaign:write")
    def get_column_mappings(
        self, session: Session, vault: Vault, query: UnitQuery
    ) -> column_mappings.ColumnMappings:
        """Read how a unit has mapped the columns of address lists, borders and election results."""
        return column_mappings.read_mappings(session, vault, query.unit)

    @http(
        "PUT",
        "/column-mappings",
        "campaign:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def remember_column_mapping(
        self, session: Session, vault: Vault, body: column_mappings.ColumnMappingRequest
    ) -> column_mappings.ColumnMappings:
        """Remember how a file's columns were mapped, to propose that for the unit's next file."""
        column_mappings.store_mapping(session, vault, body)
        return column_mappings.read_mappings(session, vault, body.unit)

    @http("POST", "/imports", FEES_SCOPE, needs_recent_passkey=False, change_log_retention="short")
    def create_import(
        self, session: Session, tree: LockedTree, vault: Vault, body: schemas.ImportRequest
    ) -> Created[ImportResponse]:
        """Create an import, whose file is then uploaded in parts. A file over 30 MB gets 413.

        Unless `is_fees_only` is set, the caller also needs `membership:write` and
        `membership:personal`. The import is visible to its uploader, and to tokens with these
        scopes for the uploader's unit. The demo accepts only the sample file.
        """
        if not body.is_fees_only:
            require_register_scopes(self.caller)
        if self.settings.is_demo:
            sample.check_size(body.size)
        check_open_unit(tree, body.unit)
        created = use_cases.create_import(session, vault, self.caller, body)
        response = queries.describe_import(vault, self.caller, created.value)
        return Created(response, is_new=created.is_new)

    @http(
        "POST",
        "/imports/<uuid:import_id>/parts",
        FEES_SCOPE,
        max_body=PART_BYTES * 2,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def upload_import_part(
        self,
        session: Session,
        vault: Vault,
        member_import: VisibleImport,
        body: FilePartRequest,
    ) -> ImportResponse:
        """Upload one part of an import's file. The last part sets the status to `reading`."""
        member_import.require_uploader_and_save_rights(self.caller)
        if self.settings.is_demo:
            sample.check_content(body.content)
        pieces.store_part(session, vault, member_import, body)
        return queries.describe_import(vault, self.caller, member_import)

    @http(
        "POST",
        "/imports/<uuid:import_id>/read",
        FEES_SCOPE,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def read_import(
        self,
        session: Session,
        vault: Vault,
        member_import: VisibleImport,
        body: schemas.LayoutRequest,
    ) -> ImportResponse:
        """Read the file again, with another sheet, header row or encoding."""
        member_import.require_uploader_and_save_rights(self.caller)
        use_cases.start_reading(vault, member_import, body)
        return queries.describe_import(vault, self.caller, member_import)

    @http(
        "POST",
        "/imports/<uuid:import_id>/preview",
        FEES_SCOPE,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def preview_import(
        self,
        session: Session,
        vault: Vault,
        member_import: VisibleImport,
        body: schemas.PreviewRequest,
    ) -> ImportResponse:
        """Choose which member field each column contains, and start a preview of the import."""
        member_import.require_uploader_and_save_rights(self.caller)
        use_cases.start_preview(session, self.unit_tree(session), vault, member_import, body)
        return queries.describe_import(vault, self.caller, member_import)

    @http("POST", "/imports/<uuid:import_id>/apply", FEES_SCOPE)
    def apply_import(
        self,
        session: Session,
        vault: Vault,
        member_import: VisibleImport,
        body: schemas.ApplyRequest,
    ) -> ImportResponse:
        """Start the import, which makes the changes that its preview showed.

        An officer must have confirmed their identity recently. The import runs with the uploader's
        permissions, and stops if the uploader loses their role.
        """
        member_import.require_uploader_and_save_rights(self.caller)
        use_cases.start_applying(session, vault, member_import, body)
        return queries.describe_import(vault, self.caller, member_import)

    @http(
        "POST",
        "/imports/<uuid:import_id>/cancel",
        FEES_SCOPE,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def cancel_import(
        self, session: Session, vault: Vault, member_import: VisibleImport
    ) -> ImportResponse:
        """Stop an import, and delete its file. Rows that are already applied stay applied."""
        stopping.cancel_import(session, member_import)
        return queries.describe_import(vault, self.caller, member_import)

    @http("GET", "/imports", FEES_SCOPE)
    def list_imports(
        self, session: Session, tree: Tree, vault: Vault, query: UnitPageQuery
    ) -> Page[ImportResponse]:
        """List the last seven days' imports into a unit and its descendants, newest first."""
        return queries.list_imports(session, tree, vault, self.caller, query)

    @http("GET", "/imports/<uuid:import_id>", FEES_SCOPE, logs_only_failures=True)
    def get_import(self, vault: Vault, member_import: VisibleImport) -> ImportResponse:
        """Get an import's status, progress and row counts."""
        return queries.describe_import(vault, self.caller, member_import)

    @http("GET", "/imports/<uuid:import_id>/table", FEES_SCOPE)
    def get_import_table(
        self, vault: Vault, member_import: VisibleImport
    ) -> schemas.ImportTableResponse:
        """Get the file's sheets and columns, with a proposed field for each column."""
        return queries.describe_table(vault, member_import)

    @http("GET", "/imports/<uuid:import_id>/findings", FEES_SCOPE)
    def list_import_findings(
        self, tree: Tree, vault: Vault, member_import: VisibleImport, query: schemas.LanguageQuery
    ) -> schemas.ImportFindingsResponse:
        """List the questions, warnings and errors from an import's preview, grouped by cause."""
        return queries.list_findings(tree, vault, member_import, query.language)

    @http("GET", "/imports/<uuid:import_id>/rows", FEES_SCOPE)
    def list_import_rows(
        self,
        session: Session,
        vault: Vault,
        member_import: VisibleImport,
        query: schemas.ImportRowsQuery,
        headers: RequiredPurpose,
    ) -> Page[schemas.ImportRowResponse]:
        """List an import's rows in the file's order, optionally filtered by status or finding."""
        self.caller.require_recent_auth()
        return row_lists.list_rows(
            session, vault, self.caller, member_import, query, headers.purpose
        )

    @http("GET", "/imports/<uuid:import_id>/rejected.csv", FEES_SCOPE)
    def export_rejected_rows(
        self,
        vault: Vault,
        member_import: VisibleImport,
        query: schemas.LanguageQuery,
        headers: RequiredPurpose,
    ) -> RawResponse:
        """Download an import's rejected rows and their errors, to correct and import again."""
        self.caller.require_recent_auth()

        def read(cursor: str | None) -> tuple[bytes, str | None]:
            paging = Paging(limit=exports.PAGE_ROWS, cursor=cursor)
            with self.database.transaction() as session:
                upload = get_row(session, Import, member_import.id)
                return row_lists.rejected_lines(
                    session, vault, self.caller, upload, paging, headers.purpose, query.language
                )

        return RawResponse.streamed(read, csv.CONTENT_TYPE)

    @http("GET", "/imports/sample.csv", FEES_SCOPE)
    def export_import_sample(self) -> RawResponse:
        """Download a sample file of invented people. It is the only file the demo imports."""
        return RawResponse(sample.CONTENT, csv.CONTENT_TYPE)

    @timer(interval=1, eager=True, runs_after_leap=True)
    def read_imports(self) -> bool:
        """Read and preview uploaded files, one at a time to limit memory use."""
        return bool(self.import_reader.step(self._runner()))

    @timer(interval=1, eager=True, runs_after_leap=True)
    def apply_imports(self) -> bool:
        """Apply the imports whose preview was accepted."""
        return self._runner().apply_step()

    @timer(interval=10, eager=True)
    def delete_imports(self) -> bool:
        """Delete obsolete files and rows, and imports that are older than seven days."""
        return self._runner().delete_step()

    def _runner(self) -> ImportRunner:
        return ImportRunner(self.database, self.vaults, self.tree)
