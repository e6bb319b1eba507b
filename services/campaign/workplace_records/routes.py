from uuid import UUID

from infra.database.queries import get_row
from infra.http import route
from infra.service import Service
from services.campaign.workplace_records import use_cases
from services.campaign.workplace_records.schemas import WorkplaceChange, WorkplaceResponse
from services.campaign.workplaces.models import Workplace
from services.campaign.workplaces.schemas import WorkplaceRequest

PATH = "/workplaces/<uuid:workplace_id>"


class WorkplaceRecordRoutes(Service):
    @route("GET", PATH, "campaign:read")
    def get_workplace(self, workplace_id: UUID) -> WorkplaceResponse:
        """Show a workplace, with the activities there that the caller's token covers."""
        with self.database.read_only() as session:
            workplace = get_row(session, Workplace, workplace_id)
            tree = self.units.tree(session)
            if not tree.within(self.caller.unit, workplace.unit):
                self.caller.must_reach(tree, workplace.unit)
            return use_cases.describe_workplace(session, tree, workplace, self.caller.unit)

    @route("PATCH", PATH, "campaign:write", response=WorkplaceRequest)
    def rename_workplace(self, workplace_id: UUID, body: WorkplaceChange) -> Workplace:
        """Rename a workplace, also in its reports and activities."""
        with self.database.transaction() as session:
            workplace = self.get_reachable(session, Workplace, workplace_id, lock=True)
            use_cases.rename_workplace(session, self.units.tree(session), workplace, body.name)
        return workplace

    @route("DELETE", PATH, "campaign:write", response=WorkplaceRequest)
    def delete_workplace(self, workplace_id: UUID) -> Workplace:
        """Delete a workplace that has no reports of conversations."""
        with self.database.transaction() as session:
            workplace = self.get_reachable(session, Workplace, workplace_id, lock=True)
            use_cases.delete_workplace(session, workplace)
        return workplace
