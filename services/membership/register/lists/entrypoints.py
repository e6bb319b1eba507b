"""The routes that list, search and export members, and that read and record their fees.

Every reading of a person goes into their access log, in one of two ways:

- A route that may read many people uses a read-only transaction, so that it blocks no writer, and
  then calls `_log_listed`.
- A route that reads a few people uses `self.member_view`. The view logs each person whose details
  it returns, and `view.log` logs anybody else.

An export also calls `report_export`, which writes the audit log and has a chair mailed.

A search is a POST, so that no name is in the URL. It changes no member, and therefore needs neither
a recent passkey nor an entry in the change log. The `session` of a request with a purpose can write
the access log even in a GET, or with `writes=False`.
"""

from collections.abc import Iterable
from functools import partial
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy.orm import Session

from infra.contracts.privacy import FIND_SEATS, SeatsRequest
from infra.contracts.recipients import GET_PAPER_COPY, PaperRequest
from infra.core.chunks import in_chunks
from infra.core.errors import NotFound, invalid
from infra.database.paging import Page
from infra.domain.organisation.roles import boards_of_caller
from infra.programme.tree import Tree
from infra.service import http
from infra.transport.http import RawResponse, exports
from infra.validation.query_strings import UnitQuery
from infra.validation.schema import from_attributes
from services.membership.dependencies import EntrypointsBase
from services.membership.joining.prospects.models import Prospect
from services.membership.joining.prospects.queries import check_prospect
from services.membership.member_details.access_log import log_access
from services.membership.member_details.member import Member
from services.membership.member_details.merged_records import remaining_record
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
from services.membership.register.fee_system import outgoing
from services.membership.register.fee_system.outgoing import FeeSystemQuery
from services.membership.register.lists import fees, named_lists, profiles, search, voting_roll
from services.membership.register.lists.fees import FEES_SCOPE
from services.membership.register.lists.named_lists import describe_members
from services.membership.register.lists.profiles import read_names
from services.membership.register.lists.search import (
    MAX_FOUND,
    FoundMember,
    SearchRequest,
    SearchResponse,
)
from services.membership.roles.oversight import report_export

ENTRIES_PER_TRANSACTION = 2000


class ListEntrypoints(EntrypointsBase):
    @http("GET", "/member-list", NAMES_SCOPE)
    def get_member_list(
        self, tree: Tree, vault: Vault, query: named_lists.MemberListQuery, headers: RequiredPurpose
    ) -> Page[named_lists.ListedMember]:
        """List the members on a predefined list, such as `unpaid`. The access log records each one.

        Contact details and the list `left` need the scope `membership:contacts`.
        """
        if query.member_list == "left":
            self.caller.require(CONTACTS_SCOPE)
        with_details = CONTACTS_SCOPE in self.caller.scopes
        with self.database.read_only() as session:
            ids = named_lists.list_ids(session, tree, vault, query)
            members = describe_members(session, tree, vault, ids.items, with_details=with_details)
        self._log_listed((member.id for member in members), headers.purpose, "list")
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
    ) -> named_lists.FoundListedMembers:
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
        self._log_listed(shown, headers.purpose, "search")
        return named_lists.FoundListedMembers(items=members, truncated=len(ids) > MAX_FOUND)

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
        columns = named_lists.export_columns(query.member_list, self.caller.scopes)
        with self.database.read_only() as session:
            rows = named_lists.export_rows(session, tree, vault, query, columns)
        workbook = exports.table_as_workbook([named_lists.export_header(columns), *rows.values()])
        with self.database.transaction() as session:
            report_export(session, tree, self.caller, query.unit)
        self._log_listed(rows, headers.purpose, "export")
        return workbook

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
        self._log_listed((voter.id for voter in roll.voters), headers.purpose, "export")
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
        self._log_listed(people, headers.purpose, "export")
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

    @http("GET", "/fees", FEES_SCOPE)
    def list_fees(
        self, tree: Tree, vault: Vault, query: fees.FeesQuery, headers: RequiredPurpose
    ) -> Page[fees.ListedFee]:
        """List members and the last day that each has paid for. The access log records each."""
        with self.database.read_only() as session:
            page = fees.list_fees(session, tree, vault, query)
        self._log_listed((member.id for member in page.items), headers.purpose, "list")
        return page

    @http(
        "POST",
        "/fees/search",
        FEES_SCOPE,
        writes=False,
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def search_fees(
        self,
        session: Session,
        tree: Tree,
        vault: Vault,
        body: fees.FeeSearchRequest,
        headers: RequiredPurpose,
    ) -> Page[fees.FoundFee]:
        """Find a member's id, status and fee by a number. The member's access log records it."""
        is_officer = self.caller.person is not None  # Otherwise the caller is another system.
        if is_officer:
            # A treasurer could otherwise look up the id's name, and learn whose number it is.
            self.caller.require(PERSONAL_SCOPE)
        unit = body.unit or self.caller.unit
        hits = search.search_members(session, tree, vault, unit, SearchRequest(**vars(body)))
        view = self.member_view(session, headers.purpose, FEES_SCOPE)
        view.log([member.id for member in hits], "search")
        return Page([fees.describe_fee(member) for member in hits], None)

    @http("GET", "/fees/counts", FEES_SCOPE)
    def get_fee_counts(self, session: Session, tree: Tree, query: UnitQuery) -> fees.FeeCounts:
        """Count the members by whether they have paid their fee. This reads no personal data."""
        return fees.count_fees(session, tree, query.unit, self.caller.scopes)

    @http("GET", "/fee-system/changes", EXPORT_SCOPE, in_stable_api=True)
    def list_fee_system_changes(
        self, tree: Tree, vault: Vault, query: FeeSystemQuery, headers: RequiredPurpose
    ) -> Page[outgoing.FeeSystemChange]:
        """List the new members and changes that the system that collects fees does not have yet.

        A new member is listed until they have a member number, and a change until it appears in a
        file imported from that system. The request needs `membership:personal`, and is audited and
        reported to a chair.
        """
        self.caller.require(PERSONAL_SCOPE)
        self.caller.require_recent_auth()
        # Each page is reported, since a caller could invent a cursor to skip the first.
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
        columns = outgoing.columns_of(outgoing.fields_for(self.caller.scopes))

        def read_page(cursor: str | None) -> Page[list[Any]]:
            paging = FeeSystemQuery(unit=query.unit, limit=exports.PAGE_ROWS, cursor=cursor)
            # The caller cannot skip a page of the file, so one report to the chair is enough.
            is_first_page = not cursor
            page = self._send_changes(
                tree, vault, paging, headers.purpose, is_reported=is_first_page
            )
            rows = [outgoing.row_of(tree, change, columns) for change in page.items]
            return Page(rows, page.next)

        with self.database.read_only() as session:
            outgoing.check_size(session, tree, query.unit, self.caller.scopes)
        return exports.as_workbook([outgoing.HEADINGS[name] for name in columns], read_page)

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

    @http(
        "PUT",
        "/members/<uuid:member_id>/fee",
        FEES_SCOPE,
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def set_fee(
        self,
        session: Session,
        vault: Vault,
        member: Annotated[Member, fees.check_payer],
        body: fees.FeeRequest,
        headers: RequiredPurpose,
    ) -> fees.RecordedFee:
        """Record a member's payment, which also marks them as verified. The change is logged.

        The response has the stored fee, which an earlier day lowers only if you send `revision`.
        A payment for a merged duplicate goes to the remaining record, whose id the response has.
        """
        # `fees.set_fee` updates the payer, who is `member` unless that is a merged duplicate.
        payer = remaining_record(session, member)
        old_paid_until = payer.paid_until
        fee = fees.set_fee(session, vault, member, body)
        if payer.paid_until != old_paid_until:
            self.member_view(session, headers.purpose, FEES_SCOPE).log([payer.id], "patch")
        return fee

    @http("PUT", "/members/<uuid:member_id>/fee-exemption", FEES_SCOPE)
    def set_fee_exemption(
        self, session: Session, member: Member, body: fees.Exemption
    ) -> fees.Exemption:
        """Set whether a member owes no fee, such as an honorary or life member."""
        fees.set_exemption(member, body)
        return body

    def _log_listed(self, ids: Iterable[UUID], purpose: str, what: str) -> None:
        """Write to the listed people's access logs, in short transactions that block no writers."""
        for chunk in in_chunks(ids, ENTRIES_PER_TRANSACTION):
            with self.database.transaction() as session:
                who = self.caller.subject
                log_access(session, who=who, members=chunk, purpose=purpose, what=what)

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
