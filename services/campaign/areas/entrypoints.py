"""The routes for door-knocking areas, their assignments and the election districts.

An officer creates an area, and assigns it to a volunteer, who releases it after knocking on its
doors. Once the area is done, the officer can begin its next round.
"""

from typing import Annotated

from sqlalchemy.orm import Session

from infra.database import Created
from infra.database.paging import Page
from infra.database.queries import get_row
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.service import Service, http, timer
from infra.transport.api.arguments import UNLOCKED
from infra.transport.http import MAX_BODY
from infra.validation.query_strings import Paging, UnitQuery
from infra.validation.schema import EmptyRequest, from_attributes
from services.campaign.activities.listed_areas import unlist_areas_unless_planned
from services.campaign.areas import (
    assignments,
    election_districts,
    imports,
    queries,
    schemas,
    use_cases,
)
from services.campaign.areas.doors import list_next_doors
from services.campaign.areas.election_districts import (
    DistrictsRequest,
    DistrictsResponse,
    ElectionResultsRequest,
    describe_districts,
)
from services.campaign.areas.models import Area, AreaAssignment
from services.campaign.areas.progress_reports import rounds_of_area, unit_progress
from services.campaign.conversations.permissions import check_own, phone_session
from services.campaign.door_knocking.area_limits import check_done_has_doors

EXPIRY_BATCH_SIZE = 500
"""How many expired area assignments one transaction ends. Small batches keep row locks short."""


class AreaEntrypoints(Service):
    @http(
        "POST", "/areas", "campaign:write", needs_recent_passkey=False, change_log_retention="short"
    )
    def create_area(
        self, session: Session, tree: Tree, body: schemas.AreaRequest
    ) -> Created[schemas.AreaResponse]:
        """Create an area of a unit."""
        created = use_cases.create_area(session, tree, body)
        return Created(_describe_area(session, created.value), is_new=created.is_new)

    @http(
        "POST",
        "/areas/import",
        "campaign:write",
        max_body=MAX_BODY,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def import_areas(
        self, session: Session, tree: Tree, body: imports.AreaImportRequest
    ) -> imports.AreaImportResponse:
        """Create the areas of an address list or an election district, either all or none."""
        return imports.import_areas(session, tree, body)

    @http(
        "POST",
        "/areas/import/void",
        "campaign:write",
        max_body=MAX_BODY,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def void_area_import(
        self, session: Session, tree: Tree, body: imports.AreaImportVoidRequest
    ) -> EmptyRequest:
        """Undo an import, unless one of its areas has been assigned or is in a planned activity."""
        deleted_ids = imports.void_import(session, tree, body)
        unlist_areas_unless_planned(session, deleted_ids)
        return EmptyRequest()

    @http(
        "POST",
        "/areas/campaigns",
        "campaign:write",
        max_body=MAX_BODY,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def choose_campaign_areas(
        self, session: Session, tree: Tree, body: schemas.CampaignAreasRequest
    ) -> EmptyRequest:
        """Move areas into campaigns and out of them, either all or none."""
        use_cases.choose_campaigns(session, tree, body)
        return EmptyRequest()

    @http("GET", "/areas", "campaign:read")
    def list_areas(
        self, session: Session, tree: Tree, query: schemas.AreasQuery
    ) -> Page[schemas.AreaResponse]:
        """List the areas of a unit and all units below it, oldest first."""
        return queries.list_areas(session, tree, query)

    @http("GET", "/areas/<uuid:area_id>", "campaign:read")
    def get_area(self, session: Session, area: Area) -> schemas.AreaWithRoundsResponse:
        """Show a door-knocking area, who is assigned to it, and each round of knocking there."""
        rounds = rounds_of_area(session, area.id)
        return from_attributes(
            schemas.AreaWithRoundsResponse, _describe_area(session, area), rounds=rounds
        )

    @http(
        "PATCH",
        "/areas/<uuid:area_id>",
        "campaign:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def change_area(
        self,
        session: Session,
        tree: Tree,
        area: Annotated[Area, UNLOCKED],
        body: schemas.AreaChange,
    ) -> schemas.AreaResponse:
        """Change the name, the polygon, the doors or the campaign of an area."""
        # UNLOCKED passes the area without its row lock, so that the unit can be locked first. The
        # route that hands out areas uses the same order, which prevents deadlocks.
        use_cases.lock_unit(session, area.unit)
        area = get_row(session, Area, area.id, lock=True)
        use_cases.change_area(session, tree, area, body)
        return _describe_area(session, area)

    @http(
        "DELETE",
        "/areas/<uuid:area_id>",
        "campaign:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def delete_area(self, session: Session, area: Area) -> schemas.AreaResponse:
        """Delete an area that was never assigned and is in no planned activity, and return it."""
        response = _describe_area(session, area)
        unlist_areas_unless_planned(session, [area.id])
        use_cases.delete_areas(session, [area.id])
        return response

    @http(
        "POST",
        "/areas/<uuid:area_id>/reopen",
        "campaign:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def reopen_area(self, session: Session, area: Area, body: EmptyRequest) -> schemas.AreaResponse:
        """Make an area that a volunteer marked as done available again in the same round."""
        use_cases.reopen_area(session, area)
        return _describe_area(session, area)

    @http("GET", "/areas/<uuid:area_id>/assignments", "campaign:read")
    def list_area_assignments(
        self, session: Session, area: Area, query: Paging
    ) -> Page[schemas.AreaAssignmentResponse]:
        """List an area's assignments, latest first."""
        return queries.list_assignments(session, area.id, query)

    @http(
        "POST",
        "/areas/<uuid:area_id>/rounds",
        "campaign:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def begin_area_round(
        self, session: Session, area: Area, body: schemas.RoundRequest
    ) -> schemas.AreaResponse:
        """Begin the next door-knocking round in an area. The area must be unassigned."""
        use_cases.begin_round(session, area, body.round)
        return _describe_area(session, area)

    @http(
        "POST",
        "/areas/<uuid:area_id>/assignments",
        "campaign:write",
        response=schemas.AreaAssignmentResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def assign_area(
        self, session: Session, tree: Tree, area: Area, body: schemas.AreaAssignmentRequest
    ) -> Created[AreaAssignment]:
        """Assign a free area to a volunteer."""
        return assignments.assign_area(session, tree, area, body)

    @http(
        "POST",
        "/areas/<uuid:area_id>/release",
        "campaign:report",
        response=schemas.AreaAssignmentResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def release_area(
        self, session: Session, area: Area, body: schemas.ReleaseRequest
    ) -> AreaAssignment:
        """Release an area before its assignment ends.

        A phone's `done` becomes `unfinished` if a listed door, or one to come back to, is left.
        """
        is_from_phone = phone_session(self.caller) is not None
        released = assignments.release_area(session, area, body, is_from_phone=is_from_phone)
        assignment = released.value
        # These checks need the assignment that `release_area` found. If one raises, the transaction
        # rolls back, which undoes the release. A volunteer may release only their own area.
        check_own(self.caller, assignment.assignee)
        if released.has_changed:
            check_done_has_doors(session, self.caller, assignment)
        return assignment

    @http("GET", "/areas/<uuid:area_id>/next", "campaign:read")
    def get_next_doors(
        self, session: Session, area: Area, query: schemas.DoorsQuery
    ) -> schemas.DoorsResponse:
        """List the next doors to visit in an area.

        Doors not yet visited in this round come first, followed by those marked `return_later`.
        """
        # The one extra door shows whether the limit cut the list short.
        next_doors = list_next_doors(session, area, query.limit + 1)
        doors = [
            from_attributes(schemas.DoorResponse, door, door=door.reference)
            for door in next_doors[: query.limit]
        ]
        return schemas.DoorsResponse(
            area_id=area.id, round=area.round, doors=doors, truncated=len(next_doors) > query.limit
        )

    @http("GET", "/areas/progress", "campaign:read")
    def get_unit_progress(
        self, session: Session, tree: Tree, query: UnitQuery
    ) -> schemas.UnitProgressResponse:
        """Show the combined progress of all areas in a unit and the units below it, by round."""
        return unit_progress(session, tree, query.unit)

    @http("GET", "/election-districts", "campaign:read")
    def get_election_districts(self, session: Session, query: UnitQuery) -> DistrictsResponse:
        """Show a unit's own election districts, with their turnout and the party's vote share."""
        return describe_districts(session, query.unit)

    # This route and the next receive whole files, so they allow the largest body, MAX_BODY.
    @http(
        "PUT",
        "/election-districts",
        "campaign:write",
        max_body=MAX_BODY,
        max_values=election_districts.MAX_BORDER_VALUES,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def replace_election_districts(self, tree: Tree, body: DistrictsRequest) -> DistrictsResponse:
        """Replace a unit's election districts, without changing its door-knocking areas.

        Borders are converted to longitude and latitude, and simplified. The stored election results
        are deleted unless the new districts have the same codes and names as the old districts.
        """
        # Simplifying borders is slow, so it precedes the transaction.
        districts = election_districts.read_districts(body)
        with self.database.transaction() as session:
            election_districts.replace_districts(session, tree, body.unit, districts)
            return describe_districts(session, body.unit)

    @http(
        "PUT",
        "/election-results",
        "campaign:write",
        max_body=MAX_BODY,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def replace_election_results(
        self, session: Session, body: ElectionResultsRequest
    ) -> DistrictsResponse:
        """Replace a unit's election results. Each of its election districts needs one result."""
        election_districts.replace_results(session, body)
        return describe_districts(session, body.unit)

    @timer(interval=60, eager=True)
    def expire_assignments(self) -> bool:
        with self.database.transaction() as session:
            expired_count = assignments.expire_assignments(session, clock.now(), EXPIRY_BATCH_SIZE)
        # After a full batch there may be more, so the job runs again at once.
        return expired_count == EXPIRY_BATCH_SIZE


def _describe_area(session: Session, area: Area) -> schemas.AreaResponse:
    return queries.describe_areas(session, [area])[0]
