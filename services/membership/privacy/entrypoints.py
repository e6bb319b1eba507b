"""The routes and jobs for exporting and erasing a person, and for reading their history and logs.

An export or a history also needs the other services' data. Such a route finds the person's ids in
one transaction, and asks the other services while no transaction is open. `rpc.ask_each` leaves out
a service that does not answer: an export then fails, whereas a history lists it as `missing`.

The routes that erase must take `lock_identities` before they lock the person's row. They therefore
take an id, and load the row and check the caller's access themselves, with `get_reachable`. They
also ask for the passkey themselves, after that check, which is why `needs_recent_passkey` is off.
They write to the audit log in place of the change log (`change_log_retention=None`).
"""

from collections.abc import Collection, Mapping
from functools import partial
from typing import Annotated
from uuid import UUID

from sqlalchemy import select, union_all
from sqlalchemy.orm import Session

from infra.contracts.call import Call
from infra.contracts.privacy import (
    EXPORT_PERSON,
    GET_HISTORY,
    LIST_NOT_RESTORED,
    History,
    HistoryEntry,
    PersonRequest,
    Rows,
)
from infra.core.errors import Conflict, Unavailable
from infra.database.attempts import count_own_action
from infra.database.change_log import ChangeEntry
from infra.database.change_queries import (
    ChangeLogQuery,
    ChangesRequest,
    UnitChangeLogQuery,
    list_changes,
)
from infra.database.paging import Page
from infra.database.queries import get_row
from infra.events.event import Event
from infra.localisation.texts import TEXTS
from infra.programme.tree import Tree
from infra.service import event_handler, http, timer
from infra.service.base import LIST_CHANGES
from infra.validation.partial_dates import first_day
from infra.validation.schema import EmptyRequest, not_none
from services.membership.dependencies import EntrypointsBase, LockedTree
from services.membership.joining.prospects.models import Prospect
from services.membership.joining.prospects.queries import (
    check_prospect,
    get_prospect,
    prospect_ids_of,
    without_members,
)
from services.membership.member_details.access_log import (
    UncheckedReading,
    accesses_to_member,
    log_access,
)
from services.membership.member_details.audit_log import (
    ConnectionData,
    InvitationData,
    PasskeyData,
    record,
    record_connection,
    record_invitation,
    record_passkey,
)
from services.membership.member_details.identities import lock_identities
from services.membership.member_details.member import Member
from services.membership.member_details.merged_records import merged_ids_of
from services.membership.member_details.officer_names import delete_old_names, keep_officer_name
from services.membership.member_details.permissions import (
    CONTACTS_SCOPE,
    OptionalPurpose,
    RequiredPurpose,
)
from services.membership.member_details.queries import get_own_member
from services.membership.member_details.revisions import check_revision
from services.membership.member_details.schemas import describe_member
from services.membership.member_details.vault import Vault
from services.membership.organisation.support import delete_expired_notes
from services.membership.privacy import (
    audit,
    erasure,
    expiry,
    export,
    history,
    large_reads,
    log_expiry,
    references,
)
from services.membership.privacy.audit import (
    AuditResponse,
    GatheredAuditPage,
    describe_changes,
    name_and_log_changed_members,
)
from services.membership.privacy.erasure import (
    ErasedProspectResponse,
    EraseRequest,
    ErasureResponse,
)
from services.membership.privacy.export import all_ids_of, check_exportable, unit_names
from services.membership.privacy.export_contents import ExportResponse, ProspectExportResponse
from services.membership.privacy.history import HistoryResponse
from services.membership.privacy.pseudonymise import (
    CodeNameResponse,
    PseudonymiseRequest,
    derive_record_id,
    describe_code_name,
    pseudonymise,
)
from services.membership.privacy.readers import AccessQuery, AccessResponse, describe_accesses
from services.membership.privacy.withheld_records import find_withheld
from services.membership.register.erasure_wait import planned_erasure_day
from services.membership.register.merging.snapshots import has_voidable_merge

OWN_EXPORT = TEXTS["purposes"]["own_export"]
"""The purpose that is logged when members export their own data: "own extract" in Swedish."""


def _own_ids(session: Session) -> list[UUID]:
    """Return the ids of the caller and of the duplicates that were merged into them.

    While a merge can be undone, its duplicate may be somebody else, so only the own id is returned.
    """
    own_id = get_own_member(session).id
    return [own_id] if has_voidable_merge(session, own_id) else merged_ids_of(session, own_id)


class PrivacyEntrypoints(EntrypointsBase):
    def find_units_of_people(self, session: Session, ids: Collection[UUID]) -> Mapping[UUID, str]:
        prospects = select(Prospect.id, Prospect.unit).where(Prospect.id.in_(ids))
        members = select(Member.id, Member.unit).where(Member.id.in_(ids))
        return {row.id: row.unit for row in session.execute(union_all(prospects, members))}

    @http("GET", "/me/access-log", "me")
    def list_my_access_log(
        self, session: Session, tree: Tree, vault: Vault, query: AccessQuery
    ) -> Page[AccessResponse]:
        """List who read the details of the member who has signed in, newest first.

        Of the readings of the e-mail address for sending mail, only the latest is listed. The
        member's export has them all.
        """
        page = accesses_to_member(session, _own_ids(session), query)
        return Page(describe_accesses(session, vault, tree, page.items), page.next)

    @http("GET", "/members/<uuid:member_id>/export", "membership:personal", response=ExportResponse)
    def export_member(
        self, vault: Vault, member: Annotated[Member, check_exportable], headers: RequiredPurpose
    ) -> Mapping[str, object]:
        """Export what all services store about a member, except data hidden from officers.

        The member's proposals and sign-ins, for example, are left out. An officer must have
        just used their passkey. Responds with 503 if a service does not answer.
        """
        self.caller.require_recent_auth()
        with self.database.read_only() as session:
            ids = all_ids_of(session, member.id)
        others = self._export_from_others(PersonRequest(ids=ids))
        with self.database.transaction() as session:
            # The member may have changed while the other services answered.
            member = get_row(session, Member, member.id)
            check_exportable(self.caller, self.unit_tree(session), member)
            self._log_access(session, member.id, headers.purpose, "export")
            record(session, "member_exported", member.unit, [member.id])
            own = export.export_member(session, vault, member.id)
            return self._combine_exports(session, own, others)

    @http("GET", "/me/export", "me", response=ExportResponse)
    def export_me(self, vault: Vault) -> Mapping[str, object]:
        """Export everything that all services store about the member who has signed in.

        Unlike an officer's export, this includes confidential data such as proposals and course
        ratings. While a merge can be undone, the duplicate may be somebody else. Its confidential
        data then needs a sign-in with a code to the duplicate's e-mail address. Otherwise its row
        in `merged` has `confidential_until`. The export is logged.
        """
        with self.database.transaction() as session:
            member_id = get_own_member(session).id
            person = not_none(self.caller.person)
            count_own_action(session, "export", member_id)
            withheld = find_withheld(session, vault, person)
            ids = all_ids_of(session, member_id, is_own=True)
            requests = export.split_request(ids, withheld, is_own=True)
        others = self._export_from_others(*requests)
        with self.database.transaction() as session:
            self._log_access(session, member_id, OWN_EXPORT, "export")
            # The member may have been merged while the other services answered.
            withheld = find_withheld(session, vault, person)
            own = export.export_member(session, vault, member_id, is_own=True, withheld=withheld)
            return self._combine_exports(session, own, others)

    @http(
        "GET",
        "/prospects/<uuid:prospect_id>/export",
        "membership:personal",
        response=ProspectExportResponse,
    )
    def export_prospect(
        self, vault: Vault, prospect: Annotated[Prospect, check_prospect], headers: RequiredPurpose
    ) -> Mapping[str, object]:
        """Export everything that all services store about a prospect who has not joined.

        An officer must have just used their passkey. Responds with 503 if a service does not
        answer.
        """
        self.caller.require_recent_auth()
        prospect.check_not_joined()
        with self.database.read_only() as session:
            # This is empty if the prospect has a member's id, whose data must not be exported.
            ids = without_members(session, [prospect.id])
        others = self._export_from_others(PersonRequest(ids=ids))
        with self.database.transaction() as session:
            prospect = get_prospect(session, prospect.id)
            prospect.check_not_joined()
            self._log_access(session, prospect.id, headers.purpose, "export")
            # The audit entry names no person, so it has None in place of an id.
            record(session, "prospect_exported", prospect.unit, [None])
            own = export.export_prospect(session, vault, prospect)
            return self._combine_exports(session, own, others)

    @http(
        "POST",
        "/prospects/<uuid:prospect_id>/erase",
        "membership:erase",
        handler_authorises=("prospect_id",),
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def erase_prospect(
        self, session: Session, prospect_id: UUID, body: EmptyRequest
    ) -> ErasedProspectResponse:
        """Erase a prospect who has not joined, in all services. Statistics are not affected.

        An officer must have just used their passkey.
        """
        lock_identities(session)
        prospect = self.get_reachable(session, Prospect, prospect_id, lock=True)
        self.caller.require_recent_auth()
        erasure.erase_prospect(session, prospect)
        return ErasedProspectResponse(id=prospect.id)

    @http(
        "POST",
        "/members/<uuid:member_id>/erase",
        "membership:erase",
        in_stable_api=True,
        handler_authorises=("member_id",),
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def erase_member(
        self, session: Session, vault: Vault, member_id: UUID, body: EraseRequest
    ) -> ErasureResponse:
        """Erase a former member's personal data. Statistics are not affected.

        A connection erases at once. An officer must have just used their passkey, and their request
        waits until 14 days after the departure was recorded or a duplicate was merged into the
        member. Undoing the departure or the merge, or rejoining, cancels the request.
        """
        lock_identities(session)
        member = self.get_reachable(session, Member, member_id, lock=True)
        self.caller.require_recent_auth()
        check_revision(member, body.revision)
        if member.merged_into and member.has_data_to_erase:
            # Erasing only the duplicate would prevent undoing the merge, delete the records of its
            # likely matches, and show its access log to the member who remains.
            raise Conflict(
                "member_merged", "The member has been merged. Erase the member who remains."
            )
        can_access = partial(self.caller.can_access, self.unit_tree(session))
        # If the member was an officer, the logs show their name for another year.
        keep_officer_name(session, vault, member)
        erasure.erase_member(session, vault, member, can_access)
        day = planned_erasure_day(session, member)
        return ErasureResponse(**vars(describe_member(member)), erases_on=day)

    @http(
        "POST",
        "/members/<uuid:member_id>/pseudonymise",
        "membership:erase",
        handler_authorises=("member_id",),
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def pseudonymise_member(
        self,
        session: Session,
        tree: LockedTree,
        vault: Vault,
        member_id: UUID,
        body: PseudonymiseRequest,
    ) -> CodeNameResponse:
        """Erase a threatened member with a protected identity, and count them under a code name.

        An officer must have just used their passkey.
        """
        self.caller.require("membership:write")
        lock_identities(session)
        record_id = derive_record_id(vault, member_id, body)
        made_earlier = session.get(Member, record_id)
        if made_earlier and made_earlier.personal:
            # A repeated request links the person to the code name, so it is guarded as the first.
            self.caller.require_access(tree, made_earlier.unit)
            self.caller.require_recent_auth()
            return describe_code_name(vault, made_earlier)
        member = self.get_reachable(session, Member, member_id, lock=True)
        self.caller.require_recent_auth()
        return pseudonymise(session, tree, vault, member, record_id)

    @timer(interval=3600, eager=True)
    def erase_former_members(self) -> bool:
        """Erase the former members whose retention period, or the wait of a request, has passed."""
        with self.database.read_only() as session:
            if not expiry.has_expired_members(session):
                return False
        vault = self.vaults.open(self.database)
        with self.database.transaction() as session:
            return expiry.erase_expired_members(session, vault)

    @timer(interval=3600, eager=True)
    def delete_expired_log_entries(self) -> bool:
        with self.database.transaction() as session:
            return log_expiry.delete_expired_log_entries(session)

    @timer(interval=3600, eager=True)
    def anonymise_expired_calls(self) -> bool:
        with self.database.transaction() as session:
            return references.anonymise_expired_calls(session)

    @timer(interval=3600, eager=True)
    def delete_expired_notes(self) -> bool:
        with self.database.transaction() as session:
            delete_expired_notes(session)
        return False

    @timer(interval=3600, eager=True)
    def delete_officer_names(self) -> bool:
        """Delete officers' earlier names, which are kept for the logs, after a year."""
        with self.database.transaction() as session:
            delete_old_names(session)
        return False

    @http("GET", "/members/<uuid:member_id>/history", "history:read")
    def get_member_history(
        self, tree: Tree, vault: Vault, member: Member, headers: RequiredPurpose
    ) -> HistoryResponse:
        """Read what has happened to a member, in all services. The reading is logged.

        Calls are shown only with `membership:contacts`. An erased or merged member has no history.
        """
        with self.database.transaction() as session:
            if member.status in ("erased", "merged"):
                return HistoryResponse(entries=[], missing=[])
            self._log_access(session, member.id, headers.purpose, "history")
            ids = merged_ids_of(session, member.id)
            prospect_ids = prospect_ids_of(session, ids)
            entries = [
                *history.prospect_history(session, prospect_ids),
                *history.membership_history(session, tree, member),
                *history.task_history(session, ids),
            ]
            if "membership:contacts" in self.caller.scopes:
                entries += history.call_history(session, vault, ids)
            ids += without_members(session, prospect_ids)
        return self._complete_history(tree, entries, ids)

    @http("GET", "/members/<uuid:member_id>/not-restored", "history:read")
    def list_not_restored(
        self, tree: Tree, member: Member, headers: RequiredPurpose
    ) -> HistoryResponse:
        """List what a member lacks after an undone merge or departure. The reading is logged.

        An entry's `kind` is `seat` for a course or an activity in which the member had a seat and
        now waits for one, `area` for an area that has been handed out again, and `leader` for an
        activity that has got another leader.
        """
        with self.database.transaction() as session:
            if member.status != "member":
                return HistoryResponse(entries=[], missing=[])
            self._log_access(session, member.id, headers.purpose, "history")
        return self._complete_history(tree, [], [member.id], LIST_NOT_RESTORED)

    @http("GET", "/prospects/<uuid:prospect_id>/history", "history:read")
    def get_prospect_history(
        self, tree: Tree, prospect: Annotated[Prospect, check_prospect], headers: RequiredPurpose
    ) -> HistoryResponse:
        """Read what has happened to a prospect, in all services. The reading is logged."""
        with self.database.transaction() as session:
            self._log_access(session, prospect.id, headers.purpose, "history")
            entries = [*history.prospect_history(session, [prospect.id])]
            # After joining, the other services' history belongs to a member who may be in another
            # unit.
            has_joined = prospect.status == "joined"
            ids = [] if has_joined else without_members(session, [prospect.id])
        return self._complete_history(tree, entries, ids)

    @http("GET", "/audit", "membership:appoint")
    def list_audit(
        self, tree: Tree, vault: Vault, query: UnitChangeLogQuery, headers: OptionalPurpose
    ) -> GatheredAuditPage:
        """List the audit log and all services' changes in a unit and below it, newest first.

        People's names need the scope `membership:contacts`. A change names its member only with
        `X-Purpose`, and that reading is logged. Reading the other names is not.
        """
        request = ChangesRequest(**vars(query))
        # Reading this service's changes first refuses a bad cursor before the others get it.
        own = self.internal_list_changes(request)
        calls = {name: call for name, call in LIST_CHANGES.items() if name != self.name}
        replies = self.rpc.ask_each(calls, request)
        with self.database.transaction() as session:
            changes = [own, *replies.values()]
            page = audit.list_audit(session, vault, tree, query, self.caller, changes)
            view = self.member_view(session, headers.purpose, CONTACTS_SCOPE)
            items = name_and_log_changed_members(view, page.items)
        missing = sorted(name for name in calls if name not in replies)
        return GatheredAuditPage(items=items, next=page.next, missing=missing)

    @http("GET", "/me/changes", "me")
    def list_my_changes(
        self, session: Session, tree: Tree, vault: Vault, query: ChangeLogQuery
    ) -> Page[AuditResponse]:
        """List who changed the membership of the member who has signed in, newest first."""
        own_entry_condition = ChangeEntry.record.in_([str(own_id) for own_id in _own_ids(session)])
        return describe_changes(
            session, vault, tree, list_changes(session, own_entry_condition, query)
        )

    @event_handler("access", "invitation_issued")
    def follow_invitations(self, session: Session, events: list[Event[InvitationData]]) -> None:
        for event in events:
            record_invitation(session, event)

    @event_handler("access", "passkey_registered")
    def follow_passkeys(self, session: Session, events: list[Event[PasskeyData]]) -> None:
        for event in events:
            record_passkey(session, event)

    @event_handler("access", "connection_changed")
    def follow_connections(self, session: Session, events: list[Event[ConnectionData]]) -> None:
        for event in events:
            record_connection(session, event)

    @timer(interval=2, eager=True, runs_after_leap=True)
    def check_readings(self) -> bool:
        """Alert the chairs about anybody who has read too many people's details in one day."""
        with self.database.read_only() as session:
            if session.scalar(select(UncheckedReading.id).limit(1)) is None:
                return False
        with self.database.transaction() as session:
            return large_reads.check_readings(session, self.unit_tree(session))

    def _log_access(self, session: Session, person_id: UUID, purpose: str, what: str) -> None:
        log_access(
            session, who=self.caller.subject, members=[person_id], purpose=purpose, what=what
        )

    def _export_from_others(self, *requests: PersonRequest) -> Mapping[str, object]:
        parts = [self._ask_others(request) for request in requests]
        return {name: export.join_sections(part[name] for part in parts) for name in EXPORT_PERSON}

    def _ask_others(self, request: PersonRequest) -> Mapping[str, Mapping[str, Rows]]:
        replies = self.rpc.ask_each(EXPORT_PERSON, request)
        missing = [name for name in EXPORT_PERSON if name not in replies]
        if missing:
            raise Unavailable(
                f"The export would be incomplete, because {', '.join(missing)} did not answer. "
                "Try again in a few minutes."
            )
        return {name: reply.sections for name, reply in replies.items()}

    def _combine_exports(
        self, session: Session, own: Mapping[str, object], others: Mapping[str, object]
    ) -> Mapping[str, object]:
        sections = {**own, **others}
        return {**sections, "unit_names": unit_names(self.unit_tree(session), sections)}

    def _complete_history(
        self,
        tree: Tree,
        entries: list[HistoryEntry],
        ids: list[UUID],
        calls: Mapping[str, Call[PersonRequest, History]] = GET_HISTORY,
    ) -> HistoryResponse:
        """Add the other services' entries, and keep those in the caller's units, newest first."""
        replies = self.rpc.ask_each(calls, PersonRequest(ids=ids))
        entries = [*entries, *(entry for reply in replies.values() for entry in reply.entries)]
        shown = [
            entry for entry in entries if not entry.unit or self.caller.can_access(tree, entry.unit)
        ]
        # Reversing the sorted list, unlike `reverse=True`, also reverses the entries of one day.
        oldest_first = sorted(shown, key=lambda entry: first_day(entry.on))
        return HistoryResponse(
            entries=oldest_first[::-1],
            missing=[name for name in calls if name not in replies],
        )
