from infra.service import Service
from infra.service.job import job
from services.membership.addresses.use_cases import delete_old_addresses


class AddressJob(Service):
    @job(3600)
    def delete_former_addresses(self) -> bool:
        """Remove the replaced and the requested addresses that mail can no longer need."""
        with self.database.transaction() as session:
            delete_old_addresses(session)
        return False
