from uuid import UUID

from infra import clock
from infra.database.queries import get_row
from infra.formats.ical import CONTENT_TYPE, render
from infra.http import Created, Raw, route
from infra.service import Service
from infra.validation.schema import from_attributes
from services.training.calendars import schemas, use_cases
from services.training.calendars.models import ParticipantCalendar

CALENDAR_NAME = "Mina kurser"


class ParticipantCalendarRoutes(Service):
    @route("POST", "/members/<uuid:member_id>/calendar", "training:write")
    def create_participant_calendar(
        self, member_id: UUID, body: schemas.ParticipantCalendarRequest
    ) -> Created[schemas.ParticipantCalendarResponse]:
        """Create a member's calendar feed. Its URL is returned only in the first response."""
        with self.database.transaction() as session:
            calendar, key = use_cases.create_calendar(
                session, self.units.tree(session), self.caller.unit, member_id, body.id
            )
        path = f"/training/calendars/{calendar.id}/sessions.ics"
        address = None if key is None else f"{path}?key={key}"
        response = from_attributes(schemas.ParticipantCalendarResponse, calendar, address=address)
        return Created(response, key is not None)

    @route("GET", "/calendars/<uuid:calendar_id>/sessions.ics", "training:read", keyed=True)
    def get_participant_calendar(
        self, calendar_id: UUID, query: schemas.ParticipantCalendarQuery
    ) -> Raw:
        """Read a member's course sessions as iCalendar, using a token or the calendar's key."""
        with self.database.read_only() as session:
            tree = self.units.tree(session)
            calendar = get_row(session, ParticipantCalendar, calendar_id)
            if query.key is None:
                unit = self.caller.unit
                use_cases.check_member_within(session, tree, calendar.member_id, unit)
            else:
                use_cases.check_key(session, tree, calendar, query.key)
            entries = use_cases.calendar_entries(session, tree, calendar.member_id)
        text = render(str(calendar_id), CALENDAR_NAME, clock.today(), entries)
        return Raw.tagged(text, CONTENT_TYPE)

    @route("POST", "/calendars/<uuid:calendar_id>/revoke", "training:write")
    def revoke_participant_calendar(
        self, calendar_id: UUID, body: schemas.RevokeCalendarRequest
    ) -> schemas.ParticipantCalendarResponse:
        """Revoke a calendar, so that its URL stops working."""
        with self.database.transaction() as session:
            calendar = get_row(session, ParticipantCalendar, calendar_id, lock=True)
            tree, unit = self.units.tree(session), self.caller.unit
            use_cases.check_member_within(session, tree, calendar.member_id, unit)
            calendar.revoked_at = calendar.revoked_at or clock.now()
        return from_attributes(schemas.ParticipantCalendarResponse, calendar, address=None)
