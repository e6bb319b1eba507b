"""Writes the log line about a worker's records. See `infra.observability.record_log`."""

from typing import Any

from nameko.extensions import DependencyProvider

from infra.observability.record_log import CURRENT, Summary
from infra.service.timers import Timer


class RecordLog(DependencyProvider):
    def setup(self) -> None:
        self._unfinished: dict[Timer, Summary] = {}
        """The summaries of the jobs that have another batch to do, as in an import."""

    def worker_setup(self, worker_ctx: Any) -> None:
        CURRENT.set(self._unfinished.pop(worker_ctx.entrypoint, None) or Summary())

    def worker_result(self, worker_ctx: Any, result: Any = None, exc_info: Any = None) -> None:
        summary = CURRENT.get()
        if summary is None:
            return
        if isinstance(worker_ctx.entrypoint, Timer) and result:
            self._unfinished[worker_ctx.entrypoint] = summary
        else:
            summary.write()

    def stop(self) -> None:
        for summary in self._unfinished.values():
            summary.write()
