from infra.api.results import as_json
from infra.correspondence.party import Party, PartyRequest
from infra.database import upsert_all
from infra.errors import Forbidden
from infra.http import Raw, route
from infra.organisation.tree import ROOT
from infra.rpc.internal import internal
from infra.service import Service
from services.access.organisation.models import DEFAULT_COLOUR, Organisation
from services.access.organisation.schemas import MAX_BODY, OrganisationRequest, OrganisationResponse
from services.access.sessions.use_cases import check_caller


class OrganisationRoutes(Service):
    @route("GET", "/organisation", None, response=OrganisationResponse)
    def get_organisation(self) -> Raw:
        """Get the organisation's name, colour and logo. No token is needed."""
        with self.database.read_only() as session:
            organisation = session.get(Organisation, ROOT) or Organisation(colour=DEFAULT_COLOUR)
            body = as_json(organisation, OrganisationResponse)
        # The ETag saves every page from loading the logo again.
        return Raw.tagged(body, "application/json")

    @internal("access:mail")
    def internal_get_party(self, body: PartyRequest) -> Party:
        """Get the name with which mail is signed."""
        with self.read_only_in(ROOT) as (session, _):
            organisation = session.get(Organisation, ROOT)
            return Party(name=organisation.name if organisation else None)

    @route(
        "PUT", "/organisation", "access:settings", response=OrganisationResponse, max_body=MAX_BODY
    )
    def set_organisation(self, body: OrganisationRequest) -> Organisation:
        """Replace the organisation's name, colour and logo. The token must be party-wide.

        To undo the change, send what `GET /organisation` returned before it.
        """
        if self.caller.unit != ROOT:
            raise Forbidden("These settings apply to the whole party. Use a party-wide token.")
        organisation = Organisation(unit=ROOT, name=body.name, colour=body.colour, logo=body.logo)
        with self.database.transaction() as session:
            check_caller(session, self.caller)
            upsert_all(session, Organisation, [organisation], "name", "colour", "logo")
        return organisation
