"""Sums up one day's door-knocking: the doors visited and the conversations held.

Doors are counted from visits and tallies, which always belong to an area. Conversations are counted
from the conversation reports with the arena `door`. Those include the conversations of every visit
and tally, and also conversations that were reported without an area.
"""

from collections import Counter, defaultdict
from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated, Any
from uuid import UUID

from marshmallow import ValidationError
from sqlalchemy import Row, Select, func, select
from sqlalchemy.orm import InstrumentedAttribute, Session

from infra.database.queries import subtree_condition
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.fields import IsoDate
from infra.validation.query_strings import UnitQuery
from services.campaign.areas.models import OUTCOMES, Area, AreaAssignment, Visit
from services.campaign.conversations.models import Conversation, TopicCount
from services.campaign.conversations.topic_counts import visible_topic_condition
from services.campaign.door_knocking.active_days import (
    ONE_DAY,
    active_day_after,
    active_day_before,
    at_door_condition,
    latest_active_day,
)
from services.campaign.door_knocking.tallies import Tally
from services.campaign.fields import FIRST_DAY

LAST_DAY = date(2100, 12, 31)


@dataclass(frozen=True, kw_only=True)
class DoorResultsQuery(UnitQuery):
    """Selects a day's results. `on` defaults to the latest day with any door-knocking."""

    on: Annotated[date | None, IsoDate(FIRST_DAY)] = None

    def __post_init__(self) -> None:
        if self.on is not None and self.on > LAST_DAY:
            raise ValidationError(f"Use {LAST_DAY} or an earlier day.", "on")


@dataclass(frozen=True, kw_only=True)
class ResultArea:
    id: UUID
    name: str


@dataclass(frozen=True, kw_only=True)
class ReporterResult:
    """One volunteer's door-knocking totals. `logged_by` is null for anonymous reports.

    `reported_on` lists the days when the reports arrived. To void a day's reports, pass that day to
    `POST /conversations/void`.
    """

    logged_by: str | None
    areas: list[ResultArea]
    doors: int
    conversations: int
    reported_on: list[date]


@dataclass(frozen=True, kw_only=True)
class TopicResult:
    topic: str
    conversations: int


@dataclass(frozen=True, kw_only=True)
class DoorResultsResponse:
    """One day's door-knocking. `earlier` and `later` are the nearest other days with results.

    Only doors in a door-knocking area are counted. The record of each door is deleted 30 days after
    the pass through its area (the round) ends, but its conversations still count. `topics` says
    what voters talked about, and includes a report only from the day after it was made.
    """

    on: date
    earlier: date | None
    later: date | None
    doors: int
    no_answer: int
    declined: int
    return_later: int
    conversations: int
    reporters: list[ReporterResult]
    topics: list[TopicResult]


@dataclass
class _Totals:
    """The sums of some reports. `logged_on` has days on which those reports arrived."""

    doors_by_outcome: Counter[str] = field(default_factory=Counter)
    conversations: int = 0
    area_names: dict[UUID, str] = field(default_factory=dict)
    logged_on: set[date] = field(default_factory=set)

    def note_group(self, group: Row[*tuple[Any, ...]]) -> None:
        """Note the area of a group of reports, and the first and last day on which they arrived."""
        self.logged_on.add(clock.day_of(group.first_logged_at))
        self.logged_on.add(clock.day_of(group.last_logged_at))
        if group.area_id is not None:
            self.area_names[group.area_id] = group.area_name


def door_results(session: Session, tree: Tree, unit: str, day: date | None) -> DoorResultsResponse:
    """Return a day's results in and below a unit. The default is the latest active day."""
    if day is None:
        day = latest_active_day(session, tree, unit)
    totals_by_reporter = _sum_by_reporter(session, tree, unit, day)
    doors_by_outcome: Counter[str] = Counter()
    reporters = []
    for logged_by, totals in totals_by_reporter.items():
        doors_by_outcome.update(totals.doors_by_outcome)
        reporters.append(_describe_reporter(logged_by, totals))
    return DoorResultsResponse(
        on=day,
        earlier=active_day_before(session, tree, unit, day),
        later=active_day_after(session, tree, unit, day),
        doors=doors_by_outcome.total(),
        no_answer=doors_by_outcome["no_answer"],
        declined=doors_by_outcome["declined"],
        return_later=doors_by_outcome["return_later"],
        conversations=sum(reporter.conversations for reporter in reporters),
        reporters=sorted(reporters, key=lambda reporter: reporter.logged_by or ""),
        topics=_topics(session, tree, unit, day),
    )


def _sum_by_reporter(
    session: Session, tree: Tree, unit: str, day: date
) -> dict[str | None, _Totals]:
    """Return each volunteer's totals. Anonymous conversation reports are under the key None."""
    by_reporter: defaultdict[str | None, _Totals] = defaultdict(_Totals)
    for group in session.execute(_select_visits(tree, unit, day)):
        totals = by_reporter[group.reporter]
        totals.note_group(group)
        totals.doors_by_outcome[group.outcome] += group.doors
    for group in session.execute(_select_tallies(tree, unit, day)):
        totals = by_reporter[group.reporter]
        totals.note_group(group)
        for outcome in OUTCOMES:
            totals.doors_by_outcome[outcome] += getattr(group, outcome)
    for group in session.execute(_select_conversations(tree, unit, day)):
        totals = by_reporter[group.reporter]
        totals.note_group(group)
        totals.conversations += group.conversations
    return by_reporter


def _describe_reporter(logged_by: str | None, totals: _Totals) -> ReporterResult:
    areas = [ResultArea(id=area_id, name=name) for area_id, name in totals.area_names.items()]
    return ReporterResult(
        logged_by=logged_by,
        areas=sorted(areas, key=lambda area: (area.name, area.id)),
        doors=totals.doors_by_outcome.total(),
        conversations=totals.conversations,
        reported_on=sorted(totals.logged_on),
    )


def _select_groups(
    reporter: InstrumentedAttribute[Any], logged_at: InstrumentedAttribute[datetime]
) -> Select[*tuple[Any, ...]]:
    """Begin a query that groups one kind of report by volunteer, area and day of arrival.

    That day is in the database's time zone, so it overlaps at most two of the party's days. A
    group's first and last arrival therefore show every day on which its reports arrived.
    """
    return select(
        reporter.label("reporter"),
        Area.id.label("area_id"),
        Area.name.label("area_name"),
        func.min(logged_at).label("first_logged_at"),
        func.max(logged_at).label("last_logged_at"),
    ).group_by(reporter, Area.id, Area.name, func.date(logged_at))


def _select_visits(tree: Tree, unit: str, day: date) -> Select[*tuple[Any, ...]]:
    start = clock.local_midnight(day)
    end = clock.local_midnight(day + ONE_DAY)
    return (
        _select_groups(AreaAssignment.assignee, Visit.logged_at)
        .add_columns(Visit.outcome, func.count().label("doors"))
        .join_from(Visit, AreaAssignment, AreaAssignment.id == Visit.assignment_id)
        .join(Area, Area.id == AreaAssignment.area_id)
        .where(subtree_condition(Visit.unit, tree, unit), Visit.voided_at.is_(None))
        .where(Visit.visited_at >= start, Visit.visited_at < end)
        .group_by(Visit.outcome)
    )


def _select_tallies(tree: Tree, unit: str, day: date) -> Select[*tuple[Any, ...]]:
    sums = [func.sum(getattr(Tally, outcome)).label(outcome) for outcome in OUTCOMES]
    return (
        _select_groups(AreaAssignment.assignee, Tally.logged_at)
        .add_columns(*sums)
        .join_from(Tally, AreaAssignment, AreaAssignment.id == Tally.assignment_id)
        .join(Area, Area.id == AreaAssignment.area_id)
        .where(subtree_condition(Tally.unit, tree, unit))
        .where(Tally.on == day, Tally.voided_at.is_(None))
    )


def _select_conversations(tree: Tree, unit: str, day: date) -> Select[*tuple[Any, ...]]:
    return (
        _select_groups(Conversation.logged_by, Conversation.logged_at)
        .add_columns(func.sum(Conversation.count).label("conversations"))
        .outerjoin_from(Conversation, Area, Area.id == Conversation.area_id)
        .where(at_door_condition(tree, unit), Conversation.held_on == day)
        .where(Conversation.voided_at.is_(None))
    )


def _topics(session: Session, tree: Tree, unit: str, day: date) -> list[TopicResult]:
    """Count the day's conversations by topic, the most common topic first.

    For the voters' privacy, a report does not store its topics. They are only summed for a group
    of reports (its `topic_group`), and those sums become visible on the next day.
    """
    groups = select(Conversation.topic_group).where(
        at_door_condition(tree, unit), Conversation.held_on == day
    )
    total = func.sum(TopicCount.conversations)
    query = (
        select(TopicCount.topic, total)
        .where(TopicCount.topic_group.in_(groups), visible_topic_condition())
        .group_by(TopicCount.topic)
        .order_by(total.desc(), TopicCount.topic)
    )
    rows = session.execute(query)
    return [TopicResult(topic=topic, conversations=count) for topic, count in rows]
