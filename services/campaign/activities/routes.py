from uuid import UUID

from sqlalchemy.orm import Session

from infra.database.paging import Page
from infra.http import Created, Raw, exports, route
from infra.organisation.tree import ROOT, Tree
from infra.service import Service
from infra.validation.query_strings import Paging
from infra.validation.schema import UNSET, from_attributes
from services.campaign.activities import queries, schemas, use_cases
from services.campaign.activities.attendance import (
    Attendees,
    get_attendees,
    record_attendance,
    void_attendance,
)
from services.campaign.activities.kinds import ActivityKindRequest, add_kind, list_kinds
from services.campaign.activities.models import Activity, ActivityKind
from services.campaign.activities.signups import (
    SignupCounts,
    count_signups,
    count_waiting,
)
from services.campaign.activities.stages import StageCounts, count_stages
from services.campaign.templates.queries import check_template
from services.campaign.wheel.queries import check_entry


class ActivityRoutes(Service):
    @route("POST", "/activities", "campaign:write", response=schemas.ActivityResponse)
    def plan_activity(self, body: schemas.ActivityRequest) -> Created[Activity]:
        """Plan an activity."""
        with self.transaction_in(body.unit) as (session, tree):
            activity, is_new = use_cases.plan_activity(session, tree, body)
            if is_new:
                check_entry(session, tree, body.entry_id, body.unit)
                check_template(session, tree, body.template_id, body.unit)
            return Created(activity, is_new)

    @route("GET", "/activities", "campaign:read")
    def list_activities(self, query: schemas.ActivitiesQuery) -> Page[schemas.ListedActivity]:
        """List the activities of a unit and all units below it, earliest first.

        `own` leaves out the units below. A planned activity is in the `stage` `upcoming` until it
        ends, and then `unreported`. The stages after `upcoming` are listed latest first.
        """
        with self.read_only_in(query.unit) as (session, tree):
            page = queries.list_activities(session, tree, query)
            counts = count_signups(session, [activity.id for activity in page.items])
        items = [_listed(tree, activity, counts[activity.id]) for activity in page.items]
        return Page(items, page.next)

    @route("GET", "/activities/counts", "campaign:read")
    def list_activity_counts(self, query: schemas.OrganiserQuery) -> Page[StageCounts]:
        """Count the activities of a unit and all units below it, by year and stage."""
        with self.read_only_in(query.unit) as (session, tree):
            return Page(count_stages(session, tree, query), None)

    @route("GET", "/activities/open", None)
    def list_open_activities(
        self, query: schemas.OpenActivitiesQuery
    ) -> Page[schemas.OpenActivity]:
        """List upcoming public activities in a unit, its sub-units, ancestors and siblings."""
        with self.database.read_only() as session:
            tree = self.unit_tree(session)
            tree.check_known(query.unit)
            page = queries.list_open_activities(session, tree, query)
        items = []
        for activity in page.items:
            organiser = None
            if not tree.within(activity.unit, query.unit):
                organiser = from_attributes(schemas.Organiser, tree.check_known(activity.unit))
            items.append(from_attributes(schemas.OpenActivity, activity, organiser=organiser))
        return Page(items, page.next)

    @route("GET", "/activities.csv", "campaign:read")
    def export_activities(self, query: schemas.ActivitiesExportQuery) -> Raw:
        """Export the activities of a unit and all units below it as CSV."""
        read = self.whole_list(queries.export_rows, schemas.ActivitiesQuery, query)
        return exports.as_csv(queries.EXPORT_COLUMNS, read)

    @route("GET", "/activities.xlsx", "campaign:read")
    def export_activity_workbook(self, query: schemas.ActivitiesExportQuery) -> Raw:
        """Export the activities of a unit and all units below it as an Excel file."""
        read = self.whole_list(queries.export_rows, schemas.ActivitiesQuery, query)
        return exports.as_workbook(queries.EXPORT_COLUMNS, read)

    @route(
        "GET", "/activities/<uuid:activity_id>", "campaign:read", response=schemas.ActivityResponse
    )
    def get_activity(self, activity_id: UUID) -> Activity:
        """Show an activity.

        An activity that is open to the public is visible to all units until it has been held.
        """
        with self.database.read_only() as session:
            activity = queries.get_activity(session, activity_id)
            if not activity.open or activity.status == "held":
                self.authorise_unit(session, activity.unit)
            return activity

    @route("GET", "/activities/<uuid:activity_id>/summary", "campaign:read")
    def get_activity_summary(self, activity_id: UUID) -> schemas.ActivitySummary:
        """Show an activity to its organisers, with the numbers of sign-ups."""
        with self.database.read_only() as session:
            activity = self.get_reachable(session, Activity, activity_id)
            tree = self.unit_tree(session)
            return from_attributes(
                schemas.ActivitySummary,
                _listed(tree, activity, count_signups(session, [activity_id])[activity_id]),
                unit_kind=tree.check_known(activity.unit).kind,
                waiting=count_waiting(session, activity),
            )

    @route(
        "PATCH",
        "/activities/<uuid:activity_id>",
        "campaign:write",
        response=schemas.ActivityResponse,
    )
    def change_activity(self, activity_id: UUID, body: schemas.ActivityChange) -> Activity:
        """Change a planned activity."""
        with self.database.transaction() as session:
            activity = self._lock_activity(session, activity_id)
            tree = self.units.tree(session)
            use_cases.change_activity(session, tree, activity, body)
            if body.entry_id is not UNSET:
                check_entry(session, tree, body.entry_id, activity.unit)
        return activity

    @route("GET", "/activities/<uuid:activity_id>/attendance", "campaign:read")
    def get_attendance(self, activity_id: UUID) -> Attendees:
        """Show which members and prospects attended an activity."""
        with self.database.read_only() as session:
            return get_attendees(session, self.get_reachable(session, Activity, activity_id))

    @route(
        "POST",
        "/activities/<uuid:activity_id>/attendance",
        "campaign:write",
        response=schemas.ActivityResponse,
    )
    def record_attendance(self, activity_id: UUID, body: schemas.AttendanceRequest) -> Activity:
        """Record the attendance of an activity, which marks it as held."""
        with self.database.transaction() as session:
            activity = self._lock_activity(session, activity_id)
            record_attendance(session, activity, body)
        return activity

    @route(
        "POST",
        "/activities/<uuid:activity_id>/cancel",
        "campaign:write",
        response=schemas.ActivityResponse,
    )
    def cancel_activity(self, activity_id: UUID, body: schemas.ActivityCancelRequest) -> Activity:
        """Cancel an activity."""
        with self.database.transaction() as session:
            activity = self._lock_activity(session, activity_id)
            use_cases.cancel_activity(session, activity, body.reason)
        return activity

    @route(
        "POST",
        "/activities/<uuid:activity_id>/attendance/void",
        "campaign:write",
        response=schemas.ActivityResponse,
    )
    def void_attendance(self, activity_id: UUID, body: schemas.ActivityUndoRequest) -> Activity:
        """Delete an activity's attendance and evaluation. It no longer counts as held."""
        with self.database.transaction() as session:
            activity = self._lock_activity(session, activity_id)
            void_attendance(session, activity)
        return activity

    @route(
        "POST",
        "/activities/<uuid:activity_id>/restore",
        "campaign:write",
        response=schemas.ActivityResponse,
    )
    def restore_activity(self, activity_id: UUID, body: schemas.ActivityUndoRequest) -> Activity:
        """Undo the cancellation of an activity. Its sign-ups are kept."""
        with self.database.transaction() as session:
            activity = self._lock_activity(session, activity_id)
            use_cases.restore_activity(session, activity)
        return activity

    @route(
        "POST",
        "/activities/<uuid:activity_id>/evaluation",
        "campaign:write",
        response=schemas.ActivityResponse,
    )
    def evaluate_activity(
        self, activity_id: UUID, body: schemas.ActivityEvaluationRequest
    ) -> Activity:
        """Store or replace the unit's evaluation of an activity that was held."""
        with self.database.transaction() as session:
            activity = self._lock_activity(session, activity_id)
            activity.evaluate(body.grade, body.worked, body.improve)
        return activity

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

    def _lock_activity(self, session: Session, activity_id: UUID) -> Activity:
        activity = queries.get_activity(session, activity_id, lock=True)
        self.authorise_unit(session, activity.unit)
        return activity


def _listed(tree: Tree, activity: Activity, counts: SignupCounts) -> schemas.ListedActivity:
    return from_attributes(
        schemas.ListedActivity,
        activity,
        activity_id=activity.id,
        unit_name=tree.check_known(activity.unit).name,
        signed_up_members=counts.members,
        signed_up_prospects=counts.prospects,
    )
