from infra.database.paging import Page
from infra.http import Created, route
from infra.service import Service
from infra.validation.query_strings import UnitPageQuery
from services.campaign.workplaces import use_cases
from services.campaign.workplaces.models import Workplace
from services.campaign.workplaces.schemas import WorkplaceRequest


class WorkplaceRoutes(Service):
    @route("POST", "/workplaces", "campaign:write", response=WorkplaceRequest)
    def add_workplace(self, body: WorkplaceRequest) -> Created[Workplace]:
        """Add a workplace to the party's list."""
        return self.create(use_cases.add_workplace, body)

    @route("GET", "/workplaces", "campaign:read", response=WorkplaceRequest)
    def list_workplaces(self, query: UnitPageQuery) -> Page[Workplace]:
        """List the workplaces of a unit and the units above and below it, by name."""
        return self.list_page(use_cases.list_workplaces, query)
