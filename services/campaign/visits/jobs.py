from infra import clock
from infra.service import Service
from infra.service.job import job
from services.campaign.visits.retention import delete_outcomes

BATCH_SIZE = 10
"""The number of rounds whose visits are deleted per transaction.

The transaction blocks new visits in those areas.
"""


class VisitJobs(Service):
    @job(3600)
    def delete_outcomes(self) -> bool:
        with self.database.transaction() as session:
            return delete_outcomes(session, clock.now(), BATCH_SIZE) > 0
