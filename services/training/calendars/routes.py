from uuid import UUID

from sqlalchemy.orm import Session

from infra import clock
from infra.errors import Forbidden
from infra.formats.ical import CONTENT_TYPE, render
from infra.http import Raw, route
from infra.organisation.own_calendars import OwnCalendar, OwnCalendarQuery, OwnCalendarRequest
from infra.service import Service
from services.training.calendars import use_cases
from services.training.calendars.models import ParticipantCalendar


class ParticipantCalendarRoutes(Service):
    @route("GET", "/me/calendar", "me")
    def get_own_calendar(self) -> OwnCalendar:
        """Show whether the caller has an address for their courses."""
        with self.database.read_only() as session:
            return ParticipantCalendar.describe(session, self._calendar_owner(session))

    @route("POST", "/me/calendar", "me")
    def create_own_calendar(self, body: OwnCalendarRequest) -> OwnCalendar:
        """Create an address for the caller's courses. The former address stops working."""
        with self.database.transaction() as session:
            return ParticipantCalendar.replace(session, self._calendar_owner(session), self.name)

    @route("DELETE", "/me/calendar", "me")
    def delete_own_calendar(self) -> OwnCalendar:
        """Delete the address of the caller's courses."""
        with self.database.transaction() as session:
            use_cases.delete_calendars(session, [self._calendar_owner(session)])
        return OwnCalendar()

    @route("GET", "/me/calendar.ics", "me", keyed=True)
    def export_own_calendar(self, query: OwnCalendarQuery) -> Raw:
        """Get the course sessions in which a member has a seat, as iCalendar."""
        with self.database.read_only() as session:
            if query.key is None:
                member_id = self._calendar_owner(session)
            else:
                member_id = use_cases.owner_of_key(session, query.key)
            entries = use_cases.calendar_entries(session, self.units.tree(session), member_id)
        return Raw.tagged(render("courses", "Mina kurser", clock.today(), entries), CONTENT_TYPE)

    def _calendar_owner(self, session: Session) -> UUID:
        member_id: UUID = self.caller.require_person().member_id
        if not use_cases.is_current(session, member_id):
            raise Forbidden("You have left the party. Join again to use these pages.")
        return member_id
