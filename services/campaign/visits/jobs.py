from infra import clock
from infra.service import Service
from infra.service.job import job
from services.campaign.visits.retention import delete_outcomes

BATCH_SIZE = 10
"""Rounds to delete per transaction. New visits to those areas wait for the commit."""


class VisitJobs(Service):
    @job(3600)
    def delete_outcomes(self) -> bool:
        with self.database.transaction() as session:
            return delete_outcomes(session, clock.now(), BATCH_SIZE) > 0
