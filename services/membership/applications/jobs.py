from infra.service import Service
from infra.service.job import job
from services.membership.applications.use_cases import delete_expired


class ApplicationJob(Service):
    @job(600)
    def delete_expired_applications(self) -> bool:
        """Delete unconfirmed forms after a day, and other applications when their time is up."""
        with self.database.transaction() as session:
            delete_expired(session)
        return False
