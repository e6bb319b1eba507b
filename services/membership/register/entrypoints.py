"""The routes that register members, and change their memberships and details.

A route with the parameter `member: Member` gets the member whom the path names, after the caller's
access has been checked, and locked if the route writes.

`needs_recent_passkey=False` means only that the route as a whole does not ask an officer to confirm
their identity. Some of its changes, such as a new e-mail address, still do.

A `Duplicate` error reveals that a person is registered, so `EntrypointsBase` writes it to that
member's access log. It states `self.refusal_purpose` as the purpose.
"""

from dataclasses import dataclass
from functools import partial
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy.orm import Session

from infra.config import DEMO_CALLER
from infra.core.errors import Conflict, Forbidden, invalid
from infra.database import Created
from infra.database.change_log import record_effects
from infra.database.idempotent_create import CreateResult
from infra.database.paging import Page
from infra.database.queries import get_row
from infra.programme.tree import Tree
from infra.service import http, timer
from infra.transport.http.batch import Batch, BatchItems, LoadedItems, store_items
from infra.validation.batch_results import BatchResponse
from infra.validation.schema import EmptyRequest, from_attributes
from services.membership.dependencies import EntrypointsBase, LockedTree
from services.membership.joining.prospects.asks import replace_ask
from services.membership.joining.prospects.models import Prospect
from services.membership.joining.prospects.proven_forms import link_proven_prospects
from services.membership.joining.prospects.queries import check_prospect
from services.membership.member_details import confirmation
from services.membership.member_details.access_log import log_access
from services.membership.member_details.audit_log import record
from services.membership.member_details.identities import lock_identities
from services.membership.member_details.matches import Duplicate
from services.membership.member_details.member import Member
from services.membership.member_details.member_fields import scope_to_update
from services.membership.member_details.permissions import (
    PERSONAL_SCOPE,
    OptionalPurpose,
    RequiredPurpose,
)
from services.membership.member_details.revisions import guard_revision
from services.membership.member_details.schemas import (
    ChangedMemberResponse,
    MemberRequest,
    MemberResponse,
    RevisedMemberPatch,
    changed_fields,
    describe_member,
)
from services.membership.member_details.vault import Vault
from services.membership.register import (
    corrections,
    departure_undo,
    departures,
    log_records,
    movers,
    moves,
    rejoining,
)
from services.membership.register.address_check import AddressResponse, read_address
from services.membership.register.address_retention import delete_old_addresses
from services.membership.register.corrections import CorrectionRequest
from services.membership.register.departure_undo import (
    VoidDepartureRequest,
    VoidDeparturesRequest,
    VoidDeparturesResponse,
)
from services.membership.register.departures import (
    DepartureRequest,
    DeparturesRequest,
    DeparturesResponse,
)
from services.membership.register.joining_by_phone import JoinAfterCallRequest
from services.membership.register.moves import TransferRequest
from services.membership.register.new_memberships import check_joined_recently, join, join_all
from services.membership.register.not_restored import (
    RestoredMemberResponse,
    describe_ended,
    describe_restored,
)
from services.membership.register.rejoining import RejoinRequest
from services.membership.register.updates import changes_personal_data, update_member


@dataclass(frozen=True, kw_only=True)
class MembersBatch(Batch):
    """A batch of people to register."""

    items: Annotated[list[Any], BatchItems(MemberRequest)]


class RegisterEntrypoints(EntrypointsBase):
    @http(
        "POST",
        "/members",
        "membership:register",
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention="short",
        logs_refused=log_records.of_sent,
    )
    def join(
        self, session: Session, tree: LockedTree, vault: Vault, body: MemberRequest
    ) -> Created[MemberResponse]:
        """Register a person who joins the party."""
        return self._register(session, tree, vault, body)

    @http(
        "POST",
        "/members/after-call",
        "membership:welcome",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def join_after_call(
        self, session: Session, tree: LockedTree, vault: Vault, body: JoinAfterCallRequest
    ) -> Created[MemberResponse]:
        """Record the call in which a prospect agreed to join, and register them as a member.

        Either both are saved or neither is.
        """
        lock_identities(session)
        prospect = get_row(session, Prospect, body.prospect_id, lock=True)
        check_prospect(self.caller, tree, prospect)
        # A prospect's asks cannot be changed once they have joined, so the ask comes first.
        replace_ask(session, prospect, body.ask)
        session.flush()
        return self._register(session, tree, vault, body.as_member_request(prospect))

    def _register(
        self, session: Session, tree: Tree, vault: Vault, body: MemberRequest
    ) -> Created[MemberResponse]:
        # A registrar or an integration with `membership:write` may also enter old memberships.
        # Other callers may only register people who have just joined.
        if "membership:write" not in self.caller.scopes:
            if body.personal_number is not None:
                # Otherwise a caller could probe personal numbers to find out who is a member.
                self.caller.require(PERSONAL_SCOPE)
            check_joined_recently(body)
        try:
            created = join(session, tree, body, vault, partial(self.caller.can_access, tree))
        except Duplicate as duplicate:
            if PERSONAL_SCOPE in self.caller.scopes:
                # `more` holds additional fields for the error response.
                duplicate.more["member_id"] = duplicate.member_id
            raise
        member = created.value
        if not self.caller.can_access(tree, member.unit):
            # Do not return the member for a replayed request. That would reveal their new unit
            # and membership status.
            raise Conflict(
                "member_moved", "The member was registered, and has moved to another unit."
            )
        return Created(describe_member(member), is_new=created.is_new)

    @http(
        "POST", "/members/batch", "membership:write", in_stable_api=True, needs_recent_passkey=False
    )
    def join_batch(self, vault: Vault, body: MembersBatch) -> BatchResponse:
        """Register up to 1,000 people, with one result for each. This is disabled in the demo."""
        if self.settings.is_demo and self.caller.subject != DEMO_CALLER:
            raise Forbidden("The demo takes no lists of people. Start an empty installation.")
        # `store_items` validates the items, and passes them to `_join_part` in small parts.
        return store_items(
            MemberRequest,
            body.items,
            partial(self._join_part, vault),
            self.event_wait,
            log_records.of_sent,
        )

    def _join_part(
        self, vault: Vault, part: LoadedItems[MemberRequest]
    ) -> list[CreateResult[Member]]:
        """Register one part of a batch in its own transaction, and return each person's outcome."""
        with self.database.transaction() as session:
            tree = self.unit_tree(session, lock=True)
            # This removes the people outside the caller's units from `part.valid_items`.
            part.check(lambda request: self.caller.require_access(tree, request.unit))
            can_access = partial(self.caller.can_access, tree)
            outcomes = join_all(session, tree, part.valid_items, vault, can_access)
            units = {
                outcome.value.unit for outcome in outcomes if outcome.value and outcome.created
            }
            # Each unit that got a member gets one entry in the change log, which names no record.
            record_effects(session, [(None, None, unit) for unit in units])
        problems = [outcome.problem for outcome in outcomes]
        duplicate_errors = [problem for problem in problems if isinstance(problem, Duplicate)]
        self.log_duplicates(duplicate_errors, self.refusal_purpose)
        return outcomes

    @http(
        "POST",
        "/members/<uuid:member_id>/confirm",
        "membership:welcome",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def confirm_member(
        self, session: Session, member: Member, body: EmptyRequest
    ) -> MemberResponse:
        """Mark a member who joined through the public form as verified, as paying the fee does."""
        is_newly_confirmed = confirmation.confirm_member(session, member)
        if is_newly_confirmed:
            record(session, "member_confirmed", member.unit, [member.id])
        return describe_member(member)

    @http("POST", "/members/<uuid:member_id>/leave", "membership:write", in_stable_api=True)
    def leave(self, session: Session, member: Member, body: DepartureRequest) -> MemberResponse:
        """End a membership. Record a departure on its day or later: a future day is refused.

        The departure counts for the unit that the member belonged to on that day. If the member was
        transferred afterwards, the record stays in the new `unit`.
        """
        with guard_revision(member, body.revision):
            departures.end_membership(session, member, body)
        return describe_member(member)

    @http("POST", "/members/<uuid:member_id>/leave/void", "membership:write", in_stable_api=True)
    def void_departure(
        self, session: Session, tree: LockedTree, member: Member, body: VoidDepartureRequest
    ) -> RestoredMemberResponse:
        """Undo a member's mistaken departure, and reopen their roles and mentorships.

        The membership continues without a gap, and the departure no longer counts. If the member
        was an officer on leaving, the caller also needs `membership:appoint` for those roles.
        """
        require_access = partial(self.caller.require_access, tree)
        with guard_revision(member, body.revision):
            refusals = departure_undo.void_departure(
                session, tree, member, body.left_on, require_access
            )
        return describe_restored(session, member, refusals)

    @http("POST", "/departures", "membership:write")
    def end_memberships(self, session: Session, body: DeparturesRequest) -> DeparturesResponse:
        """End several memberships, except those of members who hold an office.

        Those that `POST /members/{member_id}/leave` refuses are passed over too. If none can be
        ended, the response is the first such refusal.
        """
        members = self._lock_reachable_members(session, body.member_ids)
        return departures.end_memberships(session, members, body)

    @http("POST", "/departures/void", "membership:write")
    def void_departures(
        self, session: Session, tree: LockedTree, body: VoidDeparturesRequest
    ) -> VoidDeparturesResponse:
        """Undo several members' departures on one day: all of them, or none."""
        require_access = partial(self.caller.require_access, tree)
        refusals: dict[UUID, str] = {}
        for member in self._lock_reachable_members(session, body.member_ids):
            refusals |= departure_undo.void_departure(
                session, tree, member, body.left_on, require_access
            )
        ended = describe_ended(session, refusals)
        return from_attributes(VoidDeparturesResponse, body, not_restored=ended)

    def _lock_reachable_members(self, session: Session, ids: list[UUID]) -> list[Member]:
        return [
            self.get_reachable(session, Member, member_id, lock=True) for member_id in sorted(ids)
        ]

    @http(
        "POST",
        "/members/<uuid:member_id>/correct",
        "membership:write",
        in_stable_api=True,
        needs_recent_passkey=False,
    )
    def correct_membership(
        self,
        session: Session,
        tree: LockedTree,
        vault: Vault,
        member: Member,
        body: CorrectionRequest,
    ) -> MemberResponse:
        """Correct how a membership started or ended. Membership statistics are updated too.

        `joined_on` also needs the scope `membership:personal`, because it is checked against the
        date of birth, which a caller could otherwise find by trying.
        """
        if "joined_on" in changed_fields(body):
            self.caller.require(PERSONAL_SCOPE)
        if corrections.START_FIELDS.intersection(changed_fields(body)):
            self.caller.require_access(tree, member.joined_unit)
        before = (member.unit, member.left_on, member.departure_reason)
        personal = vault.decrypt(member.personal)
        with guard_revision(member, body.revision):
            corrections.correct_membership(session, tree, member, body, personal)
        # Moving a member or changing a departure needs a recent passkey. We only know afterwards
        # whether the correction did either, so we check now. A refusal rolls the correction back.
        if before != (member.unit, member.left_on, member.departure_reason):
            self.caller.require_recent_auth()
        return describe_member(member)

    @http("POST", "/members/<uuid:member_id>/transfer", "membership:write", in_stable_api=True)
    def transfer_member(
        self, session: Session, tree: LockedTree, member: Member, body: TransferRequest
    ) -> RestoredMemberResponse:
        """Move a member to another unit. This does not count as joining or leaving the party.

        To undo a transfer, move the member back with the same day. That reopens the roles which it
        ended, except those in `not_restored`.
        """
        with guard_revision(member, body.revision):
            moved = moves.transfer_member(session, tree, member, body)
        return describe_restored(session, member, moved.refusals)

    @http("GET", "/members/<uuid:member_id>/movers", PERSONAL_SCOPE)
    def list_movers(
        self,
        session: Session,
        tree: Tree,
        member: Member,
        query: movers.MoversQuery,
        headers: RequiredPurpose,
    ) -> Page[movers.Mover]:
        """List the officers to ask when the caller may not transfer a member to the unit `to`.

        Their names and e-mail addresses are shown, so this is recorded in their access logs.
        """
        view = self.member_view(session, headers.purpose)
        return Page(movers.list_movers(view, tree, member, query.to), None)

    @http(
        "POST",
        "/members/<uuid:member_id>/rejoin",
        "membership:write",
        in_stable_api=True,
        needs_recent_passkey=False,
    )
    def rejoin(
        self, session: Session, tree: LockedTree, vault: Vault, member: Member, body: RejoinRequest
    ) -> MemberResponse:
        """Start a new membership for a former member."""
        with guard_revision(member, body.revision):
            rejoining.rejoin_member(session, tree, member, body)
        link_proven_prospects(session, vault, [member])
        return describe_member(member)

    @http(
        "PATCH",
        "/members/<uuid:member_id>",
        "membership:welcome",
        handler_authorises=("member_id",),
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def change_member(
        self,
        session: Session,
        vault: Vault,
        member_id: UUID,
        body: RevisedMemberPatch,
        headers: OptionalPurpose,
    ) -> ChangedMemberResponse:
        """Correct a member's details.

        Changing personal data needs the scope `membership:personal` and an `X-Purpose` header. A
        caller with only `membership:welcome` can change interests and competences.
        """
        for name in changed_fields(body):
            self.caller.require(scope_to_update(name))
        purpose = None
        if changes_personal_data(body):
            self.caller.require(PERSONAL_SCOPE)
            purpose = headers.purpose
            if purpose is None:
                raise invalid("X-Purpose", "Send this header with the reason for the change.")
        # New details can make the member a duplicate, so this route needs `lock_identities`. That
        # lock must be taken before the member's, which is why the route loads the member itself.
        lock_identities(session)
        member = self.get_reachable(session, Member, member_id, lock=True)
        with guard_revision(member, body.revision):
            update_member(session, member, body, vault)
        if purpose is not None:
            who = self.caller.subject
            log_access(session, who=who, members=[member_id], purpose=purpose, what="patch")
        # `awaits_reinstatement` shows that the membership was ended as unpaid. The reason for
        # leaving is private, so only a caller who has just recorded a payment is told.
        has_sent_payment = bool(body.paid_until)
        awaits = has_sent_payment and member.awaits_reinstatement
        return ChangedMemberResponse(**vars(describe_member(member)), awaits_reinstatement=awaits)

    @http("GET", "/members/<uuid:member_id>/address", "membership:appoint", writes=True)
    def get_member_address(self, session: Session, vault: Vault, member: Member) -> AddressResponse:
        """Show a member's e-mail address and who set it, to check before making them an officer.

        A new officer's invitation to sign in goes there. The member's access log records the read.
        """
        return read_address(session, vault, member, self.caller.subject)

    @timer(interval=3600, eager=True)
    def delete_former_addresses(self) -> bool:
        """Delete members' replaced and unconfirmed e-mail addresses when they are old enough."""
        with self.database.transaction() as session:
            delete_old_addresses(session)
        return False
