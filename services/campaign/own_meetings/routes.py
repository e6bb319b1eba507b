from uuid import UUID

from infra import clock
from infra.database.paging import Page
from infra.errors import Unauthorized
from infra.formats.ical import CONTENT_TYPE, render
from infra.http import Raw, route
from infra.organisation.own_calendars import (
    WRONG_KEY,
    OwnCalendar,
    OwnCalendarQuery,
    OwnCalendarRequest,
)
from infra.service import Service
from infra.validation.query_strings import Paging
from services.campaign.activities.models import Signup
from services.campaign.activities.signup_schemas import SignupCancelRequest
from services.campaign.members.former_members import has_left, lock_merges
from services.campaign.members.signed_in import signed_in_member
from services.campaign.own_meetings import queries, schemas, use_cases
from services.campaign.own_meetings.models import MemberCalendar


class OwnMeetingRoutes(Service):
    @route("GET", "/me/meetings", "me")
    def list_own_meetings(self, query: Paging) -> Page[schemas.OwnMeeting]:
        """List the upcoming activities near the caller, with their sign-ups, soonest first."""
        with self.database.read_only() as session:
            member = signed_in_member(session, self.caller)
            return queries.list_meetings(session, self.unit_tree(session), member, query)

    @route("POST", "/me/signups", "me", response=schemas.OwnSignup)
    def create_own_signup(self, body: schemas.OwnSignupRequest) -> Signup:
        """Sign the caller up. If the activity is full, they join the waiting list."""
        with self.database.transaction() as session:
            lock_merges(session)
            member = signed_in_member(session, self.caller)
            return use_cases.sign_up(session, self.unit_tree(session), member, body)

    @route("POST", "/me/signups/<uuid:signup_id>/cancel", "me", response=schemas.OwnSignup)
    def cancel_own_signup(self, signup_id: UUID, body: SignupCancelRequest) -> Signup:
        """Cancel the caller's sign-up. The seat goes to the first person on the waiting list."""
        with self.database.transaction() as session:
            member = signed_in_member(session, self.caller)
            return use_cases.cancel_signup(session, member, signup_id)

    @route("GET", "/me/calendar", "me")
    def get_own_calendar(self) -> OwnCalendar:
        """Show whether the caller has an address for their meetings."""
        with self.database.read_only() as session:
            return MemberCalendar.describe(session, signed_in_member(session, self.caller).id)

    @route("POST", "/me/calendar", "me")
    def create_own_calendar(self, body: OwnCalendarRequest) -> OwnCalendar:
        """Create an address for the caller's meetings. The former address stops working."""
        with self.database.transaction() as session:
            lock_merges(session)
            member = signed_in_member(session, self.caller)
            return MemberCalendar.replace(session, member.id, self.name)

    @route("DELETE", "/me/calendar", "me")
    def delete_own_calendar(self) -> OwnCalendar:
        """Delete the address of the caller's meetings."""
        with self.database.transaction() as session:
            MemberCalendar.delete_all(session, [signed_in_member(session, self.caller).id])
        return OwnCalendar()

    @route("GET", "/me/calendar.ics", "me", keyed=True)
    def export_own_calendar(self, query: OwnCalendarQuery) -> Raw:
        """Get the activities in which a member has a seat, as iCalendar."""
        with self.database.read_only() as session:
            if query.key is None:
                member_id: UUID | None = signed_in_member(session, self.caller).id
            else:
                member_id = MemberCalendar.owner(session, query.key)
            if member_id is None or has_left(session, member_id):
                raise Unauthorized(WRONG_KEY)
            entries = queries.calendar_entries(session, member_id)
        return Raw.tagged(render("meetings", "Mina möten", clock.today(), entries), CONTENT_TYPE)
