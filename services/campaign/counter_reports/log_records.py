"""What the log says about a counter report that was repeated or refused, and so has no event."""

from collections.abc import Mapping
from typing import Any

from infra.observability import sent_values
from infra.observability.record_log import Outcome, Record
from infra.validation.schema import from_attributes
from services.campaign.counter_reports.events import CounterReportLogged
from services.campaign.counter_reports.models import CounterReport


def of_stored(report: CounterReport, outcome: Outcome) -> Record:
    return from_attributes(CounterReportLogged, report, report_id=report.id).as_record(outcome)


def of_sent(sent: Mapping[str, Any]) -> Record:
    return Record(
        "counter_report",
        "refused",
        unit=sent_values.unit_code(sent.get("unit")),
        report_id=sent_values.record_id(sent.get("id")),
        day=sent_values.day(sent.get("day")),
        count=sent_values.number(sent.get("count")),
        counter=sent_values.counter_key(sent.get("counter")),
    )


def of_sent_void(sent: Mapping[str, Any]) -> Record:
    return Record("void", "refused", report_id=sent["report_id"])
