from uuid import UUID

from infra import clock
from infra.database.paging import Page
from infra.formats.ical import CONTENT_TYPE, render
from infra.http import Created, Raw, route
from infra.service import Service
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import from_attributes
from services.campaign.calendars import queries, schemas
from services.campaign.calendars.keys import (
    CalendarKey,
    check_key,
    create_key,
    list_keys,
    revoke_key,
)


class CalendarRoutes(Service):
    @route("GET", "/units/<code>/calendar.ics", "campaign:read", keyed=True)
    def get_unit_calendar(self, code: str, query: schemas.CalendarQuery) -> Raw:
        """Get a unit's calendar in iCalendar format."""
        with self.database.read_only() as session:
            tree = self.units.tree(session)
            if query.key is None:
                self.caller.must_reach(tree, code)
            else:
                check_key(session, query.key, code)
            name = tree.check_known(code, "code").name
            occasions = queries.calendar_entries(session, tree, code, self.settings.public_address)
        text = render(code, name, clock.today(), occasions)
        return Raw.tagged(text, CONTENT_TYPE)

    @route("POST", "/units/<code>/calendar", "campaign:write")
    def create_calendar_key(
        self, code: str, body: schemas.CalendarKeyRequest
    ) -> Created[schemas.CalendarKeyMade]:
        """Create a key for a unit's calendar. The URL with the key is returned only once."""
        with self.database.transaction() as session:
            tree = self.units.tree(session)
            self.caller.must_reach(tree, code)
            creator = self.caller.person.member_id if self.caller.person else None
            calendar_key, key = create_key(session, tree, code, body.id, creator)
        address = None if key is None else f"/campaign/units/{code}/calendar.ics?key={key}"
        return Created(
            from_attributes(schemas.CalendarKeyMade, calendar_key, address=address), key is not None
        )

    @route("GET", "/calendars", "campaign:read", response=schemas.CalendarKeyResponse)
    def list_calendar_keys(self, query: UnitPageQuery) -> Page[CalendarKey]:
        """List the calendar keys of a unit and all units below it."""
        return self.list_page(list_keys, query)

    @route(
        "POST",
        "/calendars/<uuid:calendar_id>/revoke",
        "campaign:write",
        response=schemas.CalendarKeyResponse,
    )
    def revoke_calendar_key(self, calendar_id: UUID, body: schemas.RevokeRequest) -> CalendarKey:
        """Revoke a calendar key."""
        with self.database.transaction() as session:
            self.get_reachable(session, CalendarKey, calendar_id, lock=True)
            return revoke_key(session, calendar_id)
