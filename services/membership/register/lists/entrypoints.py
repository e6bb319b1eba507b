"""The routes that list, search and export members.

Every reading of a person goes into their access log, in one of two ways:

- A route that may read many people uses a read-only transaction, so that it blocks no writer, and
  then calls `log_listed`.
- A route that reads a few people uses `self.member_view`. The view logs each person whose details
  it returns, and `view.log` logs anybody else.

An export also calls `report_export`, which writes the audit log and has a chair mailed.

A search is a POST, so that no name is in the URL. It changes no member, and therefore needs neither
a recent passkey nor an entry in the change log. The `session` of a request with a purpose can write
the access log even in a GET, or with `writes=False`.
"""

from functools import partial
from typing import Annotated
from uuid import UUID

from sqlalchemy.orm import Session

from infra.contracts.privacy import FIND_SEATS, SeatsRequest
from infra.contracts.recipients import GET_PAPER_COPY, PaperRequest
from infra.core.errors import NotFound, invalid
from infra.database.paging import Page
from infra.domain.organisation.roles import boards_of_caller
from infra.programme.tree import Tree
from infra.service import http
from infra.transport.http import RawResponse, exports
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes
from services.membership.dependencies import EntrypointsBase
from services.membership.joining.prospects.models import Prospect
from services.membership.joining.prospects.queries import check_prospect
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import (
    CONTACTS_SCOPE,
    EXPORT_SCOPE,
    NAMES_SCOPE,
    PERSONAL_SCOPE,
    RequiredPurpose,
)
from services.membership.member_details.vault import Vault
from services.membership.member_details.views import contact_of
from services.membership.register.correspondence import letters
from services.membership.register.lists import (
    list_export,
    listed_members,
    named_lists,
    profiles,
    search,
    voting_roll,
)
from services.membership.register.lists.listed_members import describe_members
from services.membership.register.lists.profiles import read_names
from services.membership.register.lists.search import (
    MAX_FOUND,
    FoundMember,
    SearchRequest,
    SearchResponse,
)
from services.membership.roles.oversight import report_export


class ListEntrypoints(EntrypointsBase):
    @http("GET", "/member-list", NAMES_SCOPE)
    def get_member_list(
        self, tree: Tree, vault: Vault, query: named_lists.MemberListQuery, headers: RequiredPurpose
    ) -> Page[listed_members.ListedMember]:
        """List the members on a predefined list, such as `unpaid`. The access log records each one.

        Contact details and the list `left` need the scope `membership:contacts`.
        """
        if query.member_list == "left":
            self.caller.require(CONTACTS_SCOPE)
        with_details = CONTACTS_SCOPE in self.caller.scopes
        with self.database.read_only() as session:
            ids = named_lists.list_ids(session, tree, vault, query)
            members = describe_members(session, tree, vault, ids.items, with_details=with_details)
        self.log_listed((member.id for member in members), headers.purpose, "list")
        return Page(members, ids.next)

    @http("GET", "/member-list/counts", "membership:read")
    def get_member_list_counts(
        self, session: Session, tree: Tree, query: named_lists.MemberFilters
    ) -> named_lists.MemberListCounts:
        """Count the members on each predefined list, such as `unpaid`, without personal data."""
        return named_lists.count_lists(session, tree, query)

    @http(
        "POST",
        "/member-list/search",
        NAMES_SCOPE,
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def search_member_lists(
        self, tree: Tree, vault: Vault, body: SearchRequest, headers: RequiredPurpose
    ) -> listed_members.FoundListedMembers:
        """Search for members, and return them as rows of a member list. Each access is logged.

        With only `membership:names`, a caller finds current members, and only by name.
        """
        if body.personal_number or body.member_number:
            self.caller.require(PERSONAL_SCOPE)
        if body.phone or body.email:
            self.caller.require(CONTACTS_SCOPE)
        with_details = CONTACTS_SCOPE in self.caller.scopes
        unit = body.unit or self.caller.unit
        with self.database.read_only() as session:
            hits = search.search_members(session, tree, vault, unit, body)
            ids = [hit.id for hit in hits if with_details or hit.status == "member"]
            shown = ids[:MAX_FOUND]
            members = describe_members(session, tree, vault, shown, with_details=with_details)
        self.log_listed(shown, headers.purpose, "search")
        return listed_members.FoundListedMembers(items=members, truncated=len(ids) > MAX_FOUND)

    @http("GET", "/member-list.xlsx", EXPORT_SCOPE)
    def export_member_list(
        self,
        tree: Tree,
        vault: Vault,
        query: named_lists.MemberListSelection,
        headers: RequiredPurpose,
    ) -> RawResponse:
        """Export a predefined list of at most 20,000 members as an Excel file, in order of name.

        An officer must have just used their passkey. The export is audited, and a chair is
        notified.
        """
        self.caller.require_recent_auth()
        columns = list_export.export_columns(query.member_list, self.caller.scopes)
        with self.database.read_only() as session:
            rows = list_export.export_rows(session, tree, vault, query, columns)
        workbook = exports.table_as_workbook([list_export.export_header(columns), *rows.values()])
        with self.database.transaction() as session:
            report_export(session, tree, self.caller, query.unit)
        self.log_listed(rows, headers.purpose, "export")
        return workbook

    @http("GET", "/member-list.csv", EXPORT_SCOPE)
    def export_member_list_as_csv(
        self,
        tree: Tree,
        vault: Vault,
        query: named_lists.MemberListSelection,
        headers: RequiredPurpose,
    ) -> RawResponse:
        """Export a predefined list of any length as a CSV file, such as the whole register.

        An officer must have just used their passkey. The export is audited, and a chair is
        notified.
        """
        self.caller.require_recent_auth()
        columns = list_export.export_columns(query.member_list, self.caller.scopes)

        def read(cursor: str | None) -> Page[list[object]]:
            paging = Paging(limit=exports.PAGE_ROWS, cursor=cursor)
            with self.database.read_only() as session:
                page = list_export.export_page(session, tree, vault, query, paging)
            if cursor is None:
                with self.database.transaction() as session:
                    report_export(session, tree, self.caller, query.unit)
            # Each page is logged before it is sent, so an interrupted download is logged too.
            self.log_listed((member["id"] for member in page.items), headers.purpose, "export")
            rows = [[member[column] for column in columns] for member in page.items]
            return Page(rows, page.next)

        return exports.as_csv(list_export.export_header(columns), read, is_for_excel=True)

    @http("GET", "/voting-roll", "membership:roll")
    def export_voting_roll(
        self, tree: Tree, vault: Vault, query: voting_roll.RollQuery, headers: RequiredPurpose
    ) -> voting_roll.VotingRoll:
        """Export the names of a unit's members on a given day, and whether each has paid the fee.

        An officer must have just used their passkey. The export is audited, and a chair is
        notified.
        """
        self.caller.require_recent_auth()
        with self.database.read_only() as session:
            can_access = partial(self.caller.can_access, tree)
            roll = voting_roll.read_roll(session, tree, vault, query, can_access)
        with self.database.transaction() as session:
            report_export(session, tree, self.caller, query.unit)
        self.log_listed((voter.id for voter in roll.voters), headers.purpose, "export")
        return roll

    @http(
        "GET",
        "/letters/<uuid:message_id>",
        "membership:letters",
        handler_authorises=("message_id",),
    )
    def export_letters(
        self, tree: Tree, vault: Vault, message_id: UUID, headers: RequiredPurpose
    ) -> letters.LettersResponse:
        """Export the postal addresses of a message's recipients who have no e-mail address.

        An officer must have just used their passkey. The export is audited, and a chair is
        notified.
        """
        caller = self.caller
        request = PaperRequest(message_id=message_id)
        copy = self.rpc.ask(GET_PAPER_COPY, request).copy  # The data for printing the letters.
        if copy is None or (copy.board_only and copy.unit not in boards_of_caller(caller)):
            raise NotFound("There is no such message, or its occasion is over or cancelled.")
        caller.require_access(tree, copy.unit)
        caller.require_recent_auth()
        with self.database.read_only() as session:
            can_access = partial(caller.can_access, tree)
            people = letters.read_addressees(session, vault, copy.member_ids, can_access)
        if people:
            with self.database.transaction() as session:
                report_export(session, tree, caller, copy.unit)
        self.log_listed(people, headers.purpose, "export")
        return letters.address_letters(people.values(), copy.details, is_formal=copy.is_formal)

    @http(
        "POST",
        "/members/search",
        CONTACTS_SCOPE,
        writes=False,
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def search_members(
        self,
        session: Session,
        tree: Tree,
        vault: Vault,
        body: SearchRequest,
        headers: RequiredPurpose,
    ) -> SearchResponse:
        """Search for members in the caller's units. Each result is recorded in the access log."""
        if body.personal_number or body.member_number:
            self.caller.require(PERSONAL_SCOPE)
        unit = body.unit or self.caller.unit
        view = self.member_view(session, headers.purpose, CONTACTS_SCOPE)
        hits = search.search_members(session, tree, vault, unit, body)
        members = hits[:MAX_FOUND]
        contacts = [contact_of(vault.decrypt(member.personal)) for member in members]
        shown = view.show_members(members, "search")  # This also writes their access logs.
        results = [
            from_attributes(FoundMember, member, contact=contact)
            for member, contact in zip(shown, contacts, strict=True)
        ]
        return SearchResponse(items=results, truncated=len(hits) > MAX_FOUND)

    @http(
        "POST",
        "/member-numbers/search",
        PERSONAL_SCOPE,
        writes=False,
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def search_member_numbers(
        self,
        session: Session,
        tree: Tree,
        vault: Vault,
        body: search.NumbersRequest,
        headers: RequiredPurpose,
    ) -> search.NumbersResponse:
        """Find the ids of many members by number. Each result is recorded in the access log."""
        unit = body.unit or self.caller.unit
        ids = search.search_numbers(session, tree, vault, unit, body.member_numbers)
        self.member_view(session, headers.purpose).log(set(filter(None, ids)), "search")
        return search.NumbersResponse(member_ids=ids)

    @http("GET", "/members/<uuid:member_id>/profile", NAMES_SCOPE)
    def get_member_profile(
        self, session: Session, tree: Tree, vault: Vault, member: Member, headers: RequiredPurpose
    ) -> profiles.MemberProfile:
        """Read a member's profile, limited by the caller's scopes. The access is logged."""
        view = self.member_view(session, headers.purpose, NAMES_SCOPE)
        return profiles.describe_member_profile(view, vault, tree, self.caller, member)

    @http(
        "POST", "/names/search", NAMES_SCOPE, needs_recent_passkey=False, change_log_retention=None
    )
    def search_names(
        self, tree: Tree, vault: Vault, body: profiles.NamesRequest, headers: RequiredPurpose
    ) -> profiles.NamesResponse:
        """Read the names of members and prospects by their ids. The access log records each one."""
        unit = body.unit or self.caller.unit
        seated = self._find_seated(body.session_id, body.members) if body.session_id else set()
        with self.database.transaction() as session:
            view = self.member_view(session, headers.purpose, NAMES_SCOPE)
            return read_names(view, vault, lambda code: tree.within(code, unit), body, seated)

    @http("GET", "/prospects/<uuid:prospect_id>/profile", NAMES_SCOPE)
    def get_prospect_profile(
        self,
        session: Session,
        tree: Tree,
        vault: Vault,
        prospect: Annotated[Prospect, check_prospect],
        headers: RequiredPurpose,
    ) -> profiles.ProspectProfile:
        """Read a prospect's profile, limited by the caller's scopes. The access is logged."""
        view = self.member_view(session, headers.purpose, NAMES_SCOPE)
        return profiles.describe_prospect_profile(view, vault, tree, self.caller, prospect)

    def _find_seated(self, session_id: UUID, members: list[UUID]) -> set[UUID]:
        """Ask the training service which of the members have a seat in the course session."""
        self.caller.require("training:read")
        request = SeatsRequest(session_id=session_id, members=members)
        seats = self.rpc.ask(FIND_SEATS, request)
        if seats.unit is None:
            raise invalid("session_id", "There is no such course session. Check the id.")
        with self.database.read_only() as session:
            self.authorise_unit(session, seats.unit)
        return set(seats.members)
