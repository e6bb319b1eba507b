from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.observability.record_log import Outcome, Record
from infra.validation.fields import StrictInt, Text, UnitCode
from services.campaign.events import CampaignEvent

MAX_COUNT = 1_000_000
CounterKey = Annotated[str, Text(1, 40, metadata={"examples": ["leaflets"]})]
Count = Annotated[int, StrictInt(1, MAX_COUNT)]


@dataclass(frozen=True, kw_only=True)
class CounterReportEvent(CampaignEvent):
    report_id: UUID
    counter: CounterKey
    unit: UnitCode
    day: date
    count: Count

    def as_record(self, outcome: Outcome) -> Record:
        return Record("counter_report", outcome, **vars(self))


@dataclass(frozen=True, kw_only=True)
class CounterReportLogged(CounterReportEvent, subject="counter_report/{report_id}"):
    """Somebody reported `count` for one of the party's own counters, in one unit on one day."""

    def log_record(self) -> Record:
        return self.as_record("counted")


@dataclass(frozen=True, kw_only=True)
class CounterReportVoided(CounterReportEvent, subject="counter_report/{report_id}"):
    """A counter report was voided. The fields repeat the report's values."""

    def log_record(self) -> Record:
        return self.as_record("voided")
