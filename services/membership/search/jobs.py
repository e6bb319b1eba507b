from infra.service.job import job
from services.membership.dependencies import MembershipRoutesBase
from services.membership.search.name_index import index_next_names


class SearchJob(MembershipRoutesBase):
    @job(600)
    def index_names(self) -> bool:
        """Backfill the name index for members who joined before it was introduced."""
        vault = self.open_vault()
        with self.database.transaction() as session:
            return index_next_names(session, vault)
