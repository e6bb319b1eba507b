from infra.service import Service
from infra.service.job import job
from services.training.introduction.use_cases import create_introduction


class IntroductionJob(Service):
    @job(60)
    def create_introduction(self) -> bool:
        """Create the course at the first start, so that the first welcome can offer it."""
        with self.database.transaction() as session:
            create_introduction(session)
        return False
