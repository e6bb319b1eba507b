from collections.abc import Iterable
from uuid import UUID

from infra.chunks import in_chunks
from infra.database.paging import Page
from infra.http import Raw, exports, route
from services.membership.audit.use_cases import record
from services.membership.dependencies import MembershipRoutesBase
from services.membership.member_lists import export, queries, schemas
from services.membership.member_lists.rows import describe_members
from services.membership.personal_data.access_log import log_access
from services.membership.personal_data.schemas import RequiredPurpose
from services.membership.personal_data.scopes import (
    CONTACTS_SCOPE,
    EXPORT_SCOPE,
    NAMES_SCOPE,
    PERSONAL_SCOPE,
)
from services.membership.search.queries import search_members
from services.membership.search.schemas import MAX_FOUND, SearchRequest

ENTRIES_PER_TRANSACTION = 2000


class MemberListRoutes(MembershipRoutesBase):
    @route("GET", "/member-list", NAMES_SCOPE)
    def get_member_list(
        self, query: schemas.MemberListQuery, headers: RequiredPurpose
    ) -> Page[schemas.ListedMember]:
        """List the members on a named list. Each one is recorded in the access log.

        Contact details and the list `left` need the scope `membership:contacts`.
        """
        if query.member_list == "left":
            self.caller.require(CONTACTS_SCOPE)
        vault, with_details = self.open_vault(), CONTACTS_SCOPE in self.caller.scopes
        with self.read_only_in(query.unit) as (session, tree):
            ids = queries.list_ids(session, tree, vault, query)
            members = describe_members(session, tree, vault, ids.items, with_details=with_details)
        self._log_listed((each.id for each in members), headers.purpose, "list")
        return Page(members, ids.next)

    @route("GET", "/member-list/counts", "membership:read")
    def get_member_list_counts(self, query: schemas.MemberFilters) -> schemas.MemberListCounts:
        """Count the members on each named list. This reads no personal data."""
        with self.read_only_in(query.unit) as (session, tree):
            return queries.count_lists(session, tree, query)

    @route("POST", "/member-list/search", NAMES_SCOPE)
    def search_member_lists(
        self, body: SearchRequest, headers: RequiredPurpose
    ) -> schemas.FoundListedMembers:
        """Search all lists, and describe the members as a list does. Each hit is logged.

        With only `membership:names`, a caller finds current members, and only by name.
        """
        if body.personal_number or body.member_number:
            self.caller.require(PERSONAL_SCOPE)
        if body.phone or body.email:
            self.caller.require(CONTACTS_SCOPE)
        vault, with_details = self.open_vault(), CONTACTS_SCOPE in self.caller.scopes
        unit = body.unit or self.caller.unit
        with self.read_only_in(unit) as (session, tree):
            hits = search_members(session, tree, vault, unit, body)
            ids = [each.id for each in hits if with_details or each.status == "member"]
            shown = ids[:MAX_FOUND]
            members = describe_members(session, tree, vault, shown, with_details=with_details)
        self._log_listed(shown, headers.purpose, "search")
        return schemas.FoundListedMembers(items=members, truncated=len(ids) > MAX_FOUND)

    @route("GET", "/member-list.xlsx", EXPORT_SCOPE)
    def export_member_list(
        self, query: schemas.MemberListSelection, headers: RequiredPurpose
    ) -> Raw:
        """Export a named list of at most 20,000 members as an Excel file, in order of name.

        A person must have just used their passkey. The audit and the access log record it.
        """
        self.caller.require_confirmation()
        vault = self.open_vault()
        with self.read_only_in(query.unit) as (session, tree):
            rows = export.export_rows(session, tree, vault, query)
        workbook = exports.table_as_workbook([export.HEADER, *rows.values()])
        with self.database.transaction() as session:
            record(session, "list_exported", query.unit, [None])
        self._log_listed(rows, headers.purpose, "export")
        return workbook

    def _log_listed(self, ids: Iterable[UUID], purpose: str, what: str) -> None:
        """Log in short transactions after the reading, so that decrypting blocks no writer."""
        for chunk in in_chunks(ids, ENTRIES_PER_TRANSACTION):
            with self.database.transaction() as session:
                who = self.caller.subject
                log_access(session, who=who, members=chunk, purpose=purpose, what=what)
