from uuid import UUID

from infra import clock
from infra.correspondence.recipients import AddressCode, AddressCodeRequest
from infra.database.paging import Page
from infra.errors import Conflict
from infra.http import route
from infra.organisation.tree import ROOT
from infra.rpc.internal import internal
from infra.validation.schema import provided_fields
from services.membership.dependencies import EntrypointsBase
from services.membership.member_record.identities import lock_identities
from services.membership.member_record.member import MemberPatch
from services.membership.member_record.queries import get_own_member
from services.membership.member_record.vocabulary import (
    VocabularyQuery,
    VocabularyWord,
    WordResponse,
    list_words,
)
from services.membership.posts.willingness import TaskConsent, WillingnessRequest, set_consent
from services.membership.register.memberships import LeaveRequest, end_membership
from services.membership.register.own_pages import details, new_address, tasks
from services.membership.register.own_pages.details import acting_for_self, describe_self
from services.membership.register.updates import update_member

OWN_CHANGE = "Ändring av egna uppgifter"
"""The purpose that a member sees if somebody's own change was refused as a duplicate of them."""


class OwnPageEntrypoints(EntrypointsBase):
    @route("GET", "/me", "me")
    def get_me(self) -> details.MeResponse:
        """Read the details of the member who has signed in. This is not logged."""
        vault = self.open_vault()
        with self.database.read_only() as session:
            return describe_self(vault, self.unit_tree(session), get_own_member(session))

    @route("PATCH", "/me", "me")
    def change_me(self, body: details.MePatch) -> details.MeResponse:
        """Change the details of the member who has signed in."""
        vault = self.open_vault()
        with self.log_refusal(OWN_CHANGE), self.database.transaction() as session:
            lock_identities(session)
            with acting_for_self(session) as member:
                update_member(session, member.id, MemberPatch(**provided_fields(body)), vault)
                return describe_self(vault, self.unit_tree(session), member)

    @route("POST", "/me/address", "me")
    def request_new_address(self, body: new_address.NewAddressRequest) -> details.EmptyRequest:
        """Mail a code to the address that the member who has signed in wants to change to.

        A member can ask five times a day. The holder of a post must have just used their passkey.
        """
        vault = self.open_vault()
        with self.database.transaction() as session, acting_for_self(session) as member:
            new_address.request_address(session, vault, member, body.email)
        return details.EmptyRequest()

    @route("POST", "/me/address/confirm", "me")
    def confirm_new_address(self, body: new_address.AddressConfirmation) -> details.MeResponse:
        """Change the address with its code. Sessions that a mailed code opened then end.

        The problem of a wrong code has `attempts_left`. At 0, ask for a new code.
        """
        vault = self.open_vault()
        with self.log_refusal(OWN_CHANGE), self.database.transaction() as session:
            lock_identities(session)
            with acting_for_self(session) as member:
                refusal = new_address.confirm_address(session, vault, member, body.code)
                me = describe_self(vault, self.unit_tree(session), member)
        if refusal is not None:
            raise refusal
        return me

    @route("GET", "/me/vocabulary", "me", response=WordResponse)
    def list_my_vocabulary(self, query: VocabularyQuery) -> Page[VocabularyWord]:
        """List the interests and competences that a member can choose from."""
        with self.database.read_only() as session:
            get_own_member(session)
            return list_words(session, query)

    @route("GET", "/me/willingness", "me")
    def get_my_willingness(self) -> tasks.OwnWillingness:
        """Read what the member who has signed in agreed to be asked about."""
        with self.database.read_only() as session:
            consent = session.get(TaskConsent, get_own_member(session).id)
        if consent is None:
            return tasks.OwnWillingness(tasks=False, posts=False)
        return tasks.OwnWillingness(tasks=consent.tasks, posts=consent.posts)

    @route("PUT", "/me/willingness", "me")
    def set_my_willingness(self, body: tasks.OwnWillingness) -> tasks.OwnWillingness:
        """Agree to be asked about tasks and elected posts, or take that back."""
        with self.database.transaction() as session, acting_for_self(session) as member:
            stored = session.get(TaskConsent, member.id)
            if stored is None or (stored.tasks, stored.posts) != (body.tasks, body.posts):
                request = WillingnessRequest(**vars(body), consent_at=clock.now())
                set_consent(session, member.id, request)
        return body

    @route("GET", "/me/tasks", "me")
    def get_my_tasks(self) -> tasks.OwnTasks:
        """List the tasks that the member who has signed in holds, and those they can take."""
        with self.database.read_only() as session:
            return tasks.list_tasks(session, self.unit_tree(session), get_own_member(session))

    @route("POST", "/me/tasks", "me")
    def take_task(self, body: tasks.TakeTaskRequest) -> tasks.OwnTasks:
        """Take an open task from today. Responds with 409 if another member was first."""
        with self.database.transaction() as session:
            tree = self.unit_tree(session, lock=True)
            with acting_for_self(session) as member:
                tasks.take_task(session, tree, member, body.task_id)
                return tasks.list_tasks(session, tree, member)

    @route("POST", "/me/tasks/<uuid:assignment_id>/end", "me")
    def end_my_task(self, assignment_id: UUID, body: details.EmptyRequest) -> tasks.OwnTasks:
        """Hand a task back, so that it is open again."""
        with self.database.transaction() as session, acting_for_self(session) as member:
            tasks.hand_back(session, member, assignment_id)
            return tasks.list_tasks(session, self.unit_tree(session), member)

    @route("POST", "/me/leave", "me")
    def leave_party(self, body: details.EmptyRequest) -> details.LeftResponse:
        """End the membership of the member who has signed in, today and at their own request.

        The holder of a post must have just used their passkey.
        """
        request = LeaveRequest(left_on=clock.today(), reason="own_request")
        with self.database.transaction() as session, acting_for_self(session) as member:
            if member.previous_left_on == request.left_on:
                raise Conflict("You left and joined again today. You can leave from tomorrow on.")
            end_membership(session, member.id, request)
        return details.LeftResponse(left_on=request.left_on)

    @internal("membership:mail")
    def internal_get_address_code(self, body: AddressCodeRequest) -> AddressCode:
        """Read a requested address and its code, so that mail can send the one to the other."""
        vault = self.open_vault()
        with self.read_only_in(ROOT) as (session, _):
            return new_address.get_address_code(session, vault, body.request_id)
