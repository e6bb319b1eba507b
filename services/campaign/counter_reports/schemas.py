from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated
from uuid import UUID

from infra.core.ids import new_id
from infra.domain.revisions import Revised, derive_revision
from infra.programme.model import Key
from infra.validation.fields import IsoDate, NewId, QueryBool, UnitCode
from infra.validation.query_strings import DaysQuery, Paging, UnitQuery
from services.campaign.counter_reports.events import Count, CounterKey
from services.campaign.counter_reports.models import CounterReport
from services.campaign.fields import FIRST_DAY


@dataclass(frozen=True, kw_only=True)
class CounterReportRequest:
    """A number to add to one of the party's own counters."""

    id: NewId = field(default_factory=new_id)
    counter: CounterKey
    """The counter's key, which is `leaflets` if the programme has `[counters.leaflets]`."""
    unit: UnitCode
    day: Annotated[date, IsoDate(FIRST_DAY)]
    """The day on which the work was done."""
    count: Count
    """The number to add. It is not a running total."""


@dataclass(frozen=True, kw_only=True)
class CounterReportResponse(CounterReportRequest):
    """A stored report for one of the party's own counters."""

    entered_by: UUID | None
    """The id of the member who entered the report. Null if a system did, and after an erasure."""
    logged_at: datetime
    """When the report arrived."""
    voided_at: datetime | None
    revision: str
    """Send this with a change, to have it refused if the record has changed meanwhile."""


derive_revision(CounterReport, CounterReportResponse)


@dataclass(frozen=True, kw_only=True)
class CounterReportVoidRequest(Revised):
    """A request to stop counting a report."""


@dataclass(frozen=True, kw_only=True)
class CounterReportFilters(DaysQuery, UnitQuery):
    counter: Key | None = None
    """Only the reports for the counter with this key, even if the programme no longer has it."""


@dataclass(frozen=True, kw_only=True)
class CounterReportsExportQuery(CounterReportFilters):
    voided: QueryBool = False
    """Export the voided reports instead of those that count."""


@dataclass(frozen=True, kw_only=True)
class CounterReportsQuery(CounterReportFilters, Paging):
    voided: QueryBool | None = None
    """Only voided reports if true, and only those that count if false."""
    sent_by_me: QueryBool = False
    """If true, only the reports that your own connection has sent."""
