from infra.database.paging import Page
from infra.http import Created, route
from infra.organisation.tree import ROOT
from infra.service import Service
from infra.validation.query_strings import Paging
from services.campaign.activity_kinds.models import ActivityKind
from services.campaign.activity_kinds.schemas import ActivityKindRequest
from services.campaign.activity_kinds.use_cases import add_kind, list_kinds


class ActivityKindRoutes(Service):
    @route("GET", "/activity-kinds", "campaign:read", response=ActivityKindRequest)
    def list_activity_kinds(self, query: Paging) -> Page[ActivityKind]:
        """List the kinds of activity."""
        with self.database.read_only() as session:
            return list_kinds(session, query)

    @route("POST", "/activity-kinds", "campaign:write", response=ActivityKindRequest)
    def add_activity_kind(self, body: ActivityKindRequest) -> Created[ActivityKind]:
        """Add a kind of activity for the whole party."""
        with self.database.transaction() as session:
            self.authorise_unit(session, ROOT)
            return Created(*add_kind(session, body))
