from uuid import UUID

from infra.http import Created, route
from infra.service import Service
from infra.validation.schema import UNSET
from services.campaign.activities.models import Activity
from services.campaign.activities.schemas import (
    ActivityCancelRequest,
    ActivityChange,
    ActivityResponse,
)
from services.campaign.series import use_cases
from services.campaign.series.schemas import SeriesRequest
from services.campaign.templates.queries import check_template
from services.campaign.wheel.queries import check_entry


class SeriesRoutes(Service):
    @route("POST", "/activities/series", "campaign:write", response=ActivityResponse)
    def plan_series(self, body: SeriesRequest) -> Created[Activity]:
        """Plan a series of activities, and return its first date.

        `GET /activities?series_id=` lists all dates.
        """
        with self.transaction_in(body.unit) as (session, tree):
            activity, is_new = use_cases.plan_series(session, tree, body)
            if is_new:
                check_entry(session, tree, body.entry_id, body.unit)
                check_template(session, tree, body.template_id, body.unit)
            return Created(activity, is_new)

    @route(
        "PATCH",
        "/activities/<uuid:activity_id>/series",
        "campaign:write",
        response=ActivityResponse,
    )
    def change_series(self, activity_id: UUID, body: ActivityChange) -> Activity:
        """Change a planned activity and the later dates of its series.

        A later date keeps a value in which it differs from most dates. So a date that was moved
        stays where it is, but gets a new title. A monthly series follows the new week of the month.
        """
        with self.database.transaction() as session:
            activity = self.get_reachable(session, Activity, activity_id)
            tree = self.units.tree(session)
            use_cases.change_series(session, tree, activity, body)
            if body.entry_id is not UNSET:
                check_entry(session, tree, body.entry_id, activity.unit)
        return activity

    @route(
        "POST",
        "/activities/<uuid:activity_id>/series/cancel",
        "campaign:write",
        response=ActivityResponse,
    )
    def cancel_series(self, activity_id: UUID, body: ActivityCancelRequest) -> Activity:
        """Cancel an activity and the later dates of its series."""
        with self.database.transaction() as session:
            activity = self.get_reachable(session, Activity, activity_id)
            use_cases.cancel_series(session, activity, body.reason)
        return activity
