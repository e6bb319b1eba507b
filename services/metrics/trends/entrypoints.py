from datetime import date, timedelta

from sqlalchemy.orm import Session

from infra.contracts.weeks import GET_PAST_WEEK, PastWeek, WeekRequest
from infra.formats import csv
from infra.localisation import clock
from infra.programme.counters import COUNTERS
from infra.programme.tree import Tree
from infra.programme.vocabulary import PANEL_MEASURES
from infra.service import Service, http, internal_rpc
from infra.transport.http import RawResponse
from services.metrics.goals import departures
from services.metrics.goals.departures import ANY_UNIT
from services.metrics.goals.programme import Goal, get_goal
from services.metrics.trends import schemas
from services.metrics.trends.panel_waves import panel_waves
from services.metrics.trends.series import goal_series, series_table
from services.metrics.trends.step_values import values_by_day


class TrendEntrypoints(Service):
    @http(
        "GET",
        "/goals/<key>/series",
        "metrics:read",
        handler_authorises=ANY_UNIT,
        in_stable_api=True,
    )
    def get_goal_series(
        self, session: Session, tree: Tree, key: str, query: schemas.SeriesQuery
    ) -> schemas.SeriesResponse:
        """A time series of one goal for a unit."""
        return self._series(session, tree, key, query)

    @http(
        "GET",
        "/goals/<key>/series.csv",
        "metrics:read",
        handler_authorises=ANY_UNIT,
        in_stable_api=True,
    )
    def export_goal_series(
        self, session: Session, tree: Tree, key: str, query: schemas.SeriesQuery
    ) -> RawResponse:
        """Export a time series of one goal for a unit as CSV."""
        return RawResponse(
            csv.lines(series_table(self._series(session, tree, key, query))), csv.CONTENT_TYPE
        )

    @http(
        "GET", "/goals/<key>/waves", "metrics:read", handler_authorises=ANY_UNIT, in_stable_api=True
    )
    def get_goal_waves(
        self, session: Session, tree: Tree, key: str, query: schemas.WavesQuery
    ) -> schemas.WavesResponse:
        """A survey goal's result from each run ("wave") of the survey, with confidence intervals.

        Results are available for the party and for districts.
        """
        goal = get_goal(key)
        return panel_waves(session, tree, goal, query.unit)

    @http("GET", "/panel-results", "metrics:read", handler_authorises=ANY_UNIT)
    def list_panel_results(
        self, session: Session, tree: Tree, query: schemas.WavesQuery
    ) -> schemas.PanelResultsResponse:
        """The results of each run of the member survey, including measures that are not goals."""
        goals = [
            Goal(key=measure, name={}, counts=f"panel.{measure}") for measure in PANEL_MEASURES
        ]
        items = [panel_waves(session, tree, goal, query.unit) for goal in goals]
        return schemas.PanelResultsResponse(items=items)

    @internal_rpc(GET_PAST_WEEK, "metrics:mail")
    def internal_get_past_week(self, body: WeekRequest) -> PastWeek:
        """Sum a unit's last seven days, for its members' home page."""
        days = (clock.today() - timedelta(days=6), clock.today())
        with self.database.read_only() as session:
            unit = self.authorise_unit(session, body.unit).check_known(body.unit)
            sums = {
                key: sum(values_by_day(session, unit.code, COUNTERS[key].measures, *days).values())
                for key in ("recruited", "conversations", "activities")
            }
        return PastWeek(unit_name=unit.name, **sums)

    def _series(
        self, session: Session, tree: Tree, key: str, query: schemas.SeriesQuery
    ) -> schemas.SeriesResponse:
        goal = get_goal(key)
        today = clock.today()
        last = query.last or max(today, query.first or today)
        span = (query.first or date(last.year, 1, 1), last, query.step)
        departures.check_read(self.caller, goal.counts, tree.path(query.unit))
        return goal_series(session, tree, goal, query.unit, span, today)
