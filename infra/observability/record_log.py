"""Logs what became of the reports, joins and completions that were sent.

Each request logs at most one line: `record_processed` for one record, or `records_processed` with
totals for several, as in a correction or a batch. A job logs one line for its whole run.
"""

from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field, replace
from datetime import date
from typing import Any, Literal, NamedTuple
from uuid import UUID

import structlog

from infra.core.errors import Problem

log = structlog.get_logger(__name__)

Outcome = Literal["counted", "voided", "repeated", "refused", "failed"]


@dataclass(frozen=True)
class Record:
    """What the log may say about one record.

    A record about a person, such as a join, must have only its `kind`, `outcome` and `unit`.
    """

    kind: Literal["conversation", "counter_report", "void", "correction", "join", "completion"]
    """Only a refusal is of a void or a correction. Otherwise their reports are the records."""
    outcome: Outcome
    unit: str | None = None
    report_id: UUID | None = None
    day: date | None = None
    count: int | None = None
    code: str | None = None
    """The error code of a refusal."""
    counter: str | None = None
    """The key of a counter report's counter."""
    corrects: UUID | None = None
    """The id of the voided report that this one replaces."""

    def ended_by(self, error: Exception) -> "Record":
        if not isinstance(error, Problem):
            return replace(self, outcome="failed")
        return replace(self, outcome="refused" if error.status < 500 else "failed", code=error.code)


DescribeSent = Callable[[Mapping[str, Any]], Record | None]
"""Describes a refused record, from a request's values. These have not been validated."""


class Group(NamedTuple):
    """What the records that are added up in a summary have in common."""

    record: str
    counter: str | None
    outcome: str
    code: str | None
    unit: str | None
    day: date | None
    corrects: UUID | None


@dataclass
class Total:
    records: int = 0
    count: int = 0
    report_ids: list[UUID] = field(default_factory=list)


class Summary:
    """Adds up the records of one request, or of one run of a job."""

    def __init__(self) -> None:
        self._totals: dict[Group, Total] = {}
        self._latest: Record | None = None

    def add(self, record: Record) -> None:
        self._latest = record
        total = self._totals.setdefault(_group_of(record), Total())
        total.records += 1
        total.count += record.count or 0
        if record.report_id:
            total.report_ids.append(record.report_id)

    def write(self) -> None:
        records = sum(total.records for total in self._totals.values())
        if records > 1:
            totals = [
                {name: value for name, value in (group._asdict() | vars(total)).items() if value}
                for group, total in self._totals.items()
            ]
            log.info("records_processed", records=records, totals=totals)
        elif self._latest:
            _write_one(self._latest)


CURRENT: ContextVar[Summary | None] = ContextVar("record_log", default=None)
"""The summary of the worker that this thread runs. `RecordLog` sets it, and writes it."""


def note(records: Iterable[Record | None]) -> None:
    """Add records to the worker's line. Outside a worker, nothing is logged."""
    if summary := CURRENT.get():
        for record in filter(None, records):
            summary.add(record)


@contextmanager
def concerning(record: Record) -> Iterator[None]:
    """Say what a refusal in the `with` block concerns, where the request's values do not tell."""
    try:
        yield
    except Problem as problem:
        problem.record = record
        raise


def log_refusal(describe: DescribeSent, sent: Mapping[str, Any], error: Exception) -> None:
    """Log the record of a request that `error` has ended."""
    known = getattr(error, "record", None)
    record = known if isinstance(known, Record) else describe(sent)
    if record:
        _write_one(record.ended_by(error))


def _group_of(record: Record) -> Group:
    return Group(
        record.kind,
        record.counter,
        record.outcome,
        record.code,
        record.unit,
        record.day,
        record.corrects,
    )


def _write_one(record: Record) -> None:
    fields = _group_of(record)._asdict()
    log.info("record_processed", **fields, count=record.count, report_id=record.report_id)
