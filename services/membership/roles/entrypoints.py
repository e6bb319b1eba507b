"""The routes for roles, boards, volunteer tasks and nominations.

Roles and tasks share their routes, which therefore declare only what a task needs: the welcome
officer's scope `membership:welcome`, and no recent passkey. For any other role, the method itself
also requires `membership:appoint` and, to start, end or void it, a recently used passkey.

`view.contacts` and `view.names` write the access log of each member whom they show. They give
UNSET, which is falsy, for a member whom the caller may not see, and for all without a purpose.

`/nominees` has the members' nominations of each other. `/nominations` is the nominating committee's
overview of the terms of office that end soon.
"""

from collections.abc import Sequence
from functools import partial
from typing import Annotated
from uuid import UUID

from sqlalchemy.orm import Session

from infra.core.errors import NotFound
from infra.database import Created, Database
from infra.database.paging import Page
from infra.programme.tree import Tree
from infra.programme.vocabulary import TASK_ROLES
from infra.security.caller import Caller
from infra.service import http, timer
from infra.service.token_revocations import TokenRevocations
from infra.transport.api.arguments import UNLOCKED
from infra.validation.query_strings import UnitPageQuery, UnitQuery
from infra.validation.schema import UNSET, EmptyRequest, from_attributes, not_none
from services.membership.dependencies import EntrypointsBase, LockedTree
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import (
    CONTACTS_SCOPE,
    NAMES_SCOPE,
    OptionalPurpose,
    RequiredPurpose,
)
from services.membership.member_details.queries import get_own_member
from services.membership.member_details.vault import Vault
from services.membership.member_details.views import ContactResponse, MemberView
from services.membership.register.notices import with_notice
from services.membership.register.segments import elected_members
from services.membership.roles import (
    boards,
    corrections,
    endings,
    held_roles,
    nominations,
    nominees,
    schemas,
    successions,
    tasks,
    terms,
    willingness,
)
from services.membership.roles.holders import APPOINT_SCOPE, check_still_holder
from services.membership.roles.models import HeldRole
from services.membership.roles.nominees import NOMINATIONS_SCOPE, Nomination, NominationResponse
from services.membership.roles.shared_addresses import find_sharing
from services.membership.roles.tasks import LocalTask
from services.membership.roles.willingness import TaskConsent, change_consent, list_willing
from services.membership.welcome.task_counts import TaskCounts, count_lists


class RoleEntrypoints(EntrypointsBase, TokenRevocations):
    @classmethod
    def check_caller(cls, database: Database, caller: Caller) -> None:
        """Check that an officer still holds their token's roles. It runs for the whole service."""
        if caller.person is not None and caller.person.roles:
            with database.read_only() as session:
                check_still_holder(session, caller.person, caller.unit)
        super().check_caller(database, caller)

    @http(
        "POST",
        "/roles",
        "membership:welcome",
        response=schemas.RoleResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def start_role(
        self, session: Session, tree: LockedTree, body: schemas.RoleRequest
    ) -> Created[HeldRole]:
        """Give a member a role in a unit, such as treasurer, or a volunteer task.

        A new officer is not mailed the usual invitation to sign in if another member has the same
        e-mail address. An officer who appoints somebody must have confirmed their identity
        recently.
        """
        self._require_scope_and_passkey(body.role)
        return held_roles.start_role(session, tree, body)

    @http(
        "POST",
        "/roles/<uuid:role_id>/end",
        "membership:welcome",
        response=schemas.RoleResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def end_role(self, session: Session, held_role: HeldRole, body: schemas.EndRequest) -> HeldRole:
        """End a member's role or task."""
        self._require_scope_and_passkey(held_role.role)
        endings.end_role(session, held_role, body.ended_on)
        return held_role

    @http(
        "PATCH",
        "/roles/<uuid:role_id>/evaluation",
        "membership:welcome",
        response=schemas.RoleResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def evaluate_role(
        self,
        session: Session,
        held_role: HeldRole,
        body: schemas.RoleEvaluationRequest,
    ) -> HeldRole:
        """Record how a member's role or volunteer task went: a grade from 1 to 5, and a comment."""
        self._require_scope(held_role.role)
        held_roles.evaluate_role(held_role, body)
        return held_role

    @http(
        "POST",
        "/roles/<uuid:role_id>/void",
        "membership:welcome",
        response=schemas.RoleResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def void_role(
        self, session: Session, held_role: Annotated[HeldRole, UNLOCKED], body: EmptyRequest
    ) -> HeldRole:
        """Void a role that was recorded by mistake, as if it had never started."""
        self._require_scope_and_passkey(held_role.role)
        if not corrections.lock_with_holders(session, HeldRole.id == held_role.id):
            raise NotFound("There is no such held role.")  # Its holder has just been erased.
        with with_notice(session, session.get_one(Member, held_role.member_id)):
            corrections.void_role(session, held_role)
        return held_role

    @http(
        "POST",
        "/successions",
        APPOINT_SCOPE,
        response=schemas.RoleResponse,
        change_log_retention="short",
    )
    def replace_holder(
        self, session: Session, tree: LockedTree, body: successions.SuccessionRequest
    ) -> Created[HeldRole]:
        """Give a member a role instead of its present holder. Either both change or neither does.

        An officer must have confirmed their identity recently. The successor is invited as for any
        appointment.
        """
        self.caller.require("membership:welcome")  # As for starting and ending a single role.
        return successions.replace_holder(session, tree, body)

    @http("POST", "/boards", APPOINT_SCOPE, change_log_retention="short")
    def record_board(
        self, session: Session, tree: LockedTree, body: boards.BoardRequest
    ) -> boards.BoardResponse:
        """Record a unit's newly elected board: who was re-elected, who is new and who steps down.

        Either everything is saved or nothing is. An officer must have confirmed their identity
        recently. New officers are invited as for any appointment.
        """
        board = boards.record_board(session, tree, body)
        items = [from_attributes(schemas.RoleResponse, held_role) for held_role in board]
        return boards.BoardResponse(items=items)

    @timer(interval=60, eager=True)
    def expire_terms(self) -> bool:
        with self.database.transaction() as session:
            expired_count = terms.expire_terms(session)
            return expired_count == terms.BATCH_SIZE  # After a full batch, more may be waiting.

    @http("GET", "/roles", "membership:read", in_stable_api=True)
    def list_roles(
        self,
        session: Session,
        tree: Tree,
        query: schemas.RolesQuery,
        headers: OptionalPurpose,
    ) -> Page[schemas.ListedRole]:
        """List the roles held in a unit and its descendants, latest start first."""
        view = self.member_view(session, headers.purpose, NAMES_SCOPE)
        page = held_roles.list_roles(session, tree, query)
        contacts = self._holders_contacts(view, tree, page.items)
        named_ids = [member_id for member_id, contact in contacts.items() if contact]
        opt_outs = view.opt_outs(named_ids)
        # Those who appoint officers are told which holders share an e-mail address with others.
        shares_address: dict[UUID, bool] = {}
        if headers.purpose and APPOINT_SCOPE in self.caller.scopes:
            sharing_ids = find_sharing(session, named_ids, self.caller.unit)
            shares_address = {member_id: member_id in sharing_ids for member_id in named_ids}
        items = [
            from_attributes(
                schemas.ListedRole,
                held_role,
                contact=contacts[held_role.member_id],
                mail_opted_out=opt_outs.get(held_role.member_id, UNSET),
                shares_address=shares_address.get(held_role.member_id, UNSET),
            )
            for held_role in page.items
        ]
        return Page(items, page.next)

    @http("GET", "/roles/<uuid:role_id>", "membership:read", in_stable_api=True)
    def get_role(self, held_role: HeldRole) -> schemas.RoleResponse:
        """Read a role, even if it has ended or was voided."""
        return from_attributes(schemas.RoleResponse, held_role)

    @http(
        "POST",
        "/tasks",
        "membership:welcome",
        response=tasks.TaskRequest,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def add_task(
        self, session: Session, tree: LockedTree, body: tasks.TaskRequest
    ) -> Created[LocalTask]:
        """Define a task for a unit."""
        return tasks.add_task(session, tree, body)

    @http(
        "PATCH",
        "/tasks/<uuid:task_id>",
        "membership:welcome",
        response=tasks.TaskRequest,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def change_task(self, session: Session, task: LocalTask, body: tasks.TaskPatch) -> LocalTask:
        """Change an unassigned task."""
        tasks.change_task(session, task, body)
        return task

    @http(
        "POST",
        "/tasks/<uuid:task_id>/withdraw",
        "membership:welcome",
        response=tasks.TaskRequest,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def withdraw_task(self, session: Session, task: LocalTask, body: EmptyRequest) -> LocalTask:
        """Withdraw an unassigned task."""
        tasks.withdraw_task(session, task)
        return task

    @http("GET", "/open-tasks", "membership:read")
    def list_open_tasks(
        self, session: Session, tree: Tree, query: tasks.OpenTasksQuery
    ) -> Page[tasks.OpenTaskResponse]:
        """List the volunteer tasks that nobody holds, each with members whose interests match."""
        return tasks.list_open_tasks(session, tree, query)

    @http("GET", "/tasks/counts", "membership:read")
    def get_task_counts(self, session: Session, tree: Tree, query: UnitQuery) -> TaskCounts:
        """Count a unit's volunteer tasks, mentors and nominations. This reads no personal data."""
        return count_lists(session, tree, query.unit)

    @http("GET", "/willing-members", "membership:read")
    def list_willing_members(
        self,
        session: Session,
        tree: Tree,
        query: willingness.WillingQuery,
        headers: OptionalPurpose,
    ) -> Page[willingness.WillingMember]:
        """List the members open to volunteer tasks or elected offices, newest members first."""
        view = self.member_view(session, headers.purpose, NAMES_SCOPE)
        page = list_willing(session, tree, query)
        ids = [willing_member.member_id for willing_member in page.items]
        contacts = view.contacts(ids, partial(self.caller.can_access, tree))
        items = []
        for willing_member in page.items:
            contact = contacts[willing_member.member_id]
            # The nominating committee may contact those who would stand for an elected office.
            may_contact = willing_member.offices and NOMINATIONS_SCOPE in self.caller.scopes
            name = contact.name if contact else UNSET
            details = contact if may_contact else UNSET
            items.append(
                from_attributes(
                    willingness.WillingMember, willing_member, name=name, contact=details
                )
            )
        return Page(items, page.next)

    @http(
        "PATCH",
        "/members/<uuid:member_id>/willingness",
        "membership:welcome",
        response=willingness.WillingnessResponse,
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def set_willingness(
        self, session: Session, member: Member, body: willingness.WillingnessPatch
    ) -> TaskConsent:
        """Set whether a member is willing to be considered for tasks and elected offices."""
        return change_consent(session, member, body)

    @http("GET", "/nominations", "membership:read")
    def get_nominations(
        self,
        session: Session,
        tree: Tree,
        query: nominations.NominationsQuery,
        headers: OptionalPurpose,
    ) -> nominations.NominationsResponse:
        """Show a nominating committee the expiring terms of office, candidates and statistics."""
        view = self.member_view(session, headers.purpose, NAMES_SCOPE)
        page = nominations.ending_mandates(session, tree, query)
        ids = {held_role.member_id for held_role in page.items}
        names = view.names(ids, partial(self.caller.can_access, tree))
        return nominations.NominationsResponse(
            items=[
                from_attributes(
                    nominations.Mandate,
                    held_role,
                    name=names[held_role.member_id],
                    mandate_until=not_none(held_role.mandate_until),
                )
                for held_role in page.items
            ],
            next=page.next,
            candidates=nominations.candidates_by_competence(session, tree, query.unit),
            holders=elected_members.office_holders(session, tree, query.unit),
        )

    @http("GET", "/me/units", "me")
    def list_my_units(self, session: Session, tree: Tree) -> Page[nominees.OwnUnit]:
        """List the units in which the caller can nominate: their own, and those above it."""
        units = map(tree.check_known, tree.path(get_own_member(session).unit))
        return Page([from_attributes(nominees.OwnUnit, unit) for unit in units], None)

    @http("POST", "/me/nominees", "me", response=NominationResponse, handler_authorises=("unit",))
    def nominate(
        self, session: Session, tree: LockedTree, vault: Vault, body: nominees.NominationRequest
    ) -> Created[Nomination]:
        """Nominate somebody by name. The response does not reveal whether they are a member."""
        member = get_own_member(session, lock=True)
        return nominees.nominate(session, tree, vault, member, body)

    @http("GET", "/nominees", NOMINATIONS_SCOPE)
    def list_nominees(
        self,
        session: Session,
        tree: Tree,
        vault: Vault,
        query: UnitPageQuery,
        headers: RequiredPurpose,
    ) -> Page[nominees.ListedNomination]:
        """List the past year's nominations for a unit's own elections, newest first."""
        view = self.member_view(session, headers.purpose, NOMINATIONS_SCOPE)
        return nominees.list_nominations(view, tree, vault, query)

    @http(
        "POST",
        "/nominees/<uuid:nomination_id>/match",
        NOMINATIONS_SCOPE,
        response=NominationResponse,
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def match_nominee(
        self,
        session: Session,
        tree: LockedTree,
        nomination: Nomination,
        body: nominees.MatchRequest,
    ) -> Nomination:
        """Link a nomination, which has only a name, to a member in the register.

        A wrong match can be corrected once, by sending another member.
        The nominator may do this only if they may also read members' contact details.
        """
        nominees.match_nomination(session, tree, self.caller, nomination, body.member_id)
        return nomination

    @http(
        "DELETE",
        "/nominees/<uuid:nomination_id>",
        NOMINATIONS_SCOPE,
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def discard_nominee(self, session: Session, nomination: Nomination) -> NominationResponse:
        """Delete a nomination."""
        session.delete(nomination)
        return NominationResponse(id=nomination.id)

    @timer(interval=3600, eager=True)
    def delete_old_nominations(self) -> bool:
        with self.database.transaction() as session:
            nominees.delete_old_nominations(session)
        return False

    def _holders_contacts(
        self, view: MemberView, tree: Tree, roles: Sequence[HeldRole]
    ) -> dict[UUID, ContactResponse]:
        """Return each holder's details, or UNSET for a holder whom the caller may not see.

        A caller without `membership:contacts` gets only the names.
        """
        member_ids = [held_role.member_id for held_role in roles]
        contacts = dict(view.contacts(member_ids, partial(self.caller.can_access, tree)))
        if CONTACTS_SCOPE not in self.caller.scopes:
            for member_id, contact in contacts.items():
                if contact:
                    contacts[member_id] = ContactResponse(name=contact.name, phone=None, email=None)
        return contacts

    def _require_scope_and_passkey(self, role: str) -> None:
        """Require `membership:appoint` and a recent passkey, unless the role is a task."""
        self._require_scope(role)
        if role not in TASK_ROLES:
            self.caller.require_recent_auth()

    def _require_scope(self, role: str) -> None:
        """Require the scope `membership:appoint` unless the role is a volunteer task.

        Officer roles, such as treasurer, need the scope because they grant permissions in Samtal.
        """
        if role not in TASK_ROLES:
            self.caller.require(APPOINT_SCOPE)
