"""Routes for calling and mentoring new members, and handlers that follow their onboarding.

A route reads names and contact details through a `view`, which adds each read to that person's
access log. If the request has no `X-Purpose` header, the view leaves those details out.
"""

from functools import partial
from typing import Annotated

from sqlalchemy.orm import Session

from infra.database import Created
from infra.database.paging import Page
from infra.database.queries import get_row
from infra.events.event import Event
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.service import event_handler, http
from infra.transport.api.arguments import UNLOCKED
from infra.validation.query_strings import UnitPageQuery, UnitQuery
from infra.validation.schema import from_attributes
from services.membership.dependencies import EntrypointsBase, LockedTree
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import (
    CONTACTS_SCOPE,
    NAMES_SCOPE,
    OptionalPurpose,
    RequiredPurpose,
)
from services.membership.member_details.vault import Vault
from services.membership.organisation.activity_counts import count_facts, course_facts
from services.membership.register import call_notes
from services.membership.register.lists.search import (
    MAX_FOUND,
    PersonSearchRequest,
    SearchRequest,
    search_members,
    search_prospects,
)
from services.membership.roles.held_roles import list_roles
from services.membership.roles.schemas import EndRequest, RolesQuery
from services.membership.welcome import call_lists, mentorship_lists, mentorships
from services.membership.welcome.journeys import JourneyQuery, JourneyResponse, describe_journey
from services.membership.welcome.mentorships import Mentorship
from services.membership.welcome.onboarding_events import (
    AttendedData,
    CompletedData,
    apply_attendance,
    apply_completions,
)
from services.membership.welcome.owed_training import ObligationData, apply_obligations
from services.membership.welcome.people_to_call import FoundPeople, PersonToCall, describe_people
from services.membership.welcome.prospect_to_active import PathQuery, PathResponse, describe_path


class WelcomeEntrypoints(EntrypointsBase):
    @http("GET", "/call-list", CONTACTS_SCOPE)
    def list_people_to_call(
        self,
        session: Session,
        tree: Tree,
        query: call_lists.CallListQuery,
        headers: OptionalPurpose,
    ) -> Page[PersonToCall]:
        """List who is due a call, such as a welcome call, in and below a unit, by urgency."""
        view = self.member_view(session, headers.purpose, CONTACTS_SCOPE)
        page = call_lists.list_people(session, tree, query)
        return Page(describe_people(view, tree, query.unit, page.items, "list"), page.next)

    @http("GET", "/call-list/counts", "membership:read")
    def get_call_counts(
        self, session: Session, tree: Tree, query: UnitQuery
    ) -> call_lists.CallCounts:
        """Count the people on each list of people to phone. This reads no personal data."""
        return call_lists.count_people(session, tree, query.unit)

    @http(
        "POST",
        "/call-list/search",
        CONTACTS_SCOPE,
        writes=False,
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def search_people_to_call(
        self,
        session: Session,
        tree: Tree,
        vault: Vault,
        body: PersonSearchRequest,
        headers: RequiredPurpose,
    ) -> FoundPeople:
        """Search all members and prospects, and return the details needed to phone them.

        The results have the format of `GET /call-list`. Each is recorded in the access log.
        """
        unit = body.unit or self.caller.unit
        view = self.member_view(session, headers.purpose, CONTACTS_SCOPE)
        prospects = search_prospects(session, tree, vault, unit, body)
        members = search_members(session, tree, vault, unit, SearchRequest(**vars(body)))
        ids = [prospect.id for prospect in prospects[:MAX_FOUND]]
        ids += [member.id for member in members[:MAX_FOUND]]
        return FoundPeople(
            items=describe_people(view, tree, unit, ids, "search"),
            truncated=len(prospects) + len(members) > len(ids),
        )

    @http("GET", "/members/<uuid:member_id>/mentors", "membership:read")
    def get_possible_mentors(
        self, session: Session, tree: Tree, member: Member, headers: OptionalPurpose
    ) -> mentorship_lists.MentorsResponse:
        """List who can be a member's mentor: the mentors of their unit and the units above it."""
        view = self.member_view(session, headers.purpose, CONTACTS_SCOPE)
        can_access = partial(self.caller.can_access, tree)
        units = [unit for unit in tree.path(member.unit) if can_access(unit)]
        rows = mentorship_lists.list_mentors(session, units)
        rows = [row for row in rows if row.member_id != member.id]
        contacts = view.contacts([row.member_id for row in rows], can_access)
        mentors = [
            from_attributes(mentorship_lists.Mentor, row, contact=contacts[row.member_id])
            for row in rows
        ]
        return mentorship_lists.MentorsResponse(mentors=mentors)

    @http(
        "POST",
        "/members/<uuid:member_id>/call-notes",
        "membership:welcome",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def record_member_call(
        self,
        session: Session,
        tree: LockedTree,
        vault: Vault,
        member: Annotated[Member, UNLOCKED],
        body: call_notes.CallNotes,
    ) -> call_notes.CallNotes:
        """Record what came of a phone call to a member: its outcome, a task, a mentor, interests.

        Either everything is saved or nothing is. The outcome decides when the next call is due, and
        the access token's subject is recorded as the person who called.
        """
        require_access = partial(self.caller.require_access, tree)
        call_notes.record_notes(session, tree, vault, member.id, body, require_access)
        return body

    @http(
        "POST",
        "/members/<uuid:member_id>/call-notes/void",
        "membership:welcome",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def void_member_call(
        self, session: Session, vault: Vault, member: Member, body: call_notes.VoidCallNotes
    ) -> call_notes.VoidCallNotes:
        """Take back a call, a task, a mentor or interests that were recorded by mistake."""
        require_access = partial(self.caller.require_access, self.unit_tree(session))
        call_notes.void_notes(session, vault, member, body, require_access)
        return body

    @http("GET", "/members/<uuid:member_id>/journey", "membership:read")
    def get_journey(self, member: Member, query: JourneyQuery) -> JourneyResponse:
        """Show a member's onboarding progress, from joining to their first volunteer task."""
        if query.wait:
            self.event_wait.wait_for("training")
        with self.database.read_only() as session:
            return describe_journey(session, get_row(session, Member, member.id))

    @http("GET", "/path", "membership:read")
    def get_path(self, session: Session, tree: Tree, query: PathQuery) -> PathResponse:
        """Count people who took each step from prospect to active member, in a unit and year."""
        return describe_path(session, tree, query.unit, query.year or clock.today().year)

    @http(
        "POST",
        "/mentorships",
        "membership:welcome",
        response=mentorships.MentorshipResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def start_mentorship(
        self, session: Session, tree: LockedTree, body: mentorships.MentorshipRequest
    ) -> Created[Mentorship]:
        """Start a mentorship."""
        return mentorships.start_mentorship(session, tree, body)

    @http(
        "POST",
        "/mentorships/<uuid:mentorship_id>/end",
        "membership:welcome",
        response=mentorships.MentorshipResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def end_mentorship(
        self, session: Session, mentorship: Mentorship, body: EndRequest
    ) -> Mentorship:
        """End a mentorship."""
        mentorships.end_mentorship(session, mentorship, body.ended_on)
        return mentorship

    @http("GET", "/mentorships", "membership:read")
    def list_mentorships(
        self,
        session: Session,
        tree: Tree,
        query: mentorship_lists.MentorshipsQuery,
        headers: OptionalPurpose,
    ) -> Page[mentorship_lists.ListedMentorship]:
        """List the mentorships of a unit and its descendants, latest start first."""
        view = self.member_view(session, headers.purpose, NAMES_SCOPE)
        page = mentorship_lists.list_mentorships(session, tree, query)
        ids = {member_id for row in page.items for member_id in (row.mentor_id, row.mentee_id)}
        names = view.names(ids, partial(self.caller.can_access, tree))
        items = [
            from_attributes(
                mentorship_lists.ListedMentorship,
                mentorship,
                mentor_name=names[mentorship.mentor_id],
                mentee_name=names[mentorship.mentee_id],
            )
            for mentorship in page.items
        ]
        return Page(items, page.next)

    @http("GET", "/mentors", "membership:read")
    def list_mentors(
        self, session: Session, tree: Tree, query: UnitPageQuery, headers: OptionalPurpose
    ) -> Page[mentorship_lists.ListedMentor]:
        """List the mentors of a unit and its descendants, with their number of mentees."""
        view = self.member_view(session, headers.purpose, NAMES_SCOPE)
        roles_query = RolesQuery(**vars(query), role="mentor", open=True)
        page = list_roles(session, tree, roles_query)
        ids = {mentor.member_id for mentor in page.items}
        names = view.names(ids, partial(self.caller.can_access, tree))
        mentee_counts = mentorship_lists.count_mentees(session, tree, query.unit, ids)
        items = [
            from_attributes(
                mentorship_lists.ListedMentor,
                mentor,
                name=names[mentor.member_id],
                mentees=mentee_counts[mentor.member_id],
            )
            for mentor in page.items
        ]
        return Page(items, page.next)

    @event_handler("training", "obligation_opened")
    @event_handler("training", "obligation_met")
    @event_handler("training", "obligation_reopened")
    def follow_obligations(self, session: Session, events: list[Event[ObligationData]]) -> None:
        apply_obligations(session, events)

    @event_handler("training", "course_completed")
    def follow_courses(self, session: Session, events: list[Event[CompletedData]]) -> None:
        apply_completions(session, events)
        # Courses also count for the unit, whose commitments they can fulfil.
        count_facts(session, course_facts(events))

    @event_handler("training", "course_completion_voided")
    def follow_voided_courses(self, session: Session, events: list[Event[CompletedData]]) -> None:
        apply_completions(session, events, change=-1)
        count_facts(session, course_facts(events), change=-1)

    @event_handler("campaign", "activity_attended")
    def follow_activities(self, session: Session, events: list[Event[AttendedData]]) -> None:
        apply_attendance(session, events)

    @event_handler("campaign", "attendance_voided")
    def follow_voided_attendance(self, session: Session, events: list[Event[AttendedData]]) -> None:
        apply_attendance(session, events, change=-1)
