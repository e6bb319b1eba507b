from uuid import UUID

from sqlalchemy.orm import Session

from infra.database.paging import Page
from infra.errors import Forbidden
from infra.http import Created, Raw, exports, route
from infra.organisation.tree import ROOT
from infra.service import Service
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes
from services.campaign.activities import queries, schemas, signup_schemas, use_cases
from services.campaign.activities.attendance import attended_ids, record_attendance
from services.campaign.activities.kinds import add_kind, list_kinds
from services.campaign.activities.models import Activity, ActivityKind, Signup
from services.campaign.activities.signups import (
    cancel_signup,
    count_signups,
    get_signup,
    list_signups,
    sign_up,
)
from services.campaign.members.known_members import units_of_members


class ActivityRoutes(Service):
    @route("POST", "/activities", "campaign:write", response=schemas.ActivityResponse)
    def plan_activity(self, body: schemas.ActivityRequest) -> Created[Activity]:
        """Plan an activity."""
        return self.create(use_cases.plan_activity, body)

    @route("GET", "/activities", "campaign:read")
    def list_activities(self, query: schemas.ActivitiesQuery) -> Page[schemas.ListedActivity]:
        """List the activities of a unit and all units below it, earliest first."""
        with self.read_only_in(query.unit) as (session, tree):
            page = queries.list_activities(session, tree, query)
            counts = count_signups(session, [activity.id for activity in page.items])
        items = [
            from_attributes(
                schemas.ListedActivity,
                activity,
                activity_id=activity.id,
                signed_up_members=counts[activity.id].members,
                signed_up_prospects=counts[activity.id].prospects,
            )
            for activity in page.items
        ]
        return Page(items, page.next)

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

    @route("GET", "/activities.jsonl", "campaign:read")
    def export_activity_lines(self, query: schemas.ActivitiesExportQuery) -> Raw:
        """Export the activities of a unit and all units below it as JSON Lines."""
        read = self.whole_list(queries.export_rows, schemas.ActivitiesQuery, query)
        return exports.as_json_lines(queries.EXPORT_COLUMNS, read)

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
            use_cases.change_activity(session, self.units.tree(session), activity, body)
        return activity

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
        "/activities/<uuid:activity_id>/evaluation",
        "campaign:write",
        response=schemas.ActivityResponse,
    )
    def evaluate_activity(
        self, activity_id: UUID, body: schemas.ActivityEvaluationRequest
    ) -> Activity:
        """Store the unit's evaluation of an activity that was held."""
        with self.database.transaction() as session:
            activity = self._lock_activity(session, activity_id)
            activity.evaluate(body.grade, body.worked, body.improve)
        return activity

    @route("GET", "/activity-kinds", "campaign:read", response=schemas.ActivityKindRequest)
    def list_activity_kinds(self, query: Paging) -> Page[ActivityKind]:
        """List the kinds of activity."""
        with self.database.read_only() as session:
            return list_kinds(session, query)

    @route("POST", "/activity-kinds", "campaign:write", response=schemas.ActivityKindRequest)
    def add_activity_kind(self, body: schemas.ActivityKindRequest) -> Created[ActivityKind]:
        """Add a kind of activity for the whole party."""
        with self.database.transaction() as session:
            self.authorise_unit(session, ROOT)
            return Created(*add_kind(session, body))

    @route(
        "POST",
        "/activities/<uuid:activity_id>/signups",
        "campaign:write",
        response=signup_schemas.SignupResponse,
    )
    def sign_up(self, activity_id: UUID, body: signup_schemas.SignupRequest) -> Created[Signup]:
        """Sign up a member or a prospect. If the activity is full, they join the waiting list.

        If the activity is open to the public, callers from other units can also sign up their own
        members.
        """
        with self.database.transaction() as session:
            activity = queries.get_activity(session, activity_id, lock=True)
            self._authorise_signup(session, activity, body.member_id)
            return Created(*sign_up(session, activity, body))

    @route(
        "GET",
        "/activities/<uuid:activity_id>/signups",
        "campaign:read",
        response=signup_schemas.ListedSignup,
    )
    def list_signups(
        self, activity_id: UUID, query: signup_schemas.SignupsQuery
    ) -> Page[signup_schemas.ListedSignup]:
        """List an activity's sign-ups in sign-up order, with each person's attendance."""
        with self.database.read_only() as session:
            activity = self.get_reachable(session, Activity, activity_id)
            page = list_signups(session, activity, query)
            attended = attended_ids(session, activity)
        items = []
        for signup in page.items:
            has_attended = not attended.isdisjoint((signup.member_id, signup.prospect_id))
            items.append(
                from_attributes(signup_schemas.ListedSignup, signup, attended=has_attended)
            )
        return Page(items, page.next)

    @route(
        "POST",
        "/activities/<uuid:activity_id>/signups/<uuid:signup_id>/cancel",
        "campaign:write",
        response=signup_schemas.SignupResponse,
    )
    def cancel_signup(
        self, activity_id: UUID, signup_id: UUID, body: signup_schemas.SignupCancelRequest
    ) -> Signup:
        """Cancel a sign-up. The seat goes to the first person on the waiting list."""
        with self.database.transaction() as session:
            activity = queries.get_activity(session, activity_id, lock=True)
            signup = get_signup(session, activity, signup_id)
            self._authorise_signup(session, activity, signup.member_id)
            return cancel_signup(session, activity, signup_id)

    def _authorise_signup(
        self, session: Session, activity: Activity, member_id: UUID | None
    ) -> None:
        """Raise Forbidden unless the token covers the activity's unit.

        If the activity is open to the public, a token for the member's unit is also accepted.
        """
        tree = self.unit_tree(session)
        if activity.open and not self.caller.reaches(tree, activity.unit) and member_id is not None:
            unit = units_of_members(session, [member_id]).get(member_id)
            if unit is None or not self.caller.reaches(tree, unit):
                raise Forbidden("The token does not reach the member's unit. Use one that does.")
        else:
            self.caller.must_reach(tree, activity.unit)

    def _lock_activity(self, session: Session, activity_id: UUID) -> Activity:
        activity = queries.get_activity(session, activity_id, lock=True)
        self.authorise_unit(session, activity.unit)
        return activity
