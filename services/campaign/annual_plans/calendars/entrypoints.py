"""The routes for a unit's calendar, and for the link tokens with which calendar apps read it."""

from sqlalchemy.orm import Session

from infra.database import Created
from infra.database.paging import Page
from infra.database.revoked_tokens import check_may_create_link_token
from infra.formats.ical import CONTENT_TYPE, render
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.service import Service, http
from infra.transport.http import RawResponse
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import EmptyRequest, from_attributes
from services.campaign.annual_plans.calendars.content import calendar_entries
from services.campaign.annual_plans.calendars.tokens import (
    CalendarQuery,
    CalendarToken,
    CalendarTokenMade,
    CalendarTokenRequest,
    CalendarTokenResponse,
    check_token,
    create_token,
    list_tokens,
)


class CalendarEntrypoints(Service):
    @http(
        "GET",
        "/units/<code>/calendar.ics",
        "campaign:read",
        takes_link_token=True,
        handler_authorises=("unit",),
    )
    def get_unit_calendar(self, code: str, query: CalendarQuery) -> RawResponse:
        """Get a unit's calendar in iCalendar format."""
        with self.database.read_only() as session:
            tree = self.units.tree(session)
            # A calendar app has only the link token in the URL. Other callers have an access token,
            # which must cover the unit `code`.
            if query.token is None:
                self.caller.require_access(tree, code)
            else:
                check_token(session, query.token, code)
            name = tree.check_known(code, field="code").name
            occasions = calendar_entries(session, tree, code, self.settings.public_base_url)
        text = render(code, name, clock.today(), occasions)
        # The response has an ETag, so that an app need not download an unchanged calendar again.
        return RawResponse.tagged(text, CONTENT_TYPE)

    @http(
        "POST",
        "/units/<code>/calendar",
        "campaign:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def create_calendar_token(
        self, session: Session, tree: Tree, code: str, body: CalendarTokenRequest
    ) -> Created[CalendarTokenMade]:
        """Create a token for a unit's calendar. The URL with the token is returned only once."""
        creator = self.caller.person.member_id if self.caller.person else None
        # A link token outlives the access token, so refuse a caller whose access is revoked.
        check_may_create_link_token(session, self.caller)
        calendar_token, secret = create_token(session, tree, code, body.id, creator)
        is_new = secret is not None  # A retry gets no secret, because only its hash was stored.
        address = f"/campaign/units/{code}/calendar.ics?token={secret}" if is_new else None
        response = from_attributes(CalendarTokenMade, calendar_token, address=address)
        return Created(response, is_new=is_new)

    @http("GET", "/calendars", "campaign:read", response=CalendarTokenResponse)
    def list_calendar_tokens(
        self, session: Session, tree: Tree, query: UnitPageQuery
    ) -> Page[CalendarToken]:
        """List the calendar tokens of a unit and all units below it."""
        return list_tokens(session, tree, query)

    @http(
        "POST",
        "/calendars/<uuid:calendar_id>/revoke",
        "campaign:write",
        response=CalendarTokenResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def revoke_calendar_token(
        self, session: Session, calendar: CalendarToken, body: EmptyRequest
    ) -> CalendarToken:
        """Revoke a calendar token."""
        calendar.revoke()
        return calendar
