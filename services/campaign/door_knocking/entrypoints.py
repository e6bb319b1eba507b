"""The routes for door-knocking: handing out areas, receiving reports, and showing results.

Officers have the scope `campaign:write`. A caller with only `campaign:report` is a volunteer, whom
the routes restrict in three ways:

- `check_reference` refuses a volunteer who names another person as the assignee.
- `check_hand_out` limits how many areas a phone that signed in with a canvass's link can take.
- `PhoneQueue` accepts a volunteer's doors only in their own areas, and holds such a phone to the
  days of its link and to daily limits.
"""

from dataclasses import dataclass
from typing import Annotated, Any

from sqlalchemy.orm import Session

from infra.core.errors import Problem, invalid
from infra.database import Created
from infra.database.paging import Page
from infra.database.revoked_tokens import (
    check_phone_token,
    is_phone_token_revoked,
    revoke_phone_tokens,
)
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.service import Service, http, timer
from infra.transport.http import MAX_BODY, batch
from infra.transport.http.batch import Batch, BatchItems
from infra.validation.schema import EmptyRequest, from_attributes
from services.campaign.activities.models import Activity
from services.campaign.areas.models import AreaAssignment
from services.campaign.areas.schemas import AreaAssignmentResponse
from services.campaign.conversations import log_records
from services.campaign.conversations.permissions import (
    canvass_start,
    check_reference,
    phone_session,
)
from services.campaign.door_knocking import (
    device_void,
    hand_outs,
    held_areas,
    retention,
    schemas,
    withdrawn_phones,
)
from services.campaign.door_knocking.area_limits import check_hand_out
from services.campaign.door_knocking.canvass_campaigns import (
    CanvassCampaignResponse,
    campaign_of_canvass,
)
from services.campaign.door_knocking.hand_outs import (
    HandOutRequest,
    TakeBackRequest,
)
from services.campaign.door_knocking.held_areas import HeldAreaResponse, HeldAreasQuery
from services.campaign.door_knocking.phone_reports import (
    PhoneQueue,
    PhoneReport,
    PhoneReportsResponse,
)
from services.campaign.door_knocking.results import (
    DoorResultsQuery,
    DoorResultsResponse,
    door_results,
)
from services.campaign.member_merges import lock_merges

RETENTION_BATCH_SIZE = 10
"""The number of door-knocking rounds whose visits are deleted in one transaction.

The batch is small because the transaction blocks new visits in the affected areas.
"""


@dataclass(frozen=True, kw_only=True)
class PhoneReportsBatch(Batch):
    """Up to 1,000 items of a phone's queue, the oldest first. Each is validated separately."""

    items: Annotated[list[Any], BatchItems(PhoneReport)]


class DoorKnockingEntrypoints(Service):
    @http("GET", "/areas/held", "campaign:report")
    def list_held_areas(
        self, session: Session, tree: Tree, query: HeldAreasQuery
    ) -> Page[HeldAreaResponse]:
        """List the door-knocking areas now assigned to a volunteer, for the phone app."""
        check_reference(self.caller, "assignee", query.assignee)
        tree.check_known(self.caller.unit)
        assignee = query.assignee or self.caller.subject
        return Page(held_areas.list_held_areas(session, tree, self.caller.unit, assignee), None)

    @http("GET", "/canvass-campaign", "campaign:report")
    def get_canvass_campaign(self, session: Session, tree: Tree) -> CanvassCampaignResponse:
        """Show the campaign of a volunteer's canvass, with its text for the phone."""
        campaign = campaign_of_canvass(session, tree, self.caller, clock.today())
        return CanvassCampaignResponse(
            campaign=from_attributes(held_areas.HeldCampaign, campaign) if campaign else None
        )

    @http(
        "POST",
        "/areas/hand-out",
        "campaign:report",
        response=AreaAssignmentResponse,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def hand_out_area(
        self, session: Session, tree: Tree, body: HandOutRequest
    ) -> Created[AreaAssignment]:
        """Assign the next free area of a unit or of a door-knocking activity."""
        check_reference(self.caller, "assignee", body.assignee)
        if phone_session(self.caller):
            # The token may be older than the end of its canvass, or than the phone's withdrawal.
            check_phone_token(session, self.caller)
        check_hand_out(session, self.caller, body)
        # The assignee may be a member, who must not leave or be merged until this has committed.
        lock_merges(session)
        campaign = campaign_of_canvass(session, tree, self.caller, clock.today())
        campaign_id = campaign.id if campaign else None
        start = canvass_start(self.caller)
        if body.unit is not None:
            return hand_outs.hand_out_area_of_unit(
                session, tree, body.unit, body, campaign_id, start
            )
        activity = session.get(Activity, body.activity_id)
        # A board meeting is confidential, so the error must not reveal that it exists.
        if activity is None or activity.board_only:
            raise invalid("activity_id", "There is no such activity.")
        self.caller.require_access(tree, activity.unit)
        return hand_outs.hand_out_area_of_activity(
            session, tree, activity, body, campaign_id, start
        )

    @http(
        "POST",
        "/areas/take-back",
        "campaign:write",
        max_body=MAX_BODY,
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def take_back_areas(self, session: Session, tree: Tree, body: TakeBackRequest) -> EmptyRequest:
        """Release all areas that some volunteers have, as when their canvass ends.

        A phone among them gets another area only with a new token, which says if its access has
        ended.
        """
        revoke_phone_tokens(session, body.assignees)
        hand_outs.take_back_areas(session, tree, body.unit, body.assignees)
        return EmptyRequest()

    @http(
        "POST",
        "/phones/clear-up/preview",
        "campaign:write",
        max_body=MAX_BODY,
        writes=False,
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def preview_clear_up(
        self, session: Session, tree: Tree, body: withdrawn_phones.WithdrawnPhones
    ) -> withdrawn_phones.ClearUpPreview:
        """Count the conversations that clearing up after some phones would void."""
        return withdrawn_phones.preview(session, tree, body)

    @http(
        "POST", "/phones/clear-up", "campaign:write", max_body=MAX_BODY, needs_recent_passkey=False
    )
    def clear_up_after_phones(
        self, session: Session, tree: Tree, body: withdrawn_phones.ClearUpRequest
    ) -> schemas.DeviceVoidResponse:
        """Void the reports of withdrawn phones, free their areas, or both."""
        subjects = [phone.subject for phone in body.phones]
        voided = subjects if body.voids_reports else device_void.find_voided(session, subjects)
        revoke_phone_tokens(session, subjects, voided=voided)
        return withdrawn_phones.clear_up(session, tree, body)

    @http(
        "POST",
        "/phone-reports",
        "campaign:report",
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def log_phone_reports(self, body: PhoneReportsBatch) -> PhoneReportsResponse:
        """Store the conversations, doors and voids that wait on a volunteer's phone, in order.

        An officer can report doors in any volunteer's area, and they count as that volunteer's.
        Every caller can void and repeat only their own reports here.
        """
        queue = PhoneQueue(self.caller, self.database, self.unit_tree, self._wait_for_events)
        response = batch.store_items(
            PhoneReport,
            body.items,
            lambda part: queue.store_part(part.valid, len(part.items)),
            self.event_wait,
            log_records.of_phone_item,
        )
        # A revoked token is not refused, because a page that is closing could not send again.
        with self.database.read_only() as session:
            is_revoked = is_phone_token_revoked(session, self.caller)
        return queue.add_details(response, needs_new_token=is_revoked)

    def _wait_for_events(self, problem: Problem) -> bool:
        """Return whether to retry a refused item. Raises Unavailable if events are still late."""
        if self.event_wait.catch_up(problem):
            return True
        self.event_wait.check_not_behind(problem)
        return False

    @http("POST", "/conversations/void", "campaign:write", needs_recent_passkey=False)
    def void_device_reports(
        self, session: Session, tree: Tree, body: schemas.DeviceVoidRequest
    ) -> schemas.DeviceVoidResponse:
        """Void one phone's row in a day's results, and free the areas of its doors.

        The phone must renew its token, so it adds nothing more if its access has been withdrawn.
        """
        revoke_phone_tokens(session, [body.logged_by], voided=[body.logged_by])
        return device_void.void_day(session, tree, body)

    @http("GET", "/door-results", "campaign:read")
    def get_door_results(
        self, session: Session, tree: Tree, query: DoorResultsQuery
    ) -> DoorResultsResponse:
        """Show one day's door-knocking results for a unit and the units below it."""
        return door_results(session, tree, query.unit, query.on)

    # Deletes the visits of rounds that ended long ago, and keeps the rounds' totals.
    @timer(interval=3600, eager=True)
    def delete_outcomes(self) -> bool:
        with self.database.transaction() as session:
            return retention.delete_outcomes(session, clock.now(), RETENTION_BATCH_SIZE) > 0
