from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from infra.database import for_update
from infra.service.job import job
from services.membership.dependencies import MembershipRoutesBase
from services.membership.members.models import Member
from services.membership.personal_data.name_index import NameWord, index_names
from services.membership.personal_data.vault import Vault


class SearchJob(MembershipRoutesBase):
    @job(600)
    def index_names(self) -> bool:
        """Backfill the name index for members who joined before it was introduced."""
        vault = self.open_vault()
        with self.database.transaction() as session:
            return index_next_names(session, vault)


BATCH_SIZE = 500


def index_next_names(session: Session, vault: Vault) -> bool:
    """Index one batch of names that have no index yet. Returns whether there were any."""
    is_indexed = exists().where(NameWord.member_id == Member.id)
    query = select(Member.id, Member.personal).where(
        Member.status.in_(("member", "left")), ~is_indexed
    )
    members = session.execute(for_update(session, query.limit(BATCH_SIZE))).all()
    index_names(
        session, vault, {member.id: vault.decrypt(member.personal)["name"] for member in members}
    )
    return bool(members)
