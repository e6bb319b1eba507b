from uuid import UUID

from infra import clock
from infra.database.paging import Page
from infra.errors import Forbidden
from infra.http import Created, route
from infra.service import Service
from infra.validation.schema import from_attributes
from services.access.links import schemas, use_cases
from services.access.links.models import Link
from services.access.roles import VOLUNTEER
from services.access.sessions.use_cases import check_caller, lock_member


class LinkRoutes(Service):
    @route("POST", "/links", "access:invite")
    def create_link(self, body: schemas.LinkRequest) -> Created[schemas.LinkResponse]:
        """Create an evening's link. Its key is returned only in the first response.

        The token must also have the scope `campaign:report`, which the link passes on.
        """
        self.caller.require(VOLUNTEER)
        if self.caller.sources is not None:
            raise Forbidden("The token is for some services only, and a link would be for all.")
        with self.transaction_in(body.unit) as (session, tree):
            if self.caller.person is not None:
                lock_member(session, self.caller.person.member_id)
            check_caller(session, self.caller)
            link, key = use_cases.create_link(session, tree, body, self.caller.subject)
            return Created(from_attributes(schemas.LinkResponse, link, key=key), key is not None)

    @route("GET", "/links", "access:invite")
    def list_links(self, query: schemas.LinksQuery) -> Page[schemas.LinkResponse]:
        """List the links of a unit and its descendants, newest first."""
        with self.read_only_in(query.unit) as (session, tree):
            check_caller(session, self.caller)
            links = use_cases.list_links(session, tree, query)
        items = [from_attributes(schemas.LinkResponse, link, key=None) for link in links.items]
        return Page(items, links.next)

    @route("POST", "/links/<uuid:link_id>/revoke", "access:invite")
    def revoke_link(self, link_id: UUID, body: schemas.RevokeRequest) -> schemas.LinkResponse:
        """Revoke a link and sign out the devices that used it."""
        with self.database.transaction() as session:
            check_caller(session, self.caller)
            link = self.get_reachable(session, Link, link_id, lock=True)
            link.revoked_at = link.revoked_at or clock.now()
            return from_attributes(schemas.LinkResponse, link, key=None)
