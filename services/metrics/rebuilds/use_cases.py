"""Starts, stops and reports on rebuilds, which recompute the counters by replaying all events."""

from collections.abc import Callable
from contextlib import suppress
from datetime import timedelta
from functools import partial
from typing import Any
from uuid import UUID

import structlog
from sqlalchemy import select

from infra.core.errors import Conflict
from infra.core.ids import new_id
from infra.database import DATABASE_ERRORS, Created, Database
from infra.events import losses
from infra.localisation import clock
from infra.observability.error_text import summary
from services.metrics.rebuilds import lock, models
from services.metrics.rebuilds.job import Plan, RebuildJob
from services.metrics.rebuilds.lock import Release
from services.metrics.rebuilds.models import Rebuild
from services.metrics.rebuilds.replay import RebuildFailed

log = structlog.get_logger(__name__)

RETRY_DELAY = timedelta(minutes=1)
"""The shortest time between the end of a failed rebuild and the start of an automatic one."""


class Rebuilds:
    """Starts and stops rebuilds of the counters from events. `spawn` runs a job in a thread."""

    def __init__(
        self,
        database: Database,
        plan: Callable[[], Plan],
        spawn: Callable[[Callable[[], None]], Any],
    ) -> None:
        self._database = database
        self._plan = plan
        self._spawn = spawn
        self._stopping = False
        self._thread: Any = None

    def begin(self, rebuild_id: UUID) -> Created[Rebuild]:
        """Start a rebuild.

        The call is idempotent for the same id. Raises Conflict if another rebuild is running in any
        process.
        """
        # `release` frees the rebuild lock. It is None if another rebuild holds that lock.
        release = lock.acquire(self._database)
        is_started = False
        try:
            with self._database.transaction() as session:
                if rebuild := session.scalar(select(Rebuild).where(Rebuild.id == rebuild_id)):
                    return Created(rebuild, is_new=False)
                if release is None:
                    raise Conflict(
                        "rebuild_running", "Another rebuild is running. Wait until it has ended."
                    )
                rebuild = models.begin(session, rebuild_id)
            is_started = True
            self._thread = self._spawn(partial(self.run, rebuild_id, release))
            return Created(rebuild, is_new=True)
        finally:
            if release is not None and not is_started:
                release()

    def begin_after_loss(self) -> None:
        """Start a rebuild if the counters include events that their publisher has lost."""
        with self._database.read_only() as session:
            if not losses.unacknowledged(session):
                return
            latest = models.latest(session)
        failed_at = latest.finished_at if latest and latest.state == "failed" else None
        if failed_at is None or clock.now() >= failed_at + RETRY_DELAY:
            # A running rebuild may not cover this loss. If not, a later call starts another.
            with suppress(Conflict):
                self.begin(new_id())

    def status(self) -> Rebuild:
        rebuild = self._latest()
        if rebuild is None:
            return Rebuild(state="idle", sources=[])
        if rebuild.state == "running" and not lock.is_held(self._database):
            # Read again: the rebuild has either just finished, or its process was killed.
            latest = self._latest() or rebuild
            if latest.id == rebuild.id and latest.state == "running":
                latest.state = "failed"
                latest.error = models.PROCESS_GONE
            return latest
        return rebuild

    def stop(self) -> None:
        """Cancel this process's rebuild and wait for it. One that is nearly done may finish."""
        self._stopping = True
        if self._thread is not None:
            self._thread.wait()

    def run(self, rebuild_id: UUID, release: Release) -> None:
        """Run the rebuild and record its outcome. Never raises."""
        log.info("rebuild_started", rebuild=str(rebuild_id))
        try:
            RebuildJob(rebuild_id, self._plan(), self._raise_if_stopping).run()
            log.info("rebuild_completed", rebuild=str(rebuild_id))
        except Exception as error:
            log.exception("rebuild_failed", rebuild=str(rebuild_id))
            self._record_failure(rebuild_id, error)
        finally:
            release()

    def _latest(self) -> Rebuild | None:
        with self._database.read_only() as session:
            return models.latest(session)

    def _raise_if_stopping(self) -> None:
        if self._stopping:
            raise RebuildFailed("The service was stopped. Rebuild again.")

    def _record_failure(self, rebuild_id: UUID, error: Exception) -> None:
        reason = str(error) if isinstance(error, RebuildFailed) else summary(error)
        try:
            with self._database.transaction() as session:
                rebuild = models.lock_running(session, rebuild_id)
                if rebuild is not None:
                    models.finish(rebuild, "failed", reason[:1000])
        except DATABASE_ERRORS:
            # `status` will still report the rebuild as failed, because its lock is released.
            log.warning("rebuild_status_lost", rebuild=str(rebuild_id))
