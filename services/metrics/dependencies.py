"""Dependencies that measure how up to date the counters are, and that rebuild the counters."""

import time
from contextlib import suppress
from functools import partial
from typing import Any

from nameko.extensions import DependencyProvider

from infra.database import DATABASE_ERRORS
from infra.service import Provider, Service
from infra.service.event_handlers import SubscriptionRunner
from infra.transport.workers import spawn_thread
from services.metrics.counting.sources import counted_part
from services.metrics.goals.lag import LagMonitor
from services.metrics.rebuilds.job import Plan
from services.metrics.rebuilds.use_cases import Rebuilds

REFRESH_SECONDS = 5.0


class LagProvider(DependencyProvider):
    """Provides `self.lag_watch`, which regularly checks how far the counters lag the events."""

    runner = SubscriptionRunner()

    def setup(self) -> None:
        self._watch: LagMonitor | None = None

    def get_dependency(self, worker_ctx: Any) -> LagMonitor:
        if self._watch is None:
            self._watch = LagMonitor(self.runner.subscription, self.runner.feeds())
            spawn_thread(self.container, partial(_refresh, self._watch))
        return self._watch


def _refresh(watch: LagMonitor) -> None:
    while True:
        # Database errors can be ignored here: requests that report the lag fail during an outage
        # anyway.
        with suppress(*DATABASE_ERRORS):
            watch.measure()
        time.sleep(REFRESH_SECONDS)


class WithLag(Service):
    lag_watch = LagProvider()


class RebuildProvider(Provider):
    """Provides `self.rebuilds`, which rebuilds the counters by replaying the event feeds.

    A rebuild runs the event handlers on a separate database. Handlers must therefore use only the
    session that they receive.
    """

    runner = SubscriptionRunner()

    def setup(self) -> None:
        spawn = partial(spawn_thread, self.container)
        self._rebuilds = Rebuilds(self.resources.database, self._plan, spawn)

    def get_dependency(self, worker_ctx: Any) -> Rebuilds:
        return self._rebuilds

    def stop(self) -> None:
        self._rebuilds.stop()

    def _plan(self) -> Plan:
        live = self.runner.subscription
        feeds = self.runner.feeds()
        # Membership's events come first. They build the unit tree, so later counts do not have to
        # be moved between ancestors.
        sources = sorted(counted_part(live).sources, key=lambda source: source != "membership")
        return Plan(live, {source: feeds[source] for source in sources})
