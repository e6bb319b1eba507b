"""The routes that log, list, export and void counter reports."""

from dataclasses import dataclass
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database import Created
from infra.database.idempotent_create import CreateResult
from infra.database.paging import Page
from infra.programme.tree import Tree
from infra.service import Service, http
from infra.transport.http import RawResponse, batch, exports
from infra.transport.http.batch import Batch, BatchItems, LoadedItems
from infra.validation.batch_results import BatchResponse
from services.campaign.counter_reports import log_records, queries, use_cases
from services.campaign.counter_reports.models import CounterReport
from services.campaign.counter_reports.schemas import (
    CounterReportRequest,
    CounterReportResponse,
    CounterReportsExportQuery,
    CounterReportsQuery,
    CounterReportVoidRequest,
)


@dataclass(frozen=True, kw_only=True)
class CounterReportsBatch(Batch):
    """Up to 1,000 counter reports. Each item is validated separately."""

    items: Annotated[list[Any], BatchItems(CounterReportRequest)]


class CounterReportEntrypoints(Service):
    @http(
        "POST",
        "/counter-reports",
        "campaign:counters",
        response=CounterReportResponse,
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention=None,
        logs_refused=log_records.of_sent,
    )
    def log_counter_report(
        self, session: Session, tree: Tree, body: CounterReportRequest
    ) -> Created[CounterReport]:
        """Add a number to one of the party's own counters, such as leaflets."""
        [outcome] = use_cases.log_reports(session, tree, [body], self._officer_id())
        return outcome.result()

    @http(
        "POST",
        "/counter-reports/batch",
        "campaign:counters",
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def log_counter_reports(self, body: CounterReportsBatch) -> BatchResponse:
        """Log up to 1,000 counter reports and return a result for each."""
        store = self._store_counter_reports
        return batch.store_items(
            CounterReportRequest, body.items, store, self.event_wait, log_records.of_sent
        )

    @http(
        "GET",
        "/counter-reports",
        "campaign:counters",
        response=CounterReportResponse,
        in_stable_api=True,
    )
    def list_counter_reports(
        self, session: Session, tree: Tree, query: CounterReportsQuery
    ) -> Page[CounterReport]:
        """List the counter reports of a unit and the units below it, newest day first."""
        return queries.list_reports(session, tree, query)

    @http(
        "GET",
        "/counter-reports/<uuid:report_id>",
        "campaign:counters",
        response=CounterReportResponse,
        in_stable_api=True,
    )
    def get_counter_report(self, report: CounterReport) -> CounterReport:
        """Read a counter report, even if it was voided."""
        return report

    @http("GET", "/counter-reports.csv", "campaign:counters", in_stable_api=True)
    def export_counter_reports(self, query: CounterReportsExportQuery) -> RawResponse:
        """Export the counter reports of a unit and the units below it as CSV."""
        read = self.export_reader(queries.export_rows, CounterReportsQuery, query)
        return exports.as_csv(queries.EXPORT_COLUMNS, read)

    @http("GET", "/counter-reports.xlsx", "campaign:counters", in_stable_api=True)
    def export_counter_report_workbook(self, query: CounterReportsExportQuery) -> RawResponse:
        """Export the counter reports of a unit and the units below it as an Excel file."""
        read = self.export_reader(queries.export_rows, CounterReportsQuery, query)
        return exports.as_workbook(queries.EXPORT_COLUMNS, read)

    @http(
        "POST",
        "/counter-reports/<uuid:report_id>/void",
        "campaign:counters",
        response=CounterReportResponse,
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention="short",
        logs_refused=log_records.of_sent_void,
    )
    def void_counter_report(
        self, session: Session, report: CounterReport, body: CounterReportVoidRequest
    ) -> CounterReport:
        """Void a counter report, so that it no longer counts. Voiding it again changes nothing."""
        with report.guard_revision(body.revision):
            use_cases.void_report(session, report)
        return report

    def _store_counter_reports(
        self, part: LoadedItems[CounterReportRequest]
    ) -> list[CreateResult[CounterReport]]:
        """Log one part of a batch in its own transaction."""
        with self.database.transaction() as session:
            tree = self.units.tree(session)
            part.check(lambda report: self.caller.require_access(tree, report.unit))
            return use_cases.log_reports(session, tree, part.valid_items, self._officer_id())

    def _officer_id(self) -> UUID | None:
        return self.caller.person.member_id if self.caller.person else None
