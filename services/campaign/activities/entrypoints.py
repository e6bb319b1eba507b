"""The routes for planning activities and series of them, and for recording who attended.

An `activity` parameter is loaded from the id in the path, and its type says who may use it:

- `OrganisedActivity` is for the activity's organisers.
- `Annotated[Activity, check_visible]` also admits other units, if the activity is public.
- `UNLOCKED` loads the row without a lock, because the use case locks the whole series instead.
"""

from dataclasses import replace
from functools import partial
from typing import Annotated
from uuid import UUID

from sqlalchemy.orm import Session

from infra.config import Config
from infra.contracts.public_pages import (
    LIST_PUBLIC_ACTIVITIES,
    PublicActivities,
    PublicActivitiesRequest,
)
from infra.database import Created, Database
from infra.database.paging import Page
from infra.domain.organisation.roles import boards_of_caller
from infra.domain.takedowns import CHAIR_SCOPE
from infra.programme.current import PROGRAMME
from infra.programme.faults import ProgrammeError
from infra.programme.tree import ROOT, Tree
from infra.service import Service, http, internal_rpc, timer
from infra.transport.api.arguments import UNLOCKED
from infra.transport.http import RawResponse, exports
from infra.validation.query_strings import Paging
from infra.validation.schema import UNSET, from_attributes
from services.campaign.activities import (
    attendance,
    kinds,
    queries,
    regulars,
    schemas,
    series,
    use_cases,
)
from services.campaign.activities.announcements import grouped_announcements
from services.campaign.activities.edits.models import delete_expired_edits
from services.campaign.activities.edits.schemas import (
    EditResult,
    SeriesCancelRequest,
    SeriesChange,
    UndoRequest,
    UndoResult,
)
from services.campaign.activities.edits.undo import undo_edit
from services.campaign.activities.edits.use_cases import make_edit
from services.campaign.activities.kinds import ActivityKindRequest
from services.campaign.activities.models import Activity, ActivityKind
from services.campaign.activities.permissions import (
    OrganisedActivity,
    check_may_plan,
    check_visible,
)
from services.campaign.activities.public_pages import list_public_activities
from services.campaign.activities.queries import StageCounts, count_stages
from services.campaign.activities.schemas import (
    ActivityCancelRequest,
    ActivityChange,
    ActivityResponse,
)
from services.campaign.activities.series import SeriesRequest
from services.campaign.activities.signups.use_cases import (
    SignupCounts,
    count_signups,
    count_waiting,
)
from services.campaign.annual_plans.queries import check_entry
from services.campaign.annual_plans.templates.use_cases import check_template


class ActivityEntrypoints(Service):
    @classmethod
    def prepare(cls, settings: Config, database: Database) -> None:
        with database.read_only() as session:
            if faults := kinds.find_faults(session, PROGRAMME):
                raise ProgrammeError(PROGRAMME.folder, faults)

    @http(
        "POST",
        "/activities",
        "campaign:activities",
        response=ActivityResponse,
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def plan_activity(
        self, session: Session, tree: Tree, body: schemas.ActivityRequest
    ) -> Created[Activity]:
        """Plan an activity."""
        check_may_plan(self.caller, body)
        created = use_cases.plan_activity(session, tree, body)
        if created.is_new:
            # These checks are here because the use case may not import annual plans. If one of
            # them raises, the transaction rolls back, and the activity is not stored.
            check_entry(session, tree, body.entry_id, body.unit)
            check_template(session, tree, body.template_id, body.unit)
        return created

    @http("GET", "/activities", "campaign:calendar", in_stable_api=True)
    def list_activities(
        self, session: Session, tree: Tree, query: schemas.ActivitiesQuery
    ) -> Page[schemas.ListedActivity]:
        """List the activities of a unit and all units below it, earliest first.

        Set `own` to leave out the units below. If the `stage` filter is `unreported`, `held` or
        `cancelled`, the latest activity comes first instead. An activity whose `cancel_reason` is
        `mistake` is in no stage, and in no export.
        """
        page = queries.list_activities(session, tree, query, boards_of_caller(self.caller))
        counts = count_signups(session, [activity.id for activity in page.items])
        items = [_listed(tree, activity, counts[activity.id]) for activity in page.items]
        return Page(items, page.next)

    @http("GET", "/activities/counts", "campaign:calendar")
    def list_activity_counts(
        self, session: Session, tree: Tree, query: schemas.OrganiserQuery
    ) -> Page[StageCounts]:
        """Count the activities in a unit and below it, by year and by stage, such as `held`."""
        return Page(count_stages(session, tree, query, boards_of_caller(self.caller)), None)

    @http("GET", "/activities/open", None)
    def list_open_activities(
        self, session: Session, tree: Tree, query: schemas.OpenActivitiesQuery
    ) -> Page[schemas.OpenActivity]:
        """List upcoming public activities of a unit, its ancestors, descendants and siblings."""
        tree.check_known(query.unit)
        page = queries.list_open_activities(session, tree, query)
        return Page(queries.describe_open(session, tree, page.items, query.unit), page.next)

    @http("GET", "/activities/open/<uuid:activity_id>", None)
    def get_open_activity(
        self, session: Session, tree: Tree, activity_id: UUID
    ) -> schemas.OpenActivity:
        """Show a public activity, also if it is over or cancelled."""
        activity = queries.get_public_activity(session, activity_id)
        return queries.describe_open(session, tree, [activity])[0]

    @internal_rpc(LIST_PUBLIC_ACTIVITIES, "pages:read")
    def internal_list_public_activities(self, body: PublicActivitiesRequest) -> PublicActivities:
        """List the open activities for a public page."""
        with self.database.read_only() as session:
            tree = self.authorise_unit(session, ROOT)
            return PublicActivities(items=list_public_activities(session, tree, body))

    @http("GET", "/activities.csv", "campaign:calendar", in_stable_api=True)
    def export_activities(self, query: schemas.ActivitiesExportQuery) -> RawResponse:
        """Export the activities of a unit and all units below it as CSV."""
        rows = partial(queries.export_rows, boards=boards_of_caller(self.caller))
        read = self.export_reader(rows, schemas.ActivitiesQuery, query)
        return exports.as_csv(queries.EXPORT_COLUMNS, read)

    @http("GET", "/activities.xlsx", "campaign:calendar", in_stable_api=True)
    def export_activity_workbook(self, query: schemas.ActivitiesExportQuery) -> RawResponse:
        """Export the activities of a unit and all units below it as an Excel file."""
        rows = partial(queries.export_rows, boards=boards_of_caller(self.caller))
        read = self.export_reader(rows, schemas.ActivitiesQuery, query)
        return exports.as_workbook(queries.EXPORT_COLUMNS, read)

    @http("GET", "/activities/<uuid:activity_id>", "campaign:calendar", in_stable_api=True)
    def get_activity(
        self, tree: Tree, activity: Annotated[Activity, check_visible]
    ) -> ActivityResponse:
        """Show an activity.

        An activity that is open to the public is visible to all units until it has been held.
        """
        response = from_attributes(
            ActivityResponse,
            activity,
            activity_id=activity.id,
            areas=list(map(UUID, activity.areas)),
        )
        if self.caller.can_access(tree, activity.unit):
            return response
        # The revision would let the caller verify a guess at the hidden values.
        return replace(response, link=None, leader_id=None, leader_answer=None, revision=None)

    @http("GET", "/activities/<uuid:activity_id>/summary", "campaign:calendar")
    def get_activity_summary(
        self, session: Session, tree: Tree, activity: OrganisedActivity
    ) -> schemas.ActivitySummary:
        """Show an activity to its organisers, with the numbers of sign-ups."""
        counts = count_signups(session, [activity.id])
        return from_attributes(
            schemas.ActivitySummary,
            _listed(tree, activity, counts[activity.id]),
            unit_kind=tree.check_known(activity.unit).kind,
            waiting=count_waiting(session, activity),
        )

    @http(
        "PATCH",
        "/activities/<uuid:activity_id>",
        "campaign:activities",
        response=ActivityResponse,
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def change_activity(
        self, session: Session, tree: Tree, activity: OrganisedActivity, body: ActivityChange
    ) -> Activity:
        """Change a planned activity."""
        with activity.guard_revision(body.revision):
            use_cases.change_activity(session, tree, activity, body)
        if body.entry_id is not UNSET:
            check_entry(session, tree, body.entry_id, activity.unit)
        return activity

    @http(
        "POST",
        "/activities/<uuid:activity_id>/cancel",
        "campaign:activities",
        response=ActivityResponse,
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def cancel_activity(
        self, session: Session, activity: OrganisedActivity, body: ActivityCancelRequest
    ) -> Activity:
        """Cancel an activity."""
        with activity.guard_revision(body.revision):
            use_cases.cancel_activity(session, activity, body.reason)
        return activity

    @http(
        "POST",
        "/activities/<uuid:activity_id>/restore",
        "campaign:activities",
        response=ActivityResponse,
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def restore_activity(
        self, session: Session, activity: OrganisedActivity, body: schemas.ActivityRestoreRequest
    ) -> Activity:
        """Undo the cancellation of an activity. Its sign-ups are kept."""
        with activity.guard_revision(body.revision):
            use_cases.restore_activity(session, activity, body.link)
        return activity

    @http(
        "GET", "/activities/<uuid:activity_id>/attendance", "campaign:calendar", in_stable_api=True
    )
    def get_attendance(self, session: Session, activity: OrganisedActivity) -> attendance.Attendees:
        """Show which members and prospects attended an activity."""
        return attendance.get_attendees(session, activity)

    @http("GET", "/activities/<uuid:activity_id>/regulars", "campaign:activities")
    def list_regulars(self, session: Session, activity: OrganisedActivity) -> regulars.Regulars:
        """List the members who most often attend the activities of this activity's unit."""
        return regulars.list_regulars(session, activity)

    @http(
        "POST",
        "/activities/<uuid:activity_id>/attendance",
        "campaign:activities",
        response=ActivityResponse,
        in_stable_api=True,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def record_attendance(
        self, session: Session, activity: OrganisedActivity, body: schemas.AttendanceRequest
    ) -> Activity:
        """Record the attendance of an activity, which marks it as held."""
        attendance.record_attendance(session, activity, body)
        return activity

    @http(
        "POST",
        "/activities/<uuid:activity_id>/attendance/void",
        "campaign:activities",
        response=ActivityResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def void_attendance(
        self, session: Session, activity: OrganisedActivity, body: schemas.AttendanceVoidRequest
    ) -> Activity:
        """Delete an activity's attendance and evaluation. It no longer counts as held."""
        activity.check_attendance_seen(body.version)
        attendance.void_attendance(session, activity)
        return activity

    @http(
        "POST",
        "/activities/<uuid:activity_id>/evaluation",
        "campaign:activities",
        response=ActivityResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def evaluate_activity(
        self, session: Session, activity: OrganisedActivity, body: schemas.ActivityEvaluationRequest
    ) -> Activity:
        """Store or change the unit's evaluation of an activity that was held."""
        activity.evaluate(body.grade, body.worked, body.improve)
        return activity

    @http(
        "GET",
        "/activity-kinds",
        "campaign:calendar",
        response=ActivityKindRequest,
        in_stable_api=True,
    )
    def list_activity_kinds(self, session: Session, query: Paging) -> Page[ActivityKind]:
        """List the kinds of activity."""
        return kinds.list_kinds(session, query)

    @http("POST", "/activity-kinds", "campaign:activities", response=ActivityKindRequest)
    def add_activity_kind(
        self, session: Session, body: ActivityKindRequest
    ) -> Created[ActivityKind]:
        """Add a kind of activity for the whole party."""
        self.authorise_unit(session, ROOT)
        return kinds.add_kind(session, body)

    @http(
        "POST",
        "/activities/series",
        "campaign:activities",
        response=ActivityResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def plan_series(self, session: Session, tree: Tree, body: SeriesRequest) -> Created[Activity]:
        """Plan a series of repeating activities, and return the first activity.

        `GET /activities?series_id=` lists all activities in the series.
        """
        check_may_plan(self.caller, body)
        with grouped_announcements(session):  # One mail for the series, and not for each date.
            created = series.plan_series(session, tree, body)
        if created.is_new:
            check_entry(session, tree, body.entry_id, body.unit)
            check_template(session, tree, body.template_id, body.unit)
        return created

    @http("GET", "/activities/series/days", "campaign:activities")
    def get_series_days(self, query: series.SeriesDaysQuery) -> series.SeriesDays:
        """List the days that a series would get, without planning it."""
        return series.list_days(query)

    @http(
        "PATCH",
        "/activities/<uuid:activity_id>/series",
        "campaign:activities",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def change_series(
        self,
        session: Session,
        tree: Tree,
        activity: Annotated[OrganisedActivity, UNLOCKED],
        body: SeriesChange,
    ) -> EditResult:
        """Change a planned activity and its later dates, in a way that can be undone.

        A later activity that was edited individually keeps the edited values. For example, an
        activity that was moved is not moved again, but does get a new title. If a monthly series
        moves to another week of the month, the later activities move to that week too.
        """
        result = make_edit(session, tree, activity, body)
        if body.entry_id is not UNSET:
            check_entry(session, tree, body.entry_id, activity.unit)
        return result

    @http(
        "POST",
        "/activities/<uuid:activity_id>/series/cancel",
        "campaign:activities",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def cancel_series(
        self,
        session: Session,
        tree: Tree,
        activity: Annotated[OrganisedActivity, UNLOCKED],
        body: SeriesCancelRequest,
    ) -> EditResult:
        """Cancel an activity and the later activities in its series, so that it can be undone."""
        return make_edit(session, tree, activity, body)

    @http(
        "POST",
        "/activities/<uuid:activity_id>/series/revert",
        "campaign:activities",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def revert_series(
        self,
        session: Session,
        tree: Tree,
        activity: Annotated[OrganisedActivity, UNLOCKED],
        body: UndoRequest,
    ) -> UndoResult:
        """Undo a change or cancellation from the last 24 hours. Later work stands."""
        return undo_edit(session, tree, activity, body.edit_id)

    @timer(interval=3600, eager=True)
    def delete_expired_edits(self) -> bool:
        with self.database.transaction() as session:
            delete_expired_edits(session)
        return False

    @http(
        "POST", "/activities/<uuid:activity_id>/take-down", CHAIR_SCOPE, response=ActivityResponse
    )
    def take_down_activity(
        self, session: Session, tree: Tree, activity: Annotated[OrganisedActivity, UNLOCKED]
    ) -> Activity:
        """Remove the texts and picture of an activity and its series, and cancel coming dates."""
        series.take_down_series(session, activity, tree.subtree(self.caller.unit))
        return activity


def _listed(tree: Tree, activity: Activity, counts: SignupCounts) -> schemas.ListedActivity:
    return from_attributes(
        schemas.ListedActivity,
        activity,
        activity_id=activity.id,
        unit_name=tree.check_known(activity.unit).name,
        signed_up_members=counts.members,
        signed_up_prospects=counts.prospects,
        areas=list(map(UUID, activity.areas)),
    )
