from infra.service import Service
from infra.service.job import job
from services.mail.messages import retention


class MessageEntrypoints(Service):
    @job(24 * 3600)
    def delete_old_messages(self) -> bool:
        with self.database.transaction() as session:
            return retention.delete_old_messages(session)
