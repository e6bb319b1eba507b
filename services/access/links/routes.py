from uuid import UUID

from infra.database.paging import Page
from infra.errors import Forbidden
from infra.http import Created, route
from infra.service import Service
from infra.validation.schema import from_attributes
from services.access.links import schemas, use_cases
from services.access.links.models import Link
from services.access.roles import require_role
from services.access.sessions.use_cases import check_caller


class LinkRoutes(Service):
    @route("POST", "/links", "access:invite")
    def create_link(self, body: schemas.LinkRequest) -> Created[schemas.LinkResponse]:
        """Create an access link. Its key is returned only in the first response.

        The caller needs all scopes of the link's role. Creating a leader link also requires `ops`.
        """
        if body.role == "leader" and "ops" not in self.caller.scopes:
            raise Forbidden(
                "Only the operator creates a leader's link, with: samtal invite --role leader"
            )
        require_role(self.caller, body.role)
        if body.assignment_id is not None:
            # Require an extra scope, because the caller could use the link to impersonate the
            # officer.
            self.caller.require("membership:appoint")
        with self.transaction_in(body.unit) as (session, tree):
            check_caller(session, self.caller, lock=True)
            link, key = use_cases.create_link(
                session, tree, body, self.caller.subject, creator_session=self.caller.session
            )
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
        """Revoke a link and sign out the devices that used it.

        Links created from those devices also stop working. Officer links are revoked. Volunteer
        links are set to expire now, which still lets volunteers send queued reports.
        """
        with self.database.transaction() as session:
            check_caller(session, self.caller)
            link = self.get_reachable(session, Link, link_id, lock=True)
            require_role(self.caller, link.role)
            use_cases.revoke_link(session, link)
            return from_attributes(schemas.LinkResponse, link, key=None)
