"""The routes that give the party's fee system the new members and changes that it lacks.

Although both are GETs, they write: each marks the changes as sent, writes the members' access logs,
and calls `report_export`, which writes the audit log and has a chair mailed.
"""

from typing import Any

from infra.database.paging import Page
from infra.programme.tree import Tree
from infra.service import http
from infra.transport.http import RawResponse, exports
from infra.validation.query_strings import UnitQuery
from services.membership.dependencies import EntrypointsBase
from services.membership.member_details.access_log import log_access
from services.membership.member_details.permissions import (
    EXPORT_SCOPE,
    PERSONAL_SCOPE,
    RequiredPurpose,
)
from services.membership.member_details.vault import Vault
from services.membership.register.fee_system import outgoing, outgoing_file
from services.membership.register.fee_system.outgoing import FeeSystemQuery
from services.membership.register.fees.fee_lists import FEES_SCOPE
from services.membership.roles.oversight import report_export


class FeeSystemEntrypoints(EntrypointsBase):
    @http("GET", "/fee-system/changes", EXPORT_SCOPE, in_stable_api=True)
    def list_fee_system_changes(
        self, tree: Tree, vault: Vault, query: FeeSystemQuery, headers: RequiredPurpose
    ) -> Page[outgoing.FeeSystemChange]:
        """List the new members and changes that the system that collects fees does not have yet.

        A new member is listed until they have a member number, and a change until it appears in a
        file imported from that system. The request needs `membership:personal`, and is audited. A
        connection's first reading of the day is mailed to a chair. The list has no erasures, so
        follow the event `member_changed` if you keep a copy.
        """
        self.caller.require(PERSONAL_SCOPE)
        self.caller.require_recent_auth()
        # Each page is audited, since a caller could invent a cursor to skip the first.
        return self._send_changes(tree, vault, query, headers.purpose, is_reported=True)

    @http("GET", "/fee-system/changes.xlsx", FEES_SCOPE)
    def export_fee_system_changes(
        self, tree: Tree, vault: Vault, query: UnitQuery, headers: RequiredPurpose
    ) -> RawResponse:
        """Export the new members and changes that the fee system lacks as an Excel file.

        The export is audited. Without the scopes `membership:export` and `membership:personal`, the
        file has only current members, with their numbers, names, units, join dates and fees.
        """
        self.caller.require_recent_auth()
        columns = outgoing_file.columns_of(outgoing.fields_for(self.caller.scopes))

        def read_page(cursor: str | None) -> Page[list[Any]]:
            paging = FeeSystemQuery(unit=query.unit, limit=exports.PAGE_ROWS, cursor=cursor)
            # The caller cannot skip a page of the file, so one report to the chair is enough.
            is_first_page = not cursor
            page = self._send_changes(
                tree, vault, paging, headers.purpose, is_reported=is_first_page
            )
            rows = [outgoing_file.row_of(tree, change, columns) for change in page.items]
            return Page(rows, page.next)

        with self.database.read_only() as session:
            outgoing_file.check_size(session, tree, query.unit, self.caller.scopes)
        return exports.as_workbook([outgoing_file.HEADINGS[name] for name in columns], read_page)

    def _send_changes(
        self, tree: Tree, vault: Vault, query: FeeSystemQuery, purpose: str, *, is_reported: bool
    ) -> Page[outgoing.FeeSystemChange]:
        """Return a page of changes, mark them as sent, and write the members' access logs."""
        caller = self.caller
        with self.database.transaction() as session:
            page = outgoing.send_changes(session, tree, vault, query, caller.scopes)
            ids = [change.id for change in page.items]
            log_access(session, who=caller.subject, members=ids, purpose=purpose, what="export")
            if ids and is_reported:
                report_export(session, tree, caller, query.unit)
        return page
