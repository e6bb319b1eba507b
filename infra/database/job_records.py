"""Keeps one bad record from stopping a background job for all the other records.

A job gets its records from `take_batch` or `skip_failed_records`, which note what it has in hand.
If the job then raises, its transaction is rolled back as usual, and it is called again with half as
many records. A record that fails alone is skipped for a while. Outside a job, nothing is skipped.

For example, a job has the records A, B, C and D to handle, and B makes it raise:

    A B C D  fails, so the batch is halved
    A B      fails, so the batch is halved
    A        succeeds, so the batch is doubled
    B C      fails, so the batch is halved
    B        fails alone, so B is skipped for RETRY_SECONDS
    C        succeeds, so the batch is doubled
    D        succeeds, and the job is done
"""

import time
from collections.abc import Callable, Hashable, Iterable, Iterator
from contextvars import ContextVar
from typing import Any, TypeVar

from sqlalchemy import ColumnElement, Select, true
from sqlalchemy.orm import InstrumentedAttribute, Session

from infra.database import is_outage

RETRY_SECONDS = 30.0
"""How long a record is skipped before the job tries it again.

Some jobs reserve a record for a while, to keep other replicas from taking it. Such a reservation
must not last longer than this, or the record would not be available when its retry is due.
"""

MAX_SKIPPED = 1000
"""When this many records have failed, the fault is taken to be the job's."""

Record = TypeVar("Record")
Column = InstrumentedAttribute[Any]
Key = tuple[str, Hashable]
"""A record's kind of id, and that id, such as ("Message.id", a UUID) or ("year", 2026)."""


class JobRecords:
    """The records that one job has in hand, and those that it skips.

    The job never sees this object. The functions below the class find it in CURRENT and update it.
    """

    def __init__(self) -> None:
        self.in_hand: set[Key] = set()
        """The records that the job took last. One of them gets the blame if it raises."""
        self.skipped: dict[Key, float] = {}
        """When each skipped record is to be retried, according to `time.monotonic()`."""
        self.batch_size: int | None = None
        """The most records that `take_batch` returns, or None for all that its query finds."""
        self.has_held_back = False
        """Whether `batch_size` made `take_batch` leave records for the next call."""

    def run(self, call: Callable[[], bool]) -> Iterator[Exception | None]:
        """Call a job until it has no more work, which `call` reports by returning False.

        This yields after every call, so that the timer can stop between two calls. In the module's
        example, it yields B's error after the fifth call, for the log, and None after the others.

        Raises an error that no record can be blamed for.
        """
        self._release_due_records()
        self.batch_size = None
        has_more = True
        while has_more:
            # The job sets these two during `call()`, when it uses `take_batch` or `take`.
            self.in_hand = set()
            self.has_held_back = False
            try:
                has_more = call() or self.has_held_back
            except Exception as error:
                if is_outage(error) or not self._can_blame_a_record():
                    raise
                self.batch_size = max(len(self.in_hand) // 2, 1)
                if len(self.in_hand) == 1:
                    self.skipped[self.in_hand.pop()] = time.monotonic() + RETRY_SECONDS
                    yield error
                else:
                    yield None  # There is nothing to log until one record fails alone.
            else:
                self._grow_batch()
                yield None

    def _release_due_records(self) -> None:
        """Stop skipping the records whose time for a retry has come."""
        now = time.monotonic()
        self.skipped = {key: retry_at for key, retry_at in self.skipped.items() if retry_at > now}

    def _can_blame_a_record(self) -> bool:
        # There is no suspect if the job had taken no record, or only records already skipped.
        suspects = self.in_hand - self.skipped.keys()
        return bool(suspects) and len(self.skipped) < MAX_SKIPPED

    def _grow_batch(self) -> None:
        """After a success, double the limit, or remove it if it no longer holds records back."""
        if self.batch_size is not None and self.has_held_back:
            self.batch_size *= 2
        else:
            self.batch_size = None  # No limit.


CURRENT: ContextVar[JobRecords | None] = ContextVar("job_records", default=None)
"""The records of the job that this thread runs. `JobMonitor` sets it before each call of a job."""


def take_batch(session: Session, query: Select[Record], *, id_column: Column) -> list[Record]:
    """Return the query's records, without the skipped ones. `id_column` identifies a record.

    After a failure, only the first few are returned, and the job is called again for the rest. A
    record must therefore no longer match the query once the job has handled it.
    """
    records = _current()
    query_with_ids = query.add_columns(id_column).where(not_skipped_condition(id_column))
    found = session.execute(query_with_ids).all()
    rows = found[: records.batch_size]
    if len(rows) < len(found):
        records.has_held_back = True
    # If a job takes several batches, an error is blamed on the latest batch that was not empty.
    if rows:
        records.in_hand = {(str(id_column), value) for _, value in rows}
    return [record for record, _ in rows]


def take_first(session: Session, query: Select[Record], *, id_column: Column) -> Record | None:
    """Return the query's first record that is not skipped, if there is one."""
    return next(iter(take_batch(session, query.limit(1), id_column=id_column)), None)


def skip_failed_records(
    items: Iterable[Record],
    kind: Column | str,
    id_of: Callable[[Record], Hashable] = lambda item: item,
) -> Iterator[Record]:
    """Yield the items that are not skipped.

    `kind` says what the ids are: a column, such as `Message.id`, or a word, such as "year".
    The latest item gets the blame for any error, so commit or flush its work before the next item.
    """
    records = _current()
    for item in items:
        if (str(kind), id_of(item)) not in records.skipped:
            take(kind, id_of(item))
            yield item
    # The caller's loop has handled every item, so none of them is to blame for a later error.
    records.in_hand = set()


def take(kind: Column | str, record_id: Hashable) -> None:
    """Note that the job has this one record in hand, which gets the blame if the job raises.

    This is for a job that selects its records itself, with `not_skipped_condition`.
    """
    _current().in_hand = {(str(kind), record_id)}


def not_skipped_condition(id_column: Column) -> ColumnElement[bool]:
    skipped_ids = [record_id for kind, record_id in _current().skipped if kind == str(id_column)]
    return id_column.not_in(skipped_ids) if skipped_ids else true()


def job_has_failed_records() -> bool:
    """Return whether the job skips any record, so that it must not consider its work done."""
    return bool(_current().skipped)


def _current() -> JobRecords:
    """Return the running job's records. A request gets an empty object, so it skips nothing."""
    return CURRENT.get() or JobRecords()
