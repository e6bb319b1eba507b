from infra.service import Service
from infra.service.job import job
from services.mail.retention import use_cases


class RetentionJobs(Service):
    @job(24 * 3600)
    def delete_old_messages(self) -> bool:
        with self.database.transaction() as session:
            return use_cases.delete_old_messages(session)
