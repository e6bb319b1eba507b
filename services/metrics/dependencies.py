"""Provides the event lag, which tells clients how up to date the counters are."""

from contextlib import suppress
from functools import partial
from typing import Any

import eventlet
from nameko.extensions import DependencyProvider

from infra.database import DATABASE_ERRORS
from infra.events.lag import LagWatch
from infra.service import Service
from infra.service.subscribe import SubscriptionRunner
from infra.workers import spawn_thread

REFRESH_SECONDS = 5.0


class LagProvider(DependencyProvider):
    """Provides `self.lag_watch`, which polls the lag every few seconds after first use."""

    runner = SubscriptionRunner()

    def setup(self) -> None:
        self._watch: LagWatch | None = None

    def get_dependency(self, worker_ctx: Any) -> LagWatch:
        if self._watch is None:
            self._watch = LagWatch(self.runner.subscription, self.runner.feeds())
            spawn_thread(self.container, partial(_refresh, self._watch))
        return self._watch


def _refresh(watch: LagWatch) -> None:
    while True:
        # Database errors can be ignored here: requests that report the lag fail during an outage
        # anyway.
        with suppress(*DATABASE_ERRORS):
            watch.look()
        eventlet.sleep(REFRESH_SECONDS)


class WithLag(Service):
    lag_watch = LagProvider()
