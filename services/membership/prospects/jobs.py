from datetime import timedelta

from infra import clock
from infra.service import Service
from infra.service.job import job
from services.membership.prospects import retention

BATCH_SIZE = 500
"""Prospects deleted per transaction. Small batches avoid blocking requests."""


class ProspectJob(Service):
    @job(3600)
    def delete_old_prospects(self) -> bool:
        """Delete prospects who did not join within the configured retention period."""
        before = clock.today() - timedelta(days=self.settings.prospect_days)
        with self.database.transaction() as session:
            return retention.delete_old_prospects(session, before, BATCH_SIZE) == BATCH_SIZE
