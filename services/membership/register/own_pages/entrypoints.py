"""The routes of a member's own pages (`/me`).

`get_own_member` returns the member who has signed in, and refuses a system or a former member.
"""

from dataclasses import replace
from uuid import UUID

from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database.paging import Page
from infra.domain.mailed_codes import wrong_code
from infra.localisation import clock
from infra.localisation.texts import TEXTS
from infra.programme.tree import Tree
from infra.service import http
from infra.validation.schema import EmptyRequest, provided_fields
from services.membership.dependencies import EntrypointsBase, LockedTree
from services.membership.member_details.identities import lock_identities
from services.membership.member_details.member import Member
from services.membership.member_details.privacy_notice import current_version
from services.membership.member_details.queries import get_own_member
from services.membership.member_details.vault import Vault
from services.membership.member_details.vocabulary import (
    VocabularyQuery,
    VocabularyWord,
    WordResponse,
    list_words,
)
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.register.own_pages import details, new_address, tasks
from services.membership.register.own_pages.details import describe_self
from services.membership.roles.willingness import WillingnessRequest, set_consent
from services.membership.welcome import contacts

OWN_CHANGE = TEXTS["purposes"]["own_change"]
"""The logged purpose when a member's edit is refused because another member has those details.

The refusal reveals that the other member exists, so it is written to that member's access log.
"""


class OwnPageEntrypoints(EntrypointsBase):
    @http("GET", "/me", "me")
    def get_me(self, session: Session, tree: Tree, vault: Vault) -> details.MeResponse:
        """Read the signed-in member's own details. This adds no entry to their access log."""
        return describe_self(session, vault, tree, get_own_member(session))

    @http("PATCH", "/me", "me")
    def change_me(
        self, session: Session, vault: Vault, body: details.MePatch
    ) -> details.MeResponse:
        """Change the details of the member who has signed in."""
        self.refusal_purpose = OWN_CHANGE
        lock_identities(session)
        member = get_own_member(session, lock=True)
        details.change_self(session, vault, member, body)
        return describe_self(session, vault, self.unit_tree(session), member)

    @http("POST", "/me/address", "me")
    def request_new_address(
        self, session: Session, vault: Vault, body: new_address.NewAddressRequest
    ) -> EmptyRequest:
        """Mail a code to the e-mail address that the signed-in member wants to change to.

        If the current address has bounced, the member can give it again to verify that it works.
        The daily limit is five requests per member and ten per mailbox, after which the status is
        429. An officer must have just used their passkey.
        """
        member = get_own_member(session, lock=True)
        new_address.request_address(session, vault, member, body)
        return EmptyRequest()

    @http("POST", "/me/address/confirm", "me")
    def confirm_new_address(
        self, vault: Vault, body: new_address.AddressConfirmation
    ) -> details.MeResponse:
        """Confirm the signed-in member's new e-mail address with the code that was mailed to it.

        This revokes the sessions in which the member signed in with a mailed code.
        """
        with self.log_refusal(OWN_CHANGE), self.database.transaction() as session:
            lock_identities(session)
            member = get_own_member(session, lock=True)
            is_right = new_address.confirm_address(session, vault, member, body.code)
            me = describe_self(session, vault, self.unit_tree(session), member)
        # Raise only after the commit, so that the failed attempt is counted.
        if not is_right:
            raise wrong_code()
        return me

    @http("GET", "/me/vocabulary", "me", response=WordResponse)
    def list_my_vocabulary(self, session: Session, query: VocabularyQuery) -> Page[VocabularyWord]:
        """List the interests and competences that a member can choose from."""
        get_own_member(session)  # Refuses anybody but a current member.
        return list_words(session, query)

    @http("GET", "/me/contacts", "me")
    def list_my_contacts(
        self, session: Session, tree: Tree, vault: Vault
    ) -> Page[contacts.OwnContact]:
        """List the mentor, mentees and local officers of the member who has signed in."""
        return Page(contacts.list_contacts(session, vault, tree, get_own_member(session)), None)

    @http("GET", "/me/visibility", "me")
    def get_my_visibility(self, session: Session) -> contacts.Visibility:
        """Read which details the signed-in member shows to the members who can contact them."""
        return contacts.get_visibility(session, get_own_member(session).id)

    @http("PATCH", "/me/visibility", "me")
    def set_my_visibility(
        self, session: Session, body: contacts.VisibilityPatch
    ) -> contacts.Visibility:
        """Choose which of the signed-in member's details their contacts can see."""
        member = get_own_member(session, lock=True)
        chosen = replace(contacts.get_visibility(session, member.id), **provided_fields(body))
        contacts.set_visibility(session, member, chosen)
        return chosen

    @http("GET", "/me/willingness", "me")
    def get_my_willingness(self, session: Session) -> tasks.OwnWillingness:
        """Read whether the signed-in member is open to volunteer tasks and to elected offices."""
        return tasks.get_willingness(session, get_own_member(session).id)

    @http("PATCH", "/me/willingness", "me")
    def set_my_willingness(
        self, session: Session, body: tasks.OwnWillingnessPatch
    ) -> tasks.OwnWillingness:
        """Agree to be asked about volunteer tasks and elected offices, or withdraw that consent."""
        member = get_own_member(session, lock=True)
        stored = tasks.get_willingness(session, member.id)
        chosen = replace(stored, **provided_fields(body))
        if chosen != stored:
            request = WillingnessRequest(**vars(chosen), consent_at=clock.now())
            set_consent(session, member, request, current_version(session))
        return chosen

    @http("GET", "/me/tasks", "me")
    def get_my_tasks(self, session: Session, tree: Tree, vault: Vault) -> tasks.OwnTasks:
        """List the volunteer tasks, such as making coffee, that the member holds or can take."""
        return tasks.list_tasks(session, vault, tree, get_own_member(session))

    @http("POST", "/me/tasks", "me")
    def take_task(
        self, session: Session, tree: LockedTree, vault: Vault, body: tasks.TakeTaskRequest
    ) -> tasks.OwnTasks:
        """Take a vacant volunteer task from today. Responds with 409 if it is already taken."""
        member = get_own_member(session, lock=True)
        tasks.take_task(session, tree, member, body.task_id)
        return tasks.list_tasks(session, vault, tree, member)

    @http("POST", "/me/tasks/<uuid:role_id>/end", "me", handler_authorises=("role_id",))
    def end_my_task(
        self, session: Session, vault: Vault, role_id: UUID, body: EmptyRequest
    ) -> tasks.OwnTasks:
        """Give up one of the signed-in member's volunteer tasks, so that others can take it."""
        member = get_own_member(session, lock=True)
        tasks.hand_back(session, member, role_id)
        return tasks.list_tasks(session, vault, self.unit_tree(session), member)

    @http("POST", "/me/leave", "me")
    def leave_party(self, session: Session, body: EmptyRequest) -> details.LeftResponse:
        """End the membership of the member who has signed in, today and at their own request.

        An officer must have just used their passkey.
        """
        request = DepartureRequest(left_on=clock.today(), reason="own_request")
        member = session.get(Member, self.caller.require_person().member_id, with_for_update=True)
        if member and member.left_on == request.left_on and member.reason == request.reason:
            return details.LeftResponse(left_on=request.left_on)  # The request is repeated.
        member = get_own_member(session, lock=True)
        if member.previous_left_on == request.left_on:
            raise Conflict(
                "rejoined_today",
                "You left and joined again today. You can leave from tomorrow on.",
            )
        end_membership(session, member, request, who_unit=member.unit)
        return details.LeftResponse(left_on=request.left_on)
