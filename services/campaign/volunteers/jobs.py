from infra import clock
from infra.service import Service
from infra.service.job import job
from services.campaign.volunteers.yearly_counts import count_year, years_to_count


class VolunteerJobs(Service):
    @job(600)
    def count_years(self) -> bool:
        with self.database.read_only() as session:
            years = years_to_count(session, clock.today())
        for year in years:
            with self.database.transaction() as session:
                count_year(session, year)
        return False
