from infra.service import Service, timer
from services.mail.messages import retention


class MessageEntrypoints(Service):
    @timer(interval=24 * 3600, eager=True)
    def delete_old_messages(self) -> bool:
        with self.database.transaction() as session:
            return retention.delete_old_messages(session)
