from uuid import UUID

from sqlalchemy.orm import Session

from infra.database.paging import Page
from infra.http import Created, route
from infra.service import Service
from infra.validation.schema import from_attributes
from services.campaign.areas import queries, schemas, use_cases
from services.campaign.areas.models import Area
from services.campaign.areas.progress import rounds_of_area


class AreaRoutes(Service):
    @route("POST", "/areas", "campaign:write")
    def create_area(self, body: schemas.AreaRequest) -> Created[schemas.AreaResponse]:
        """Create an area of a unit."""
        with self.transaction_in(body.unit) as (session, tree):
            area, new = use_cases.create_area(session, tree, body)
            return Created(_response(session, area), new)

    @route("GET", "/areas", "campaign:read")
    def list_areas(self, query: schemas.AreasQuery) -> Page[schemas.AreaResponse]:
        """List the areas of a unit and all units below it, oldest first."""
        return self.list_page(queries.list_areas, query)

    @route("GET", "/areas/<uuid:area_id>", "campaign:read")
    def read_area(self, area_id: UUID) -> schemas.AreaDoneResponse:
        """Show an area with its assignment and its rounds."""
        with self.database.read_only() as session:
            area = self.get_reachable(session, Area, area_id)
            rounds = rounds_of_area(session, area_id, area.households)
            return from_attributes(
                schemas.AreaDoneResponse, _response(session, area), rounds=rounds
            )

    @route("PATCH", "/areas/<uuid:area_id>", "campaign:write")
    def change_area(self, area_id: UUID, body: schemas.AreaChange) -> schemas.AreaResponse:
        """Change the name, the polygon, the doors or the campaign of an area."""
        with self.database.transaction() as session:
            # Lock the unit before the area, as the hand-out route does, to avoid a deadlock.
            use_cases.lock_unit(session, self.get_reachable(session, Area, area_id).unit)
            area = self.get_reachable(session, Area, area_id, lock=True)
            use_cases.change_area(session, self.units.tree(session), area, body)
            return _response(session, area)

    @route("POST", "/areas/<uuid:area_id>/rounds", "campaign:write")
    def begin_round(self, area_id: UUID, body: schemas.RoundRequest) -> schemas.AreaResponse:
        """Begin the next round of an unassigned area."""
        with self.database.transaction() as session:
            area = self.get_reachable(session, Area, area_id, lock=True)
            use_cases.begin_round(session, area, body.round)
            return _response(session, area)


def _response(session: Session, area: Area) -> schemas.AreaResponse:
    return queries.with_assignments(session, [area])[0]
