from infra.service import Service
from infra.service.job import job
from services.membership.duplicates.merge_details import delete_old_details


class MergeJob(Service):
    @job(3600)
    def delete_merge_details(self) -> bool:
        """Delete the undo snapshots of member merges that are more than 30 days old."""
        with self.database.transaction() as session:
            delete_old_details(session)
        return False
