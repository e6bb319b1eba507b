from infra import clock
from infra.service import Service
from infra.service.job import job
from services.training.obligations import deadline_run

BATCH_SIZE = 1000
"""Obligations per transaction. A batch takes about 30 ms of PostgreSQL CPU time."""

SQLITE_BATCH_SIZE = 500


class DeadlineJobs(Service):
    @job(60)
    def mark_overdue(self) -> bool:
        size = self._batch_size()
        with self.database.transaction() as session:
            return deadline_run.mark_overdue(session, clock.today(), size) == size

    @job(60)
    def announce_deadlines(self) -> bool:
        size = self._batch_size()
        with self.database.transaction() as session:
            return deadline_run.announce_deadlines(session, clock.today(), size) == size

    def _batch_size(self) -> int:
        return SQLITE_BATCH_SIZE if self.database.is_sqlite else BATCH_SIZE
