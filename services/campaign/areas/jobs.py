from infra import clock
from infra.service import Service
from infra.service.job import job
from services.campaign.areas import expiry

BATCH_SIZE = 500
"""The number of assignments per transaction. Small batches keep row locks short."""


class AreaAssignmentJobs(Service):
    @job(60)
    def expire_assignments(self) -> bool:
        with self.database.transaction() as session:
            return expiry.expire_assignments(session, clock.now(), BATCH_SIZE) == BATCH_SIZE

    @job(60)
    def send_reminders(self) -> bool:
        with self.database.transaction() as session:
            return expiry.send_reminders(session, clock.now(), BATCH_SIZE) == BATCH_SIZE
