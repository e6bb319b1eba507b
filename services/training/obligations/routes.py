import sys

from infra import clock
from infra.database.paging import Page
from infra.http import Raw, exports, route
from infra.service import Service
from services.training.obligations import queries, schemas, use_cases

BATCH_SIZE = 500
"""Obligations per transaction. Short transactions reduce the wait for other requests."""


class ObligationRoutes(Service):
    @route("GET", "/obligations", "training:read")
    def list_obligations(self, query: schemas.ObligationsQuery) -> Page[schemas.ObligationResponse]:
        """List the obligations of a unit and its descendants, earliest deadline first."""
        with self.read_only_in(query.unit) as (session, tree):
            page = queries.list_obligations(session, tree, query)
            return Page(queries.describe_obligations(session, page.items), page.next)

    @route("GET", "/obligations.csv", "training:read")
    def export_obligations(self, query: schemas.ObligationsExportQuery) -> Raw:
        """Export the obligations of a unit and its descendants as CSV."""
        read = self.whole_list(queries.export_rows, schemas.ObligationsQuery, query)
        return exports.as_csv(queries.EXPORT_COLUMNS, read)

    @route("GET", "/obligations.xlsx", "training:read")
    def export_obligation_workbook(self, query: schemas.ObligationsExportQuery) -> Raw:
        """Export the obligations of a unit and its descendants as an Excel file."""
        read = self.whole_list(queries.export_rows, schemas.ObligationsQuery, query)
        return exports.as_workbook(queries.EXPORT_COLUMNS, read)

    @route("GET", "/obligations/summary", "training:read")
    def get_obligation_summary(self, query: schemas.SummaryQuery) -> schemas.SummaryResponse:
        """Count the obligations of a unit and its descendants by status."""
        with self.read_only_in(query.unit) as (session, tree):
            return queries.summarise(session, tree, query, clock.today())

    @route("GET", "/obligations/summaries", "training:read")
    def list_obligation_summaries(
        self, query: schemas.SummaryQuery
    ) -> Page[schemas.SummaryResponse]:
        """Count obligations by status for each direct child unit, and for the unit itself."""
        with self.read_only_in(query.unit) as (session, tree):
            return Page(queries.summarise_parts(session, tree, query, clock.today()), None)

    @route("POST", "/obligations/open", "training:write")
    def open_introductions(self, body: schemas.OpeningRequest) -> schemas.OpeningResponse:
        """Require a digital introduction for members who joined before a given day.

        This creates training obligations that are due in one month. Each batch is committed
        separately, so repeating an interrupted request resumes the work.
        """
        opened, limit = 0, body.most or sys.maxsize
        while True:
            size = min(BATCH_SIZE, limit - opened)
            with self.transaction_in(body.unit) as (session, tree):
                batch = use_cases.open_introductions(session, tree, body, size)
            opened += batch.changed
            if batch.selected < size or opened == limit:
                return schemas.OpeningResponse(opened=opened)
