"""The periodic job that publishes goal status changes."""

from infra import clock
from infra.chunks import in_chunks
from infra.service.job import job
from services.metrics.dependencies import WithLag
from services.metrics.statuses import use_cases

UNITS_PER_BATCH = 4
"""Each request waits for a batch, and a screen makes many requests. A unit takes about 4 ms."""


class StatusJob(WithLag):
    @job(60)
    def watch_statuses(self) -> bool:
        """Publish the goal statuses that have changed.

        Nothing is published while the counters lag, because partial counts could produce false
        status changes.
        """
        if self.lag_watch.lag.current:
            with self.database.read_only() as session:
                units = use_cases.watched_units(self.units.tree(session))
            for batch in in_chunks(units, UNITS_PER_BATCH):
                self._watch(batch)
        return False

    def _watch(self, units: list[str]) -> None:
        with self.database.read_only() as session:
            tree = self.units.tree(session)
            changes = use_cases.find_changes(session, tree, units, clock.today())
        if changes:
            with self.database.transaction() as session:
                use_cases.publish_changes(session, changes)
