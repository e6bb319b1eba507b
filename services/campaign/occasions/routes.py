from infra.correspondence.occasions import (
    DayRequest,
    OccasionDetails,
    OccasionIds,
    OccasionRequest,
    Participants,
    WelcomeOccasion,
    WelcomeRequest,
)
from infra.correspondence.weeks import Calendars, WeekRequest
from infra.database.queries import get_row
from infra.organisation.tree import ROOT
from infra.rpc.internal import internal
from infra.service import Service
from services.campaign.activities.models import Activity
from services.campaign.occasions import queries


class OccasionRoutes(Service):
    @internal("campaign:mail")
    def internal_get_occasion(self, body: OccasionRequest) -> OccasionDetails:
        """Get an activity as it is now."""
        with self.read_only_in(ROOT) as (session, _):
            return queries.details_of(get_row(session, Activity, body.id))

    @internal("campaign:mail")
    def internal_list_participants(self, body: OccasionRequest) -> Participants:
        """List who has a seat in an activity, and who waits for one."""
        with self.read_only_in(ROOT) as (session, _):
            return queries.participants_of(session, get_row(session, Activity, body.id))

    @internal("campaign:mail")
    def internal_list_occasions(self, body: DayRequest) -> OccasionIds:
        """List the planned activities of a day in which somebody has a seat."""
        with self.read_only_in(ROOT) as (session, _):
            return OccasionIds(ids=queries.ids_with_participants(session, body.day))

    @internal("campaign:mail")
    def internal_get_welcome_occasion(self, body: WelcomeRequest) -> WelcomeOccasion:
        """Get the next open activity for a new member of a unit."""
        with self.read_only_in(ROOT) as (session, tree):
            upcoming = queries.next_open_activity(session, tree, body.unit)
            return WelcomeOccasion(occasion=queries.details_of(upcoming) if upcoming else None)

    @internal("campaign:mail")
    def internal_get_week(self, body: WeekRequest) -> Calendars:
        """Get the days of the last and the next activity of a unit, and of each unit below."""
        with self.read_only_in(body.unit) as (session, tree):
            return queries.calendars_of(session, tree, body.unit)
