from uuid import UUID

from sqlalchemy.orm import Session

from infra.http import MAX_BODY, route
from infra.service import Service
from infra.validation.query_strings import UnitQuery
from infra.validation.schema import from_attributes
from services.campaign.areas.progress import area_progress, unit_progress
from services.campaign.households import schemas
from services.campaign.households.use_cases import (
    AreaSummary,
    add_households,
    get_area_summary,
    list_next_doors,
)


class HouseholdRoutes(Service):
    @route("POST", "/areas/<uuid:area_id>/households", "campaign:write", max_body=MAX_BODY)
    def list_households(
        self, area_id: UUID, body: schemas.HouseholdsRequest
    ) -> schemas.HouseholdsResponse:
        """Append households to an area's list, in walking order."""
        with self.database.transaction() as session:
            area = self._get_area_summary(session, area_id, lock=True)
            listed = add_households(session, area, body.references)
        return schemas.HouseholdsResponse(
            area_id=area.id, listed=listed, households=area.households
        )

    @route("GET", "/areas/<uuid:area_id>/next", "campaign:read")
    def show_next_doors(self, area_id: UUID, query: schemas.DoorsQuery) -> schemas.DoorsResponse:
        """List the next households to visit in an area.

        Households not yet visited in this round come first, followed by those marked
        `return_later`.
        """
        with self.database.read_only() as session:
            area = self._get_area_summary(session, area_id)
            households = list_next_doors(session, area, query.limit + 1)
        doors = [
            from_attributes(schemas.DoorResponse, each, household=each.reference)
            for each in households[: query.limit]
        ]
        return schemas.DoorsResponse(
            area_id=area.id, round=area.round, doors=doors, truncated=len(households) > query.limit
        )

    @route("GET", "/areas/<uuid:area_id>/progress", "campaign:read")
    def show_progress(self, area_id: UUID) -> schemas.AreaProgressResponse:
        """Show the progress of an area by round."""
        with self.database.read_only() as session:
            return area_progress(session, self._get_area_summary(session, area_id))

    @route("GET", "/areas/progress", "campaign:read")
    def sum_up_progress(self, query: UnitQuery) -> schemas.UnitProgressResponse:
        """Show the combined progress of all areas in a unit and the units below it, by round."""
        with self.read_only_in(query.unit) as (session, tree):
            return unit_progress(session, tree, query.unit)

    def _get_area_summary(
        self, session: Session, area_id: UUID, *, lock: bool = False
    ) -> AreaSummary:
        area = get_area_summary(session, area_id, lock=lock)
        self.authorise_unit(session, area.unit)
        return area
