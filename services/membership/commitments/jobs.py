from infra.service import Service
from infra.service.job import job
from services.membership.commitments.publication import has_changes, publish_commitments


class CommitmentJob(Service):
    @job(1)
    def publish_commitments(self) -> bool:
        """Publish events for commitments that were automatically fulfilled or reopened."""
        with self.database.read_only() as session:
            if not has_changes(session):
                return False
        with self.database.transaction() as session:
            return publish_commitments(session)
