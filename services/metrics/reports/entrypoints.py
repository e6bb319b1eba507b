from dataclasses import replace
from uuid import UUID

from sqlalchemy.orm import Session

from infra import clock
from infra.database import repeatable_read
from infra.database.paging import Page
from infra.domain.date_checks import check_not_future
from infra.domain.tree import Tree
from infra.errors import invalid
from infra.http import Created, route
from services.metrics.dependencies import WithLag
from services.metrics.goals import departures
from services.metrics.goals.departures import ANY_UNIT
from services.metrics.goals.pace import requested_period
from services.metrics.reports import frozen_reports, schemas
from services.metrics.reports.annual_report import first_year, write_annual_report, year_to_freeze

MAX_FROZEN_REPORT_BYTES = 256_000


class ReportEntrypoints(WithLag):
    @route("GET", "/annual-report", "metrics:read", checks_itself=ANY_UNIT)
    def get_annual_report(self, query: schemas.AnnualReportQuery) -> schemas.AnnualReport:
        """Show a draft of a unit's annual report, for one or more years, with today's figures.

        In January, `year` defaults to the year that has ended, until its report is frozen.
        """
        lagging = self.lag_watch.may_be_behind()
        with self.database.read_only() as session:
            repeatable_read(session)
            tree = self.units.tree(session)
            year = query.year or year_to_freeze(session, tree, query.unit, clock.today())
            period = requested_period(year)
            report = write_annual_report(
                session, tree, query.unit, period, since=query.first_year, lagging=lagging
            )
        path = tree.path(query.unit)
        goals, earlier_goals = (
            [goal for goal in each if departures.may_read(self.caller, goal.counts, path)]
            for each in (report.goals, report.earlier_goals)
        )
        return replace(report, goals=goals, earlier_goals=earlier_goals)

    @route("GET", "/years", "metrics:read")
    def get_years(self, session: Session) -> schemas.YearsResponse:
        """Get the first year for which the party has any statistics."""
        return schemas.YearsResponse(first=first_year(session))

    @route(
        "POST",
        "/frozen-reports",
        "metrics:targets",
        max_body=MAX_FROZEN_REPORT_BYTES,
        guard="lasting",
    )
    def freeze_report(
        self, body: schemas.FrozenReportRequest
    ) -> Created[schemas.FrozenReportResponse]:
        """Freeze a unit's annual report for a year, by storing a copy that never changes."""
        period, by = requested_period(body.year), f"{self.caller.logged_as} {self.caller.unit}"
        if period.year > period.day.year:
            raise invalid("year", "The year has not begun. Use this year or an earlier one.")
        if body.lessons:
            check_not_future("lessons.curves_as_of", body.lessons.curves_as_of)
        lagging = self.lag_watch.may_be_behind()
        with self.database.read_only() as session:
            repeatable_read(session)
            tree = self.units.tree(session)
            stored = frozen_reports.find_frozen_report(session, body, by)
            if stored is not None:
                return Created(
                    frozen_reports.redact_frozen_report(stored, self.caller, tree), new=False
                )
            report = write_annual_report(
                session, tree, body.unit, period, since=body.first_year, lagging=lagging
            )
        roles = list(self.caller.person.roles) if self.caller.person else []
        frozen_by = schemas.FrozenBy(roles=roles, unit_name=tree.check_known(self.caller.unit).name)
        report = replace(report, lessons=body.lessons, frozen_by=frozen_by)
        with self.database.transaction() as session:
            stored, new = frozen_reports.store_frozen_report(session, body, report, by)
            return Created(frozen_reports.redact_frozen_report(stored, self.caller, tree), new)

    @route("GET", "/frozen-reports", "metrics:read", checks_itself=ANY_UNIT)
    def list_frozen_reports(
        self, session: Session, tree: Tree, query: schemas.FrozenReportsQuery
    ) -> Page[schemas.FrozenReportSummary]:
        """List the saved ("frozen") copies of a unit's own annual reports, newest first."""
        tree.check_known(query.unit)
        return frozen_reports.list_frozen_reports(session, query)

    @route(
        "GET",
        "/frozen-reports/<uuid:frozen_report_id>",
        "metrics:read",
        checks_itself=("frozen_report_id",),
    )
    def get_frozen_report(
        self, session: Session, tree: Tree, frozen_report_id: UUID
    ) -> schemas.FrozenReportResponse:
        """Get a saved copy of an annual report, without the parts that the caller may not read."""
        stored = frozen_reports.get_frozen_report(session, frozen_report_id)
        return frozen_reports.redact_frozen_report(stored, self.caller, tree)
