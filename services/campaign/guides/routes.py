from infra.database.paging import Page
from infra.http import route
from infra.organisation.tree import ROOT
from infra.service import Service
from infra.validation.query_strings import Paging
from services.campaign.guides.models import Guide
from services.campaign.guides.schemas import GuideRequest, GuideResponse
from services.campaign.guides.use_cases import list_guides, replace_guide


class GuideRoutes(Service):
    @route("GET", "/guides", "campaign:guides", response=GuideResponse)
    def list_guides(self, query: Paging) -> Page[Guide]:
        """List the guides to roles and campaign methods."""
        with self.database.read_only() as session:
            return list_guides(session, query)

    @route("PUT", "/guides/<word>", "campaign:write", response=GuideResponse)
    def replace_guide(self, word: str, body: GuideRequest) -> Guide:
        """Replace a guide for the whole party."""
        with self.database.transaction() as session:
            self.authorise_unit(session, ROOT)
            return replace_guide(session, word, body)
