from infra import clock
from infra.service import Service
from infra.service.job import job
from services.campaign.visits.retention import delete_outcomes

BATCH_SIZE = 10
"""The number of door-knocking rounds whose visits are deleted in one transaction.

The batch is small because the transaction blocks new visits in the affected areas.
"""


class VisitJobs(Service):
    @job(3600)
    def delete_outcomes(self) -> bool:
        with self.database.transaction() as session:
            return delete_outcomes(session, clock.now(), BATCH_SIZE) > 0
