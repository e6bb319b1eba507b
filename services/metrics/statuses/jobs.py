"""The job that watches statuses."""

from eventlet import sleep

from infra import clock
from infra.service.job import job
from services.metrics.dependencies import WithLag
from services.metrics.statuses import use_cases

UNITS_PER_BATCH = 20  # requests are served between two batches


class StatusJob(WithLag):
    @job(60)
    def watch_statuses(self) -> bool:
        """Publish the statuses that have changed.

        Nothing is published while the counters lag behind, since they may pass through statuses
        that no goal ever had.
        """
        if self.lag_watch.lag.current:
            with self.database.read_only() as session:
                units = use_cases.watched_units(self.units.tree(session))
            for start in range(0, len(units), UNITS_PER_BATCH):
                self._watch(units[start : start + UNITS_PER_BATCH])
                sleep(0)
        return False

    def _watch(self, units: list[str]) -> None:
        with self.database.read_only() as session:
            tree = self.units.tree(session)
            changes = use_cases.find_changes(session, tree, units, clock.today())
        if changes:
            with self.database.transaction() as session:
                use_cases.publish_changes(session, changes)
