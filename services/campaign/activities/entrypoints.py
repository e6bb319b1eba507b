from dataclasses import replace
from functools import partial
from typing import Annotated
from uuid import UUID

from sqlalchemy.orm import Session

from infra.contracts.occasions import (
    GET_OCCASION,
    GET_WELCOME_OCCASION,
    LIST_OCCASIONS,
    LIST_PARTICIPANTS,
    DayRequest,
    OccasionDetails,
    OccasionIds,
    OccasionRequest,
    Participants,
    WelcomeOccasion,
    WelcomeRequest,
)
from infra.contracts.public_pages import (
    LIST_PUBLIC_ACTIVITIES,
    PublicActivities,
    PublicActivitiesRequest,
)
from infra.contracts.weeks import GET_CAMPAIGN_WEEK, Calendars, WeekRequest
from infra.core.errors import Forbidden, retry_if_stale, unknown_member
from infra.database import Database
from infra.database.paging import Page
from infra.database.queries import get_row
from infra.domain.organisation.roles import boards_of_caller
from infra.domain.takedowns import CHAIR_SCOPE
from infra.events.event import Event
from infra.programme.current import PROGRAMME
from infra.programme.faults import ProgrammeError
from infra.programme.tree import ROOT, Tree
from infra.security.encryption import Cipher
from infra.service import Service, event_handler, http, internal_rpc
from infra.transport.api.arguments import UNLOCKED
from infra.transport.http import Created, RawResponse, exports
from infra.validation.query_strings import Paging
from infra.validation.schema import UNSET, from_attributes
from services.campaign.activities import (
    guest_links,
    mail_lookups,
    own_activities,
    queries,
    schemas,
    series,
    use_cases,
)
from services.campaign.activities.announcements import grouped_announcements
from services.campaign.activities.attendance import (
    Attendees,
    JoinedProspect,
    Regulars,
    get_attendees,
    list_regulars,
    record_attendance,
    void_attendance,
)
from services.campaign.activities.guest_links import (
    GuestSignup,
    GuestTokenRequest,
    GuestWithdrawalRequest,
)
from services.campaign.activities.kinds import (
    ActivityKindRequest,
    add_kind,
    find_faults,
    list_kinds,
)
from services.campaign.activities.models import Activity, ActivityKind, Signup
from services.campaign.activities.own_activities import (
    OwnActivity,
    OwnCancelRequest,
    OwnSignup,
    OwnSignupRequest,
)
from services.campaign.activities.permissions import (
    OrganisedActivity,
    check_may_plan,
    check_open_or_reachable,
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
from services.campaign.activities.signups import (
    SignedUpData,
    SignupCancelRequest,
    SignupCounts,
    SignupRequest,
    SignupResponse,
    SignupsQuery,
    WithdrawnSignupData,
    cancel_signup,
    count_signups,
    count_waiting,
    get_signup,
    list_signups,
    sign_up,
    sign_up_prospect,
    withdraw_public_signup,
)
from services.campaign.annual_plans.queries import check_entry
from services.campaign.annual_plans.templates import check_template
from services.campaign.consultations.board_answers import unanswered_by_unit
from services.campaign.hosting.queries import get_hosting
from services.campaign.known_members import (
    lock_merges,
    signed_in_member,
    units_of_members,
)
from services.campaign.members.changes import move_prospect_records
from services.campaign.proposals.queries import summarise_inboxes


class ActivityEntrypoints(Service):
    @classmethod
    def prepare(cls, database: Database) -> None:
        with database.read_only() as session:
            if faults := find_faults(session, PROGRAMME):
                raise ProgrammeError(PROGRAMME.folder, faults)

    @http(
        "POST",
        "/activities",
        "campaign:activities",
        response=schemas.ActivityResponse,
        public=True,
        everyday=True,
    )
    def plan_activity(
        self, session: Session, tree: Tree, body: schemas.ActivityRequest
    ) -> Created[Activity]:
        """Plan an activity."""
        check_may_plan(self.caller, body)
        activity, is_new = use_cases.plan_activity(session, tree, body)
        if is_new:
            check_entry(session, tree, body.entry_id, body.unit)
            check_template(session, tree, body.template_id, body.unit)
        return Created(activity, is_new)

    @http("GET", "/activities", "campaign:calendar", public=True)
    def list_activities(
        self, session: Session, tree: Tree, query: schemas.ActivitiesQuery
    ) -> Page[schemas.ListedActivity]:
        """List the activities of a unit and all units below it, earliest first.

        Set `own` to leave out the units below. If the `stage` filter is `unreported`, `held` or
        `cancelled`, the latest activity comes first instead.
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

    @http("GET", "/activities.csv", "campaign:calendar", public=True)
    def export_activities(self, query: schemas.ActivitiesExportQuery) -> RawResponse:
        """Export the activities of a unit and all units below it as CSV."""
        rows = partial(queries.export_rows, boards=boards_of_caller(self.caller))
        read = self.export_reader(rows, schemas.ActivitiesQuery, query)
        return exports.as_csv(queries.EXPORT_COLUMNS, read)

    @http("GET", "/activities.xlsx", "campaign:calendar", public=True)
    def export_activity_workbook(self, query: schemas.ActivitiesExportQuery) -> RawResponse:
        """Export the activities of a unit and all units below it as an Excel file."""
        rows = partial(queries.export_rows, boards=boards_of_caller(self.caller))
        read = self.export_reader(rows, schemas.ActivitiesQuery, query)
        return exports.as_workbook(queries.EXPORT_COLUMNS, read)

    @http("GET", "/activities/<uuid:activity_id>", "campaign:calendar", public=True)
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
        return replace(response, leader_id=None, leader_answer=None)

    @http("GET", "/activities/<uuid:activity_id>/summary", "campaign:calendar")
    def get_activity_summary(
        self, session: Session, tree: Tree, activity: OrganisedActivity
    ) -> schemas.ActivitySummary:
        """Show an activity to its organisers, with the numbers of sign-ups."""
        return from_attributes(
            schemas.ActivitySummary,
            _listed(tree, activity, count_signups(session, [activity.id])[activity.id]),
            unit_kind=tree.check_known(activity.unit).kind,
            waiting=count_waiting(session, activity),
        )

    @http(
        "PATCH",
        "/activities/<uuid:activity_id>",
        "campaign:activities",
        response=schemas.ActivityResponse,
        public=True,
        everyday=True,
    )
    def change_activity(
        self,
        session: Session,
        tree: Tree,
        activity: OrganisedActivity,
        body: schemas.ActivityChange,
    ) -> Activity:
        """Change a planned activity."""
        use_cases.change_activity(session, tree, activity, body)
        if body.entry_id is not UNSET:
            check_entry(session, tree, body.entry_id, activity.unit)
        return activity

    @http("GET", "/activities/<uuid:activity_id>/attendance", "campaign:calendar", public=True)
    def get_attendance(self, session: Session, activity: OrganisedActivity) -> Attendees:
        """Show which members and prospects attended an activity."""
        return get_attendees(session, activity)

    @http("GET", "/activities/<uuid:activity_id>/regulars", "campaign:activities")
    def list_regulars(self, session: Session, activity: OrganisedActivity) -> Regulars:
        """List the members who most often attend the activities of this activity's unit."""
        return list_regulars(session, activity)

    @http(
        "POST",
        "/activities/<uuid:activity_id>/attendance",
        "campaign:activities",
        response=schemas.ActivityResponse,
        public=True,
        everyday=True,
    )
    def record_attendance(
        self, session: Session, activity: OrganisedActivity, body: schemas.AttendanceRequest
    ) -> Activity:
        """Record the attendance of an activity, which marks it as held."""
        record_attendance(session, activity, body)
        return activity

    @http(
        "POST",
        "/activities/<uuid:activity_id>/cancel",
        "campaign:activities",
        response=schemas.ActivityResponse,
        public=True,
        everyday=True,
    )
    def cancel_activity(
        self, session: Session, activity: OrganisedActivity, body: schemas.ActivityCancelRequest
    ) -> Activity:
        """Cancel an activity."""
        use_cases.cancel_activity(session, activity, body.reason)
        return activity

    @http(
        "POST",
        "/activities/<uuid:activity_id>/attendance/void",
        "campaign:activities",
        response=schemas.ActivityResponse,
        everyday=True,
    )
    def void_attendance(
        self, session: Session, activity: OrganisedActivity, body: schemas.ActivityUndoRequest
    ) -> Activity:
        """Delete an activity's attendance and evaluation. It no longer counts as held."""
        void_attendance(session, activity)
        return activity

    @http(
        "POST",
        "/activities/<uuid:activity_id>/restore",
        "campaign:activities",
        response=schemas.ActivityResponse,
        public=True,
        everyday=True,
    )
    def restore_activity(
        self, session: Session, activity: OrganisedActivity, body: schemas.ActivityRestoreRequest
    ) -> Activity:
        """Undo the cancellation of an activity. Its sign-ups are kept."""
        use_cases.restore_activity(session, activity, body.link)
        return activity

    @http(
        "POST",
        "/activities/<uuid:activity_id>/evaluation",
        "campaign:activities",
        response=schemas.ActivityResponse,
        everyday=True,
    )
    def evaluate_activity(
        self, session: Session, activity: OrganisedActivity, body: schemas.ActivityEvaluationRequest
    ) -> Activity:
        """Store or replace the unit's evaluation of an activity that was held."""
        activity.evaluate(body.grade, body.worked, body.improve)
        return activity

    @http("GET", "/activity-kinds", "campaign:calendar", response=ActivityKindRequest, public=True)
    def list_activity_kinds(self, session: Session, query: Paging) -> Page[ActivityKind]:
        """List the kinds of activity."""
        return list_kinds(session, query)

    @http("POST", "/activity-kinds", "campaign:activities", response=ActivityKindRequest)
    def add_activity_kind(
        self, session: Session, body: ActivityKindRequest
    ) -> Created[ActivityKind]:
        """Add a kind of activity for the whole party."""
        self.authorise_unit(session, ROOT)
        return Created(*add_kind(session, body))

    @http(
        "POST",
        "/activities/series",
        "campaign:activities",
        response=ActivityResponse,
        everyday=True,
    )
    def plan_series(self, session: Session, tree: Tree, body: SeriesRequest) -> Created[Activity]:
        """Plan a series of repeating activities, and return the first activity.

        `GET /activities?series_id=` lists all activities in the series.
        """
        check_may_plan(self.caller, body)
        with grouped_announcements(session):
            activity, is_new = series.plan_series(session, tree, body)
        if is_new:
            check_entry(session, tree, body.entry_id, body.unit)
            check_template(session, tree, body.template_id, body.unit)
        return Created(activity, is_new)

    @http(
        "PATCH",
        "/activities/<uuid:activity_id>/series",
        "campaign:activities",
        response=ActivityResponse,
        everyday=True,
    )
    def change_series(
        self,
        session: Session,
        tree: Tree,
        activity: Annotated[OrganisedActivity, UNLOCKED],
        body: ActivityChange,
    ) -> Activity:
        """Change a planned activity and the later activities in its series.

        A later activity that was edited individually keeps the edited values. For example, an
        activity that was moved is not moved again, but does get a new title. If a monthly series
        moves to another week of the month, the later activities move to that week too.
        """
        series.change_series(session, tree, activity, body)
        if body.entry_id is not UNSET:
            check_entry(session, tree, body.entry_id, activity.unit)
        return activity

    @http(
        "POST",
        "/activities/<uuid:activity_id>/series/cancel",
        "campaign:activities",
        response=ActivityResponse,
        everyday=True,
    )
    def cancel_series(
        self,
        session: Session,
        activity: Annotated[OrganisedActivity, UNLOCKED],
        body: ActivityCancelRequest,
    ) -> Activity:
        """Cancel an activity and the later activities in its series."""
        series.cancel_series(session, activity, body.reason)
        return activity

    @http(
        "POST", "/activities/<uuid:activity_id>/take-down", CHAIR_SCOPE, response=ActivityResponse
    )
    def take_down_activity(
        self, session: Session, tree: Tree, activity: Annotated[OrganisedActivity, UNLOCKED]
    ) -> Activity:
        """Remove the texts and picture of an activity and its series, and cancel coming dates."""
        series.take_down_series(session, activity, tree.subtree(self.caller.unit))
        return activity

    @http(
        "POST",
        "/activities/<uuid:activity_id>/signups",
        "campaign:activities",
        response=SignupResponse,
        everyday=True,
    )
    def sign_up(
        self,
        session: Session,
        tree: Tree,
        activity: Annotated[Activity, check_open_or_reachable],
        body: SignupRequest,
    ) -> Created[Signup]:
        """Sign up a member or a prospect. If the activity is full, they join the waiting list.

        If the activity is open to the public, callers from other units can also sign up their own
        members.
        """
        if not self._can_access_signup(session, tree, activity, body.member_id):
            raise unknown_member("member_id")
        return Created(*sign_up(session, activity, body))

    @http(
        "GET",
        "/activities/<uuid:activity_id>/signups",
        "campaign:calendar",
        response=SignupResponse,
    )
    def list_signups(
        self, session: Session, activity: OrganisedActivity, query: SignupsQuery
    ) -> Page[Signup]:
        """List an activity's sign-ups in sign-up order."""
        return list_signups(session, activity, query)

    @http(
        "POST",
        "/activities/<uuid:activity_id>/signups/<uuid:signup_id>/cancel",
        "campaign:activities",
        response=SignupResponse,
        manual_auth=("signup_id",),
        everyday=True,
    )
    def cancel_signup(
        self,
        session: Session,
        tree: Tree,
        activity: Annotated[Activity, check_open_or_reachable],
        signup_id: UUID,
        body: SignupCancelRequest,
    ) -> Signup:
        """Cancel a sign-up. The seat goes to the first person on the waiting list."""
        signup = get_signup(session, activity, signup_id)
        if not self._can_access_signup(session, tree, activity, signup.member_id):
            text = "The token does not reach the member's unit. Use one that does."
            raise retry_if_stale(Forbidden(text))
        return cancel_signup(session, activity, signup_id)

    @http("GET", "/me/activities", "me")
    def list_own_activities(self, session: Session, tree: Tree, query: Paging) -> Page[OwnActivity]:
        """List the activities that the caller can attend, soonest first, with their sign-ups."""
        member = signed_in_member(session, self.caller)
        return own_activities.list_activities(session, tree, member, query)

    @http("POST", "/me/signups", "me", response=OwnSignup)
    def create_own_signup(self, session: Session, tree: Tree, body: OwnSignupRequest) -> Signup:
        """Sign the caller up. If the activity is full, they join the waiting list."""
        lock_merges(session)
        member = signed_in_member(session, self.caller)
        return own_activities.sign_up(session, tree, member, body)

    @http(
        "POST",
        "/me/signups/<uuid:signup_id>/cancel",
        "me",
        response=OwnSignup,
        manual_auth=("signup_id",),
    )
    def cancel_own_signup(
        self, session: Session, signup_id: UUID, body: OwnCancelRequest
    ) -> Signup:
        """Cancel the caller's sign-up. The seat goes to the first person on the waiting list."""
        member = signed_in_member(session, self.caller)
        return own_activities.cancel_signup(session, member, signup_id, series=body.series)

    @http("POST", "/guest-signups/lookup", None, writes=False)
    def get_guest_signup(self, session: Session, body: GuestTokenRequest) -> GuestSignup:
        """Show a guest's sign-up, identified by the token in the link that they were mailed."""
        return guest_links.get_guest_signup(session, self._guest_cipher(), body.token)

    @http("POST", "/guest-signups/withdraw", None)
    def withdraw_guest_signup(self, session: Session, body: GuestWithdrawalRequest) -> GuestSignup:
        """Cancel a guest's sign-up. The seat goes to the first person on the waiting list."""
        return guest_links.withdraw_guest_signup(
            session, self._guest_cipher(), body.token, series=body.series
        )

    @internal_rpc(GET_OCCASION["campaign"], "campaign:mail")
    def internal_get_occasion(self, body: OccasionRequest) -> OccasionDetails:
        """Get an activity's current details, for the mail service."""
        with self.database.read_only() as session:
            self.authorise_unit(session, ROOT)
            activity = get_row(session, Activity, body.id)
            return mail_lookups.details_of(activity, mail_lookups.later_dates(session, activity))

    @internal_rpc(LIST_PARTICIPANTS["campaign"], "campaign:mail")
    def internal_list_participants(self, body: OccasionRequest) -> Participants:
        """List the people who have a seat in an activity or are on its waiting list.

        The activity's leader counts as seated, and each guest comes with a cancellation link.
        """
        with self.database.read_only() as session:
            self.authorise_unit(session, ROOT)
            activity = get_row(session, Activity, body.id)
            paths = guest_links.create_guest_paths(session, self._guest_cipher(), activity)
            return replace(mail_lookups.participants_of(session, activity), guest_paths=paths)

    @internal_rpc(LIST_OCCASIONS["campaign"], "campaign:mail")
    def internal_list_occasions(self, body: DayRequest) -> OccasionIds:
        """List the activities that are planned for a given day and have participants."""
        with self.database.read_only() as session:
            self.authorise_unit(session, ROOT)
            return OccasionIds(ids=mail_lookups.ids_with_participants(session, body.day))

    @internal_rpc(GET_WELCOME_OCCASION["campaign"], "campaign:mail")
    def internal_get_welcome_occasion(self, body: WelcomeRequest) -> WelcomeOccasion:
        """Get the next public activity near a unit, to suggest in a new member's welcome mail."""
        with self.database.read_only() as session:
            tree = self.authorise_unit(session, ROOT)
            upcoming = mail_lookups.next_open_activity(session, tree, body.unit)
            if upcoming is None:
                return WelcomeOccasion(occasion=None)
            people = mail_lookups.participants_of(session, upcoming)
            ids = [*people.seated, *people.waiting]
            return WelcomeOccasion(occasion=mail_lookups.details_of(upcoming), participant_ids=ids)

    @internal_rpc(GET_CAMPAIGN_WEEK, "campaign:mail")
    def internal_get_week(self, body: WeekRequest) -> Calendars:
        """Get the dates of the last and the next activity, for a unit and each unit below it."""
        with self.database.read_only() as session:
            tree = self.authorise_unit(session, body.unit)
            calendars = mail_lookups.calendars_of(session, tree, body.unit)
            hosting = get_hosting(session, tree, body.unit)
            return replace(
                calendars,
                waiting={"answer_hosts": len(hosting.offers)},
                unanswered=unanswered_by_unit(session, tree, body.unit),
                proposals=summarise_inboxes(session, body.units(tree)),
            )

    @event_handler("membership", "prospect_signed_up")
    def sign_up_prospects(self, session: Session, events: list[Event[SignedUpData]]) -> None:
        # Lock activities in a fixed order, so that two batches cannot deadlock.
        for event in sorted(events, key=lambda event: event.data.activity_id):
            data = event.data
            sign_up_prospect(
                session,
                activity_id=data.activity_id,
                signup_id=data.signup_id,
                prospect_id=data.prospect_id,
                series=data.series,
            )
            if joined := session.get(JoinedProspect, data.prospect_id):
                move_prospect_records(session, [(data.prospect_id, joined.member_id)])

    @event_handler("membership", "prospect_signup_withdrawn")
    def withdraw_public_signups(
        self, session: Session, events: list[Event[WithdrawnSignupData]]
    ) -> None:
        for event in sorted(events, key=lambda event: event.data.activity_id):
            withdraw_public_signup(
                session, activity_id=event.data.activity_id, signup_id=event.data.signup_id
            )

    def _guest_cipher(self) -> Cipher:
        return Cipher(self.settings.secrets.data_keys)

    def _can_access_signup(
        self, session: Session, tree: Tree, activity: Activity, member_id: UUID | None
    ) -> bool:
        """Return whether the caller may manage this member's sign-up for the activity.

        That needs access to the activity's unit or to the member's unit. If `member_id` is None, a
        lack of access raises Forbidden instead of returning False.
        """
        if member_id is None or self.caller.can_access(tree, activity.unit):
            self.caller.require_access(tree, activity.unit)
            return True
        unit = units_of_members(session, [member_id]).get(member_id)
        return unit is not None and self.caller.can_access(tree, unit)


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
