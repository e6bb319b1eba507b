from infra.database.paging import Page
from infra.errors import invalid
from infra.http import Created, route
from infra.service import Service
from services.campaign.activities.models import Activity
from services.campaign.areas.models import AreaAssignment
from services.campaign.areas.schemas import AreaAssignmentResponse
from services.campaign.hand_outs import schemas
from services.campaign.hand_outs.held_areas import list_held_areas
from services.campaign.hand_outs.next_free_area import (
    hand_out_area_of_activity,
    hand_out_area_of_unit,
)
from services.campaign.hand_outs.take_back import take_back_areas
from services.campaign.members.former_members import lock_merges
from services.campaign.volunteers.area_limits import check_hand_out
from services.campaign.volunteers.permissions import check_reference


class HandOutRoutes(Service):
    @route("GET", "/areas/held", "campaign:report")
    def list_held_areas(self, query: schemas.HeldAreasQuery) -> Page[schemas.HeldAreaResponse]:
        """List a volunteer's current areas, with the data that the phone app needs."""
        check_reference(self.caller, "assignee", query.assignee)
        assignee = query.assignee or self.caller.subject
        with self.read_only_in(self.caller.unit) as (session, tree):
            return Page(list_held_areas(session, tree, self.caller.unit, assignee), None)

    @route("POST", "/areas/hand-out", "campaign:report", response=AreaAssignmentResponse)
    def hand_out_area(self, body: schemas.HandOutRequest) -> Created[AreaAssignment]:
        """Assign the next free area of a unit or of a door-knocking activity."""
        check_reference(self.caller, "assignee", body.assignee)
        with self.database.transaction() as session:
            check_hand_out(session, self.caller, body)
            lock_merges(session)
            if body.unit is not None:
                tree = self.authorise_unit(session, body.unit)
                return Created(*hand_out_area_of_unit(session, tree, body.unit, body))
            activity = session.get(Activity, body.activity_id)
            if activity is None:
                raise invalid("activity_id", "There is no such activity.")
            tree = self.authorise_unit(session, activity.unit)
            return Created(*hand_out_area_of_activity(session, tree, activity, body))

    @route("POST", "/areas/take-back", "campaign:write")
    def take_back_areas(self, body: schemas.TakeBackRequest) -> schemas.TakeBackResponse:
        """Release all areas assigned to one volunteer."""
        with self.transaction_in(body.unit) as (session, tree):
            return take_back_areas(session, tree, body)
