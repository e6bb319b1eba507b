"""Receives what waits on a volunteer's phone: conversations, doors and voids, in one request.

A page that is closing can start a request, but cannot wait for the response before it starts the
next. The phone therefore sends its whole queue, and the items are stored in the order of the taps:

    1. id A   a conversation at door 3
    2. id B   voids A
    3. id C   no answer at door 3

Every item is idempotent, so the phone may send the same items again while an earlier request is
still on its way. Each result says how many conversations the item has added or removed, also for a
replay, because the phone does not keep the outcomes of its doors.

If a door is refused, its conversation is logged without an area, under the same id. The exception
is a door that has had a conversation in this round already. An id can thus belong to a visit, a
tally or a conversation report, so every item's id is looked up among all three.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from datetime import UTC, date, datetime
from typing import Annotated, Any, TypeVar, get_args
from uuid import UUID, uuid5

from marshmallow import ValidationError, validate
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Forbidden, Problem
from infra.database import Database
from infra.database.idempotent_create import ID_IN_USE, CreateResult
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.programme.vocabulary import ARENAS
from infra.security.caller import Caller
from infra.validation.batch_results import BatchResponse, Result
from infra.validation.fields import ChoiceField, IsoDateTime, StrictInt, UnitCode
from infra.validation.schema import UNSET, not_none
from services.campaign.areas.doors import door_id
from services.campaign.areas.models import OUTCOMES, AreaAssignment, Visit
from services.campaign.areas.schemas import MAX_REFERENCE_LENGTH
from services.campaign.areas.summaries import AreaSummary, area_summaries
from services.campaign.conversations.events import MAX_COUNT
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.permissions import (
    canvass_start,
    check_day,
    check_own,
    is_volunteer,
    lock_phone,
)
from services.campaign.conversations.refusals import Cause, ReportRefused
from services.campaign.conversations.schemas import ConversationRequest
from services.campaign.conversations.topic_counts import uncount_topics
from services.campaign.conversations.use_cases import log_conversations
from services.campaign.door_knocking import void
from services.campaign.door_knocking.canvass_campaigns import with_canvass_campaign
from services.campaign.door_knocking.device_void import VoidedDay, is_withdrawn, list_voided_days
from services.campaign.door_knocking.door_conversations import VISIT_SEED
from services.campaign.door_knocking.held_areas import EndedAssignment, list_ended_assignments
from services.campaign.door_knocking.limits import DailyLimits
from services.campaign.door_knocking.schemas import TallyRequest, VisitRequest
from services.campaign.door_knocking.tallies import Tally, log_tally
from services.campaign.door_knocking.visits import log_visits
from services.campaign.fields import FIRST_INSTANT, ImpersonalText, Topics

# Timestamps close to `datetime.max` cannot be converted to UTC.
LAST_INSTANT = datetime(9000, 1, 1, tzinfo=UTC)

FIELD_IN_ITEM = {"held_on": "made_at", "on": "made_at", "visited_at": "made_at"}
"""For a field of a conversation report, tally or visit, the item's field that an error names."""

StoredReport = Visit | Tally | Conversation
Value = TypeVar("Value")


@dataclass(frozen=True, kw_only=True)
class PhoneReport:
    """An item in a phone's queue.

    With `voids` it is a void, and with `area_id` it reports one door. Otherwise it reports `count`
    conversations outside any area.
    """

    id: UUID
    unit: UnitCode
    made_at: Annotated[
        datetime,
        IsoDateTime(
            validate=validate.Range(FIRST_INSTANT, LAST_INSTANT, error="Not between 2015 and now.")
        ),
    ]
    """When the volunteer tapped. An instant in the future is taken as now."""
    arena: Annotated[str, ChoiceField(*ARENAS)] = "door"
    count: Annotated[int, StrictInt(1, MAX_COUNT)] = 1
    area_id: UUID | None = None
    assignment_id: UUID | None = None
    door: Annotated[str | None, ImpersonalText(max_length=MAX_REFERENCE_LENGTH)] = None
    """The door that was visited. Without it, the report is a tally of one door."""
    outcome: Annotated[str | None, ChoiceField(*OUTCOMES)] = None
    repeats: UUID | None = None
    """Instead of `outcome`: the caller's earlier report, whose outcome this door gets again."""
    topics: Topics = field(default_factory=list)
    """In a void: the topics of the voided conversation, which the server has not tied to it."""
    voids: UUID | None = None
    """The caller's report that shall no longer count."""

    def __post_init__(self) -> None:
        if self.area_id is None:
            if self.assignment_id or self.door or self.outcome or self.repeats:
                raise ValidationError("A door needs its area. Add `area_id`.", "area_id")
            return
        if self.voids is not None:
            raise ValidationError("A void reports no door. Send two items.", "voids")
        if (self.outcome is None) == (self.repeats is None):
            raise ValidationError("A door needs either `outcome` or `repeats`.", "outcome")
        if self.count != 1:
            raise ValidationError("A door has one conversation. Leave `count` out.", "count")


@dataclass(frozen=True, kw_only=True)
class PhoneReportResult(Result):
    """The result for one item of a phone's queue."""

    conversations: int = 0
    """The number of conversations that the item has added. It is negative for a void."""
    day: date = UNSET
    """The day on which those conversations count."""
    cause: Annotated[Cause, ChoiceField(*get_args(Cause))] = UNSET
    """Why the item was rejected, or why only its conversation was stored, without the door."""


@dataclass(frozen=True, kw_only=True)
class PhoneReportsResponse(BatchResponse):
    """The result for each item, in request order, and the totals by status."""

    results: Sequence[PhoneReportResult]
    ended_assignments: Sequence[EndedAssignment]
    """The caller's assignments that have ended early, whose areas the phone must stop showing."""
    voided: Sequence[VoidedDay]
    """The caller's conversations of the last eight days that an officer has voided."""
    needs_new_token: bool
    """Whether the caller's canvass or access may have ended. A new token says if it has."""


@dataclass(frozen=True)
class _Effect:
    """What an accepted item has done to a day's conversations, now or when it first arrived."""

    conversations: int
    day: date
    is_new: bool


class PhoneQueue:
    """Stores the items of one request for its caller, each in its own transaction.

    `wait_for_events` is called with each refusal, and returns whether events have arrived since,
    so that the item is worth another try.
    """

    def __init__(
        self,
        caller: Caller,
        database: Database,
        unit_tree: Callable[[Session], Tree],
        wait_for_events: Callable[[Problem], bool],
    ) -> None:
        self._caller = caller
        self._database = database
        self._unit_tree = unit_tree
        self._wait_for_events = wait_for_events
        # For each item so far, the fields that its result has besides those of any batch.
        self._details: list[dict[str, Any]] = []

    def store_part(
        self, valid_by_index: Mapping[int, PhoneReport], size: int
    ) -> list[CreateResult[_Effect]]:
        """Store the valid ones among the request's next `size` items, and return their results."""
        details: list[dict[str, Any]] = [{} for _ in range(size)]
        self._details += details
        return [
            self._store_item(report, details[index]) for index, report in valid_by_index.items()
        ]

    def add_details(
        self, response: BatchResponse, *, needs_new_token: bool
    ) -> PhoneReportsResponse:
        """Return the response with each stored item's details, and with what officers have done."""
        results = [
            PhoneReportResult(**vars(result), **details)
            for result, details in zip(response.results, self._details, strict=True)
        ]
        with self._database.read_only() as session:
            voided = list_voided_days(session, self._caller.subject)
            ended = list_ended_assignments(session, self._caller.subject)
        fields = {**vars(response), "results": results}
        return PhoneReportsResponse(
            **fields, ended_assignments=ended, voided=voided, needs_new_token=needs_new_token
        )

    def _store_item(self, report: PhoneReport, details: dict[str, Any]) -> CreateResult[_Effect]:
        """Store or refuse an item, and write the further fields of its result to `details`."""
        report = replace(report, made_at=min(report.made_at, clock.now()))
        try:
            if report.voids is not None:
                effect = self._run(self._void, report)
            elif report.area_id is None:
                effect = self._run(self._log_conversations, report)
            else:
                effect = self._store_door(report, details)
        except Problem as problem:
            if problem.status >= 500:
                raise  # This is no refusal, so the phone must send the item again.
            details["cause"] = self._cause_of(problem, report)
            problem.errors = {
                FIELD_IN_ITEM.get(name, name): messages for name, messages in problem.errors.items()
            }
            return CreateResult(report.id, problem=problem)
        details.update(conversations=effect.conversations, day=effect.day)
        return CreateResult(report.id, effect, created=effect.is_new)

    def _store_door(self, report: PhoneReport, details: dict[str, Any]) -> _Effect:
        """Store a door, or else its conversation alone. Raises a Problem if neither counts."""
        if report.repeats is not None:
            outcome = self._run(self._find_repeated_outcome, report)
            report = replace(report, outcome=outcome, repeats=None)
        try:
            return self._run(self._log_door, report)
        except Problem as problem:
            if problem.status >= 500 or report.outcome != "conversation":
                raise
            cause = self._cause_of(problem, report)
            if cause == "door_counted" and not self._run(self._is_stored, report):
                raise
        details["cause"] = cause
        return self._run(self._log_conversations, replace(report, arena="door", topics=[]))

    def _run(
        self, step: Callable[[Session, Tree, PhoneReport], Value], report: PhoneReport
    ) -> Value:
        """Run a step in a transaction. Retry it if it may have been refused for a late event."""
        try:
            with self._database.transaction() as session:
                # Two requests with the same item must not store it both with and without its door.
                lock_phone(session, self._caller.subject)
                return step(session, self._unit_tree(session), report)
        except Problem as problem:
            if self._wait_for_events(problem):
                return self._run(step, report)
            # Otherwise the batch could retry the item after those that follow it.
            problem.owner = None
            raise

    def _log_conversations(self, session: Session, tree: Tree, report: PhoneReport) -> _Effect:
        if stored := self._find_earlier_arrival(session, tree, report):
            return _effect_of(stored, is_new=False)
        self._caller.require_access(tree, report.unit)
        request = ConversationRequest(
            id=report.id,
            unit=report.unit,
            arena=report.arena,
            held_on=clock.day_of(report.made_at),
            count=report.count,
            topics=report.topics,
            logged_by=self._caller.subject,
        )
        request = with_canvass_campaign(session, tree, self._caller, request)
        limits = DailyLimits.lock(session, self._caller, Conversation, [request])
        [result] = log_conversations(
            session,
            tree,
            [request],
            check_limits=limits.check_and_count_conversations,
            canvass_started_at=canvass_start(self._caller, report.made_at),
        )
        return _effect_of(result.result().value, is_new=result.created)

    def _log_door(self, session: Session, tree: Tree, report: PhoneReport) -> _Effect:
        stored = self._find_earlier_arrival(session, tree, report)
        if stored is not None and not _is_without_door(stored):
            return _effect_of(stored, is_new=False)
        self._caller.require_access(tree, report.unit)
        tree.check_active_on(report.unit, clock.day_of(report.made_at))
        log = self._log_tally if report.door is None else self._log_visit
        effect = log(session, tree, report)
        if stored is not None:
            # The door was refused when it first arrived, and its conversation counts without it.
            # Trying again has shown that the cause is gone, and this rolls the attempt back.
            raise ReportRefused("other", "id", "The conversation is stored without its door.")
        return effect

    def _log_visit(self, session: Session, tree: Tree, report: PhoneReport) -> _Effect:
        request = VisitRequest(
            id=report.id,
            area_id=not_none(report.area_id),
            assignment_id=report.assignment_id,
            door=not_none(report.door),
            visited_at=report.made_at,
            outcome=not_none(report.outcome),
            topics=report.topics,
        )
        limits = DailyLimits.lock(session, self._caller, Visit, [request])
        area = self._lock_area(session, tree, request.area_id)
        reporter = self._caller.subject if is_volunteer(self._caller) else None
        check_limits = limits.check_and_count_visit
        [result] = log_visits(session, tree, {area.id: area}, [request], reporter, check_limits)
        return _effect_of(result.result().value, is_new=result.created)

    def _log_tally(self, session: Session, tree: Tree, report: PhoneReport) -> _Effect:
        request = TallyRequest(
            id=report.id,
            assignment_id=report.assignment_id,
            on=clock.day_of(report.made_at),
            topics=report.topics,
            **{outcome: int(outcome == report.outcome) for outcome in OUTCOMES},
        )
        DailyLimits.lock(session, self._caller, Tally, [request]).check_and_count_tally(request)
        area = self._lock_area(session, tree, not_none(report.area_id))
        created = log_tally(session, tree, area, request)
        check_own(self._caller, _owner_of(session, created.value))
        return _effect_of(created.value, is_new=created.is_new)

    def _lock_area(self, session: Session, tree: Tree, area_id: UUID) -> AreaSummary:
        area = area_summaries(session, [area_id], lock=True).get(area_id)
        if area is None:
            raise ReportRefused("area_changed", "area_id", "There is no such area.")
        self._caller.require_access(tree, area.unit)
        return area

    def _void(self, session: Session, tree: Tree, report: PhoneReport) -> _Effect:
        stored = _find_report(session, not_none(report.voids))
        if stored is None:
            # The report was refused, so it does not count, as the volunteer wants.
            return _Effect(0, clock.day_of(report.made_at), is_new=False)
        if not self._is_own(session, stored):
            raise ReportRefused("other", "voids", "The report is not yours. Void only your own.")
        effect = _effect_of(stored, is_new=stored.voided_at is None)
        if effect.is_new:
            self._caller.require_access(tree, stored.unit)
            check_day(self._caller, "voids", effect.day)
            _void_as_mistake(session, stored)
            if effect.conversations and report.topics:
                uncount_topics(session, stored.id, report.topics)
        elif is_withdrawn(session, stored.id):
            return replace(effect, conversations=0)  # The response's `voided` has them.
        return replace(effect, conversations=-effect.conversations)

    def _find_repeated_outcome(self, session: Session, _tree: Tree, report: PhoneReport) -> str:
        stored = _find_report(session, not_none(report.repeats))
        if stored is None or isinstance(stored, Tally) or not self._is_own(session, stored):
            raise ReportRefused("other", "repeats", "You have no such visit. Send an `outcome`.")
        # A conversation may have been stored without its door.
        return stored.outcome if isinstance(stored, Visit) else "conversation"

    def _is_stored(self, session: Session, _tree: Tree, report: PhoneReport) -> bool:
        return _find_report(session, report.id) is not None

    def _find_earlier_arrival(
        self, session: Session, tree: Tree, report: PhoneReport
    ) -> StoredReport | None:
        """Return what the item became when it first arrived, or None if its id is new.

        Raises Conflict if the id belongs to a different report.
        """
        stored = _find_report(session, report.id)
        if stored is None:
            return None
        # A door that an officer reports belongs to the volunteer who had the area.
        is_for_volunteer = not is_volunteer(self._caller) and self._caller.can_access(
            tree, stored.unit
        )
        if not (is_for_volunteer or self._is_own(session, stored)) or _differs(stored, report):
            raise Conflict("id_in_use", ID_IN_USE)
        return stored

    def _is_own(self, session: Session, stored: StoredReport) -> bool:
        return _owner_of(session, stored) == self._caller.subject

    def _cause_of(self, problem: Problem, report: PhoneReport) -> Cause:
        if problem.code == "door_counted":
            return "door_counted"
        with self._database.read_only() as session:
            tree = self._unit_tree(session)
        # A merge also ends the unit's assignments and moves its areas, so it is looked for first.
        if tree.is_closed_on(report.unit, clock.day_of(report.made_at)):
            return "unit_closed"
        if isinstance(problem, ReportRefused):
            return problem.cause
        return "outside_link" if isinstance(problem, Forbidden) else "other"


def _find_report(session: Session, report_id: UUID) -> StoredReport | None:
    """Return the report with this id, whichever kind it has become."""
    return (
        session.get(Visit, report_id)
        or session.get(Tally, report_id)
        or session.get(Conversation, report_id)
        # A visit is deleted at the end of its retention period, but its conversation still counts.
        or session.get(Conversation, uuid5(report_id, VISIT_SEED))
    )


def _is_without_door(stored: StoredReport) -> bool:
    return isinstance(stored, Conversation) and stored.door_report_id is None


def _differs(stored: StoredReport, report: PhoneReport) -> bool:
    """Return whether the item has another place or number of conversations than the stored report.

    Topics and the other outcomes are not compared, so that whoever finds a phone cannot learn them
    by guessing. Nor is the time, because an instant in the future was stored as that of arrival.
    """
    conversations = report.count if report.outcome in (None, "conversation") else 0
    if conversations != _effect_of(stored, is_new=False).conversations:
        return True
    if isinstance(stored, Conversation):
        return report.area_id is None and report.arena != stored.arena
    if isinstance(stored, Tally):
        return report.door is not None or report.area_id != stored.area_id
    if report.area_id is None or report.door is None:
        return True
    return door_id(report.area_id, report.door) != stored.door_id


def _owner_of(session: Session, stored: StoredReport) -> str | None:
    if isinstance(stored, Conversation):
        return stored.logged_by
    return session.get_one(AreaAssignment, stored.assignment_id).assignee


def _effect_of(stored: StoredReport, *, is_new: bool) -> _Effect:
    if isinstance(stored, Conversation):
        return _Effect(stored.count, stored.held_on, is_new)
    if isinstance(stored, Tally):
        return _Effect(stored.conversation, stored.on, is_new)
    day = clock.day_of(min(stored.visited_at, stored.logged_at))
    return _Effect(int(stored.outcome == "conversation"), day, is_new)


def _void_as_mistake(session: Session, stored: StoredReport) -> None:
    if isinstance(stored, Conversation):
        void.void_conversation_and_visit(session, stored.id, "mistake")
    elif isinstance(stored, Tally):
        tally, _ = void.lock_report(session, Tally, stored.id)
        void.void_tally(session, tally, "mistake")
    else:
        visit, area = void.lock_report(session, Visit, stored.id)
        void.void_visits(session, {area.id: area}, [visit], "mistake")
