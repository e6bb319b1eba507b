"""The jobs that count the segments, such as young members, once a day.

`count_segments` tries every ten minutes, and does nothing if today's count is done. So that a newly
filled register need not wait that long, `count_segments_soon` calls it as soon as the number of
members has stood still for 20 seconds.
"""

import time
from collections.abc import Callable
from typing import Any
from uuid import UUID

import structlog
from nameko.extensions import DependencyProvider

from infra.localisation import clock
from infra.service import timer
from services.membership.dependencies import EntrypointsBase
from services.membership.register.segments.counting import Tally, holders_of_offices, next_members
from services.membership.register.segments.runs import (
    abandon_run,
    begin_run,
    finish_run,
    members_to_count,
)

log = structlog.get_logger("membership")

PAGE_MEMBERS = 200
"""The number of members read per query."""


PAUSE_SECONDS = 0.1
"""The pause after decrypting each page of members, which lets the process serve requests."""


class StoppingProvider(DependencyProvider):
    """Provides `self.stopping()`, which is true while the service is shutting down."""

    def get_dependency(self, worker_ctx: Any) -> Callable[[], bool]:
        # The lambda must not refer to `worker_ctx`, which would keep the worker in memory.
        job = worker_ctx.entrypoint
        return lambda: bool(job.should_stop.ready())


class StableCountProvider(DependencyProvider):
    """Provides `self.is_count_stable(members)`, which tells whether the member count has settled.

    That function returns True if `members` is the same number as in the previous call.
    """

    def setup(self) -> None:
        self._previous: int | None = None

    def get_dependency(self, worker_ctx: Any) -> Callable[[int | None], bool]:
        return self.is_count_stable

    def is_count_stable(self, members: int | None) -> bool:
        previous = self._previous
        self._previous = members
        return members is not None and members == previous


class SegmentEntrypoints(EntrypointsBase):
    stopping = StoppingProvider()

    is_count_stable = StableCountProvider()

    @timer(interval=600)
    def count_segments(self) -> bool:
        """Count the young members and union members, unless that has been done today."""
        with self.database.transaction() as session:
            run = begin_run(session, clock.today(), clock.now())
        if run is None:
            return False
        try:
            self._count_and_publish(run)
        finally:
            # After a failure or a shutdown, the next call counts again from the first member.
            # After a finished run, this changes nothing.
            with self.database.transaction() as session:
                abandon_run(session, run)
        return False

    @timer(interval=20)
    def count_segments_soon(self) -> bool:
        """Start today's count of young members and union members early, if it has not run yet.

        Counting starts only when the number of members has stopped changing.
        """
        with self.database.read_only() as session:
            members = members_to_count(session, clock.today())
        if self.is_count_stable(members):
            self.count_segments()
        return False

    def _count_and_publish(self, run: int) -> None:
        with self.database.read_only() as session:
            holders = holders_of_offices(session)
        tally = Tally(clock.today(), self.settings.young_age, holders)
        started = time.monotonic()
        if not self._count_members(tally):
            return
        with self.database.transaction() as session:
            finished = finish_run(session, run, tally.today, tally.numbers(self.unit_tree(session)))
        if finished:
            ms = round(1000 * (time.monotonic() - started))
            log.info("segments_counted", members=tally.members, ms=ms)

    def _count_members(self, tally: Tally) -> bool:
        """Add all members to the tally. Return False if a shutdown interrupted the counting."""
        vault = self.open_vault()
        last_id = UUID(int=0)
        while True:
            with self.database.read_only() as session:
                members = next_members(session, last_id, PAGE_MEMBERS)
            tally.count(members, vault)
            if self.stopping():
                return False
            if len(members) < PAGE_MEMBERS:
                return True
            last_id = members[-1].id
            time.sleep(PAUSE_SECONDS)
