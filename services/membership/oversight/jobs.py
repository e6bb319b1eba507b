from sqlalchemy import select

from infra.service.job import job
from services.membership.dependencies import MembershipRoutesBase
from services.membership.oversight.large_reads import check_readings
from services.membership.personal_data.access_log import UncheckedReading


class ReadingJob(MembershipRoutesBase):
    @job(2)
    def check_readings(self) -> bool:
        """Tell the chairs about each reader who has passed the day's limit."""
        with self.database.read_only() as session:
            if session.scalar(select(UncheckedReading.id).limit(1)) is None:
                return False
        with self.database.transaction() as session:
            return check_readings(session, self.unit_tree(session))
