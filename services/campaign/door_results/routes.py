from infra.http import route
from infra.service import Service
from services.campaign.door_results.queries import door_results
from services.campaign.door_results.schemas import DoorResultsQuery, DoorResultsResponse


class DoorResultRoutes(Service):
    @route("GET", "/door-results", "campaign:read")
    def get_door_results(self, query: DoorResultsQuery) -> DoorResultsResponse:
        """Show one day's doors, conversations and topics, for a unit and the units below it."""
        with self.read_only_in(query.unit) as (session, tree):
            return door_results(session, tree, query.unit, query.on)
