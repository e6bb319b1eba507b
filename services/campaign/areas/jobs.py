from infra import clock
from infra.service import Service
from infra.service.job import job
from services.campaign.areas.assignments import expire_assignments

BATCH_SIZE = 500
"""The number of assignments per transaction. Small batches keep row locks short."""


class AreaAssignmentJobs(Service):
    @job(60)
    def expire_assignments(self) -> bool:
        with self.database.transaction() as session:
            return expire_assignments(session, clock.now(), BATCH_SIZE) == BATCH_SIZE
