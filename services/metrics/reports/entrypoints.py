from dataclasses import replace

from sqlalchemy.orm import Session

from infra.database import repeatable_read
from infra.localisation import clock
from infra.service import http
from services.metrics.dependencies import WithLag
from services.metrics.goals import departures
from services.metrics.goals.departures import ANY_UNIT
from services.metrics.goals.first_year import first_year
from services.metrics.goals.pace import requested_period
from services.metrics.reports import schemas
from services.metrics.reports.annual_report import build_annual_report
from services.metrics.reports.years import default_year


class ReportEntrypoints(WithLag):
    @http("GET", "/annual-report", "metrics:read", handler_authorises=ANY_UNIT)
    def get_annual_report(self, query: schemas.AnnualReportQuery) -> schemas.AnnualReport:
        """Show a unit's annual report, for one or more years, with today's figures.

        In January, `year` defaults to the year that has ended, if the unit has data for it.
        """
        lagging = self.lag_watch.may_be_behind()
        with self.database.read_only() as session:
            repeatable_read(session)
            tree = self.units.tree(session)
            year = query.year or default_year(session, tree, query.unit, clock.today())
            period = requested_period(year)
            report = build_annual_report(
                session, tree, query.unit, period, since=query.first_year, lagging=lagging
            )
        path = tree.path(query.unit)
        goals, earlier_goals = (
            [goal for goal in goal_list if departures.may_read(self.caller, goal.counts, path)]
            for goal_list in (report.goals, report.earlier_goals)
        )
        return replace(report, goals=goals, earlier_goals=earlier_goals)

    @http("GET", "/years", "metrics:read")
    def get_years(self, session: Session) -> schemas.YearsResponse:
        """Get the first year for which the party has any statistics."""
        return schemas.YearsResponse(first=first_year(session))
