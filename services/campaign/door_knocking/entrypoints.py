"""The routes for door-knocking: handing out areas, and logging and voiding visits and tallies.

Officers have the scope `campaign:write`. A caller with only `campaign:report` is a volunteer, whom
the routes restrict in three ways:

- `check_reference` and `check_own` refuse a volunteer who names another person as the assignee, or
  who touches another person's report.
- `check_day` refuses a phone that signed in with a canvass's link, if the link was not valid on the
  report's day. Its second argument is the field that the error names.
- `DailyLimits` and `check_hand_out` limit how much such a phone can report and take.
"""

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass
from functools import partial
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy.orm import Session

from infra.core.errors import invalid
from infra.database import Created
from infra.database.idempotent_create import CreateResult
from infra.database.paging import Page
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.service import Service, http, timer
from infra.transport.http import batch
from infra.transport.http.batch import Batch, BatchItems, LoadedItems
from infra.validation.schema import from_attributes
from services.campaign.activities.models import Activity
from services.campaign.areas.models import AreaAssignment, Door, Visit
from services.campaign.areas.schemas import AreaAssignmentResponse
from services.campaign.areas.summaries import AreaSummary, area_summaries, get_area_summary
from services.campaign.conversations.permissions import (
    check_day,
    check_own,
    check_reference,
    is_volunteer,
)
from services.campaign.conversations.schemas import (
    ConversationReportsResponse,
    VoidRequest,
    with_dropped_topics,
)
from services.campaign.door_knocking import (
    device_void,
    hand_outs,
    held_areas,
    retention,
    schemas,
    tallies,
    visits,
    void,
)
from services.campaign.door_knocking.area_limits import check_hand_out
from services.campaign.door_knocking.dropped_topics import find_dropped_topics
from services.campaign.door_knocking.hand_outs import (
    HandOutRequest,
    TakeBackRequest,
    TakeBackResponse,
)
from services.campaign.door_knocking.held_areas import HeldAreaResponse, HeldAreasQuery
from services.campaign.door_knocking.limits import DailyLimits
from services.campaign.door_knocking.phone_reports import (
    PhoneQueue,
    PhoneReportsBatch,
    PhoneReportsResponse,
)
from services.campaign.door_knocking.results import (
    DoorResultsQuery,
    DoorResultsResponse,
    door_results,
)
from services.campaign.door_knocking.tallies import Tally
from services.campaign.member_merges import lock_merges

RETENTION_BATCH_SIZE = 10
"""The number of door-knocking rounds whose visits are deleted in one transaction.

The batch is small because the transaction blocks new visits in the affected areas.
"""
VOID_BATCH_SIZE = 200
"""The number of a device's conversation reports that are voided in one transaction."""


@dataclass(frozen=True, kw_only=True)
class VisitsBatch(Batch):
    """Up to 1,000 visits. Each item is validated separately."""

    items: Annotated[list[Any], BatchItems(schemas.VisitRequest)]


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
        check_hand_out(session, self.caller, body)
        # The assignee may be a member, who must not leave or be merged until this has committed.
        lock_merges(session)
        if body.unit is not None:
            return hand_outs.hand_out_area_of_unit(session, tree, body.unit, body)
        activity = session.get(Activity, body.activity_id)
        # A board meeting is confidential, so the error must not reveal that it exists.
        if activity is None or activity.board_only:
            raise invalid("activity_id", "There is no such activity.")
        self.caller.require_access(tree, activity.unit)
        return hand_outs.hand_out_area_of_activity(session, tree, activity, body)

    @http(
        "POST",
        "/areas/take-back",
        "campaign:write",
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def take_back_areas(
        self, session: Session, tree: Tree, body: TakeBackRequest
    ) -> TakeBackResponse:
        """Release all areas assigned to one volunteer."""
        return hand_outs.take_back_areas(session, tree, body)

    @http(
        "POST",
        "/phone-reports",
        "campaign:report",
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def log_phone_reports(self, body: PhoneReportsBatch) -> PhoneReportsResponse:
        """Store the conversations, doors and voids that wait on a volunteer's phone, in order.

        Every caller can void only their own reports here.
        """
        return PhoneQueue(self).store(body.items)

    @http(
        "POST",
        "/visits/batch",
        "campaign:report",
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def log_visits(self, body: VisitsBatch) -> ConversationReportsResponse:
        """Log up to 1,000 visits to doors and return a result for each.

        A visit with the outcome `conversation` also logs a conversation report.
        """
        # By visit id, the topics that were not counted, for example because they are unknown.
        dropped_topics: dict[UUID, list[str]] = {}
        store_part = partial(self._store_visits, dropped_topics=dropped_topics)
        # `store_items` validates the items, and calls `store_part` for 200 of them at a time.
        # It uses `event_wait` to wait and retry if a copy, such as the unit tree, lags.
        response = batch.store_items(schemas.VisitRequest, body.items, store_part, self.event_wait)
        return with_dropped_topics(response, dropped_topics)

    @http(
        "POST",
        "/areas/<uuid:area_id>/tallies",
        "campaign:report",
        handler_authorises=("area_id",),
        needs_recent_passkey=False,
        change_log_retention=None,
    )
    def log_tally(
        self, session: Session, tree: Tree, area_id: UUID, body: schemas.TallyRequest
    ) -> Created[schemas.LoggedTallyResponse]:
        """Log a tally: the number of doors with each outcome, for one area and day."""
        # The phone must be locked before the area, so this route loads the area itself instead of
        # receiving it as an argument.
        limits = DailyLimits.lock(session, self.caller, Tally, [body])
        limits.check_and_count_tally(body)
        area = get_area_summary(session, area_id, lock=True)
        self.caller.require_access(tree, area.unit)
        created = tallies.log_tally(session, tree, area, body)
        tally = created.value
        # Only now is the tally's assignment known. A refusal rolls the new tally back.
        self._check_own(session, tally)
        dropped = find_dropped_topics(session, [(body, tally)])
        response = from_attributes(
            schemas.LoggedTallyResponse, tally, dropped_topics=dropped.get(tally.id, [])
        )
        return Created(response, is_new=created.is_new)

    @http(
        "POST",
        "/visits/<uuid:visit_id>/void",
        "campaign:report",
        handler_authorises=("visit_id",),
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def void_visit(
        self, session: Session, visit_id: UUID, body: VoidRequest
    ) -> schemas.VisitResponse:
        """Void a visit and its conversation. The door can then be visited again."""
        visit, area = void.lock_report(session, Visit, visit_id)
        self.authorise_unit(session, area.unit)
        self._check_own(session, visit)
        # A fast phone clock can put `visited_at` after the time when the visit arrived.
        day = clock.day_of(min(visit.visited_at, visit.logged_at))
        check_day(self.caller, "id", day)
        void.void_visits(session, {area.id: area}, [visit], body.reason)
        door = session.get_one(Door, visit.door_id).reference
        return from_attributes(schemas.VisitResponse, visit, area_id=area.id, door=door)

    @http(
        "POST",
        "/tallies/<uuid:tally_id>/void",
        "campaign:report",
        response=schemas.TallyResponse,
        handler_authorises=("tally_id",),
        needs_recent_passkey=False,
        change_log_retention="short",
    )
    def void_tally(self, session: Session, tally_id: UUID, body: VoidRequest) -> Tally:
        """Void a tally (one area's door-knocking totals for a day) and its conversations."""
        tally, area = void.lock_report(session, Tally, tally_id)
        self.authorise_unit(session, area.unit)
        self._check_own(session, tally)
        check_day(self.caller, "id", tally.on)
        void.void_tally(session, area, tally, body.reason)
        return tally

    @http("POST", "/conversations/void", "campaign:write", needs_recent_passkey=False)
    def void_device_reports(
        self, tree: Tree, body: schemas.DeviceVoidRequest
    ) -> schemas.DeviceVoidResponse:
        """Void all door-knocking and conversations that one device reported on one day."""
        with self.database.read_only() as session:
            area_ids = device_void.list_areas_of_device(session, tree, body)
        voided = Counter(visits=0, tallies=0, conversations=0)
        for area_id in area_ids:
            with self.database.transaction() as session:
                voided.update(device_void.void_in_area(session, area_id, body))
        voided["conversations"] = self._void_conversations_in_batches(tree, body)
        return schemas.DeviceVoidResponse(**voided)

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

    def _store_visits(
        self, part: LoadedItems[schemas.VisitRequest], dropped_topics: dict[UUID, list[str]]
    ) -> list[CreateResult[Visit]]:
        """Log one part of a batch in its own transaction, and add to `dropped_topics`."""
        with self.database.transaction() as session:
            tree = self.units.tree(session)
            limits = DailyLimits.lock(session, self.caller, Visit, part.valid_items)
            area_ids = {visit.area_id for visit in part.valid_items}
            areas = area_summaries(session, area_ids, lock=True)
            # A visit that fails this check is rejected, and removed from `valid_items`.
            part.check(lambda visit: self._check_visit_area(tree, areas, visit))
            requests = part.valid_items
            results = visits.log_visits(
                session, tree, areas, requests, self._reporter, limits.check_and_count_visit
            )
            # The value is None for a visit that was refused.
            rows = [result.value for result in results]
            dropped_topics.update(find_dropped_topics(session, zip(requests, rows, strict=True)))
        return results

    def _void_conversations_in_batches(self, tree: Tree, request: schemas.DeviceVoidRequest) -> int:
        """Void the device's conversation reports that are not voided yet. Return their number."""
        total = 0
        while True:
            with self.database.transaction() as session:
                count = device_void.void_remaining_conversations(
                    session, tree, request, VOID_BATCH_SIZE
                )
            total += count
            if count < VOID_BATCH_SIZE:
                return total

    def _check_own(self, session: Session, report: Visit | Tally) -> None:
        check_own(self.caller, session.get_one(AreaAssignment, report.assignment_id).assignee)

    @property
    def _reporter(self) -> str | None:
        """Return the caller's id (the token's subject) if they are a volunteer, otherwise None."""
        return self.caller.subject if is_volunteer(self.caller) else None

    def _check_visit_area(
        self, tree: Tree, areas: Mapping[UUID, AreaSummary], visit: schemas.VisitRequest
    ) -> None:
        """Check that the caller's token covers the unit of the visit's area.

        Unknown areas are skipped here, because later validation rejects them.
        """
        area = areas.get(visit.area_id)
        if area is not None:
            self.caller.require_access(tree, area.unit)
