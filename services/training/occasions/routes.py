from infra.correspondence.occasions import (
    DayRequest,
    OccasionDetails,
    OccasionIds,
    OccasionRequest,
    Participants,
    WelcomeOccasion,
    WelcomeRequest,
)
from infra.correspondence.weeks import NearestSeats, WeekRequest
from infra.database.paging import Page
from infra.database.queries import get_row
from infra.http import route
from infra.organisation.tree import ROOT
from infra.rpc.internal import internal
from infra.service import Service
from infra.validation.query_strings import UnitPageQuery
from services.training.occasions import queries
from services.training.occasions.schemas import UpcomingSession
from services.training.sessions.models import CourseSession


class OccasionRoutes(Service):
    @route("GET", "/upcoming-sessions", "training:offer")
    def list_upcoming_sessions(self, query: UnitPageQuery) -> Page[UpcomingSession]:
        """List the course sessions that a unit's members can be invited to, earliest first."""
        with self.read_only_in(query.unit) as (session, tree):
            return queries.list_upcoming(session, tree, query, self.caller.unit)

    @internal("training:mail")
    def internal_get_occasion(self, body: OccasionRequest) -> OccasionDetails:
        """Get a course session as it is now."""
        with self.read_only_in(ROOT) as (session, tree):
            return queries.details_of(session, tree, get_row(session, CourseSession, body.id))

    @internal("training:mail")
    def internal_list_participants(self, body: OccasionRequest) -> Participants:
        """List who has a seat in a course session, and who waits for one."""
        with self.read_only_in(ROOT) as (session, _):
            return queries.participants_of(session, get_row(session, CourseSession, body.id))

    @internal("training:mail")
    def internal_list_occasions(self, body: DayRequest) -> OccasionIds:
        """List the planned course sessions of a day in which somebody has a seat."""
        with self.read_only_in(ROOT) as (session, _):
            return OccasionIds(ids=queries.ids_with_participants(session, body.day))

    @internal("training:mail")
    def internal_get_welcome_occasion(self, body: WelcomeRequest) -> WelcomeOccasion:
        """Get the digital introduction for a new member of a unit."""
        with self.read_only_in(ROOT) as (session, tree):
            introduction = queries.digital_introduction(session, tree, body.unit)
            return WelcomeOccasion(
                occasion=queries.details_of(session, tree, introduction) if introduction else None
            )

    @internal("training:mail")
    def internal_get_week(self, body: WeekRequest) -> NearestSeats:
        """Get the nearest session of member education that has room for a unit's members."""
        with self.read_only_in(body.unit) as (session, tree):
            return NearestSeats(seats=queries.nearest_seats(session, tree, body.unit))
