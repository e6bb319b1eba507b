from functools import partial
from operator import attrgetter
from uuid import UUID

from infra.database.paging import Page
from infra.errors import Conflict, invalid
from infra.http import Created, route
from services.membership.lifecycle import corrections
from services.membership.lifecycle.joins import JOINING, check_recent_join, join
from services.membership.lifecycle.updates import changes_personal_data, update_member
from services.membership.lifecycle.use_cases import end_membership, rejoin_member, transfer_member
from services.membership.members import queries
from services.membership.members.field_rules import scope_to_update
from services.membership.members.identity_indexes import Duplicate, lock_identities
from services.membership.members.member_view import PersonalDataRoutesBase, describe_member
from services.membership.members.models import Member
from services.membership.members.schemas import (
    CorrectionRequest,
    EndedResponse,
    LeaveRequest,
    MemberRequest,
    MemberResponse,
    MembersQuery,
    RejoinRequest,
    RestoredMemberResponse,
    RevisedMemberPatch,
    ShownMemberResponse,
    TransferRequest,
    VoidLeaveRequest,
    changed_fields,
)
from services.membership.personal_data.access_log import log_access
from services.membership.personal_data.schemas import OptionalPurpose
from services.membership.personal_data.scopes import PERSONAL_SCOPE
from services.membership.personal_data.unions import list_in_union


class MemberRoutes(PersonalDataRoutesBase):
    @route("POST", "/members", "membership:join")
    def join(self, body: MemberRequest) -> Created[MemberResponse]:
        """Register a person who joins the party."""
        if "membership:write" not in self.caller.scopes:
            if body.personal_number is not None:
                # Otherwise a caller could probe personal numbers to find out who is a member.
                self.caller.require(PERSONAL_SCOPE)
            check_recent_join(body)
        vault = self.open_vault()
        with self.log_refusal(JOINING), self.transaction_in(body.unit) as (session, tree):
            try:
                member, new = join(session, tree, body, vault, partial(self.caller.reaches, tree))
            except Duplicate as duplicate:
                if PERSONAL_SCOPE in self.caller.scopes:
                    duplicate.more["member_id"] = duplicate.member_id
                raise
            if not self.caller.reaches(tree, member.unit):
                # Do not return the member for a replayed request. That would reveal their new unit
                # and membership status.
                raise Conflict("The member was registered, and has moved to another unit.")
        return Created(describe_member(MemberResponse, member), new)

    @route("GET", "/members", "membership:read")
    def list_members(
        self, query: MembersQuery, headers: OptionalPurpose
    ) -> Page[ShownMemberResponse]:
        """List the members of a unit and its descendants, newest members first."""
        with self.open_view(headers.purpose) as view:
            tree = self.authorise_unit(view.session, query.unit)
            read = partial(queries.list_members, view.session, tree)
            page = list_in_union(view.vault, query, read, attrgetter("personal"))
            return Page(view.show_members(page.items, "list"), page.next)

    @route("GET", "/members/<uuid:member_id>", "membership:read")
    def get_member(self, member_id: UUID, headers: OptionalPurpose) -> ShownMemberResponse:
        """Read a member.

        Reading personal data requires an `X-Purpose` header and the scope `membership:personal`.
        """
        with self.open_view(headers.purpose) as view:
            member = self.get_reachable(view.session, Member, member_id)
            return view.show_members([member], "read")[0]

    @route("POST", "/members/<uuid:member_id>/leave", "membership:write")
    def leave(self, member_id: UUID, body: LeaveRequest) -> MemberResponse:
        """End a membership."""
        with self.database.transaction() as session:
            self.lock_unchanged(session, member_id, body)
            member, _ = end_membership(session, member_id, body)
        return describe_member(MemberResponse, member)

    @route("POST", "/members/<uuid:member_id>/leave/void", "membership:write")
    def void_leave(self, member_id: UUID, body: VoidLeaveRequest) -> RestoredMemberResponse:
        """Undo a member's mistaken departure, and reopen their assignments and mentorships."""
        with self.database.transaction() as session:
            tree = self.unit_tree(session, lock=True)
            member = self.lock_unchanged(session, member_id, body)
            must_reach = partial(self.caller.must_reach, tree)
            refusals = corrections.void_leave(session, tree, member, body.left_on, must_reach)
            ended = [EndedResponse(id=each, reason=why) for each, why in refusals.items()]
            return describe_member(RestoredMemberResponse, member, not_restored=ended)

    @route("POST", "/members/<uuid:member_id>/correct", "membership:write")
    def correct_membership(self, member_id: UUID, body: CorrectionRequest) -> MemberResponse:
        """Correct how a membership started or ended. Membership statistics are updated too."""
        with self.database.transaction() as session:
            tree = self.unit_tree(session, lock=True)
            member = self.lock_unchanged(session, member_id, body)
            for unit in (member.joined_unit, body.unit or member.unit):
                self.authorise_unit(session, unit)
            corrections.correct_membership(session, tree, member, body)
        return describe_member(MemberResponse, member)

    @route("POST", "/members/<uuid:member_id>/transfer", "membership:write")
    def transfer_member(self, member_id: UUID, body: TransferRequest) -> MemberResponse:
        """Move a member to another unit. This does not count as joining or leaving the party."""
        with self.transaction_in(body.unit) as (session, tree):
            self.lock_unchanged(session, member_id, body)
            member, _ = transfer_member(session, tree, member_id, body)
        return describe_member(MemberResponse, member)

    @route("POST", "/members/<uuid:member_id>/rejoin", "membership:write")
    def rejoin(self, member_id: UUID, body: RejoinRequest) -> MemberResponse:
        """Start a new membership for a former member."""
        with self.transaction_in(body.unit) as (session, tree):
            self.lock_unchanged(session, member_id, body)
            member, _ = rejoin_member(session, tree, member_id, body)
        return describe_member(MemberResponse, member)

    @route("PATCH", "/members/<uuid:member_id>", "membership:welcome")
    def change_member(
        self, member_id: UUID, body: RevisedMemberPatch, headers: OptionalPurpose
    ) -> MemberResponse:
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
        vault = self.open_vault()
        with self.log_refusal(purpose or ""), self.database.transaction() as session:
            lock_identities(session)
            self.lock_unchanged(session, member_id, body)
            member = update_member(session, member_id, body, vault)
            if purpose is not None:
                who = self.caller.subject
                log_access(session, who=who, members=[member_id], purpose=purpose, what="patch")
        return describe_member(MemberResponse, member)
