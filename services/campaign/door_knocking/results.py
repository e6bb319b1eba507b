"""Sums up one day's door-knocking: the doors visited and the conversations held."""

from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from typing import Annotated
from uuid import UUID

from marshmallow import ValidationError
from sqlalchemy import ColumnElement, and_, func, select
from sqlalchemy.orm import Session

from infra.database.queries import subtree_condition
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.fields import IsoDate
from infra.validation.query_strings import UnitQuery
from services.campaign.areas.models import OUTCOMES, Area, AreaAssignment, Visit
from services.campaign.conversations.models import Conversation, TopicCount
from services.campaign.conversations.topic_counts import visible_topic_condition
from services.campaign.door_knocking.tallies import Tally
from services.campaign.fields import FIRST_DAY

LAST_DAY = date(2100, 12, 31)
ONE_DAY = timedelta(days=1)
CONVERSATIONS = "conversations"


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
class _Reporter:
    """One volunteer's totals for a day. `counts` has the conversations and the doors by outcome."""

    counts: Counter[str] = field(default_factory=Counter)
    areas: dict[UUID, str] = field(default_factory=dict)
    days: set[date] = field(default_factory=set)


@dataclass(frozen=True)
class _Reports:
    """The totals of one kind of report, such as door visits, from one volunteer in one area."""

    logged_by: str | None
    area_id: UUID | None
    area_name: str
    first_logged_at: datetime
    last_logged_at: datetime
    counts: dict[str, int]


def door_results(session: Session, tree: Tree, unit: str, day: date | None) -> DoorResultsResponse:
    today = clock.today()
    day = day or _nearest_day(session, tree, unit, today + ONE_DAY, is_later=False) or today
    reporters = _by_reporter(session, tree, unit, day)
    totals = sum((reporter.counts for reporter in reporters.values()), Counter[str]())
    results = [_describe(logged_by, reporter) for logged_by, reporter in reporters.items()]
    return DoorResultsResponse(
        on=day,
        earlier=_nearest_day(session, tree, unit, day, is_later=False),
        later=_nearest_day(session, tree, unit, day, is_later=True),
        doors=sum(result.doors for result in results),
        no_answer=totals["no_answer"],
        declined=totals["declined"],
        return_later=totals["return_later"],
        conversations=totals[CONVERSATIONS],
        reporters=sorted(results, key=lambda result: result.logged_by or ""),
        topics=_topics(session, tree, unit, day),
    )


def _by_reporter(session: Session, tree: Tree, unit: str, day: date) -> dict[str | None, _Reporter]:
    reporters: defaultdict[str | None, _Reporter] = defaultdict(_Reporter)
    for read in (_visits, _tallies, _conversations):
        for reports in read(session, tree, unit, day):
            reporter = reporters[reports.logged_by]
            reporter.counts.update(reports.counts)
            reporter.days |= set(
                map(clock.day_of, (reports.first_logged_at, reports.last_logged_at))
            )
            if reports.area_id is not None:
                reporter.areas[reports.area_id] = reports.area_name
    return reporters


def _describe(logged_by: str | None, reporter: _Reporter) -> ReporterResult:
    areas = [ResultArea(id=key, name=name) for key, name in reporter.areas.items()]
    return ReporterResult(
        logged_by=logged_by,
        areas=sorted(areas, key=lambda area: (area.name, area.id)),
        doors=sum(reporter.counts[outcome] for outcome in OUTCOMES),
        conversations=reporter.counts[CONVERSATIONS],
        reported_on=sorted(reporter.days),
    )


def _visits(session: Session, tree: Tree, unit: str, day: date) -> Iterator[_Reports]:
    start = clock.local_midnight(day)
    end = clock.local_midnight(day + ONE_DAY)
    group_key = (AreaAssignment.assignee, Area.id, Area.name)
    query = (
        select(*group_key, func.min(Visit.logged_at), func.max(Visit.logged_at))
        .add_columns(Visit.outcome, func.count())
        .join_from(Visit, AreaAssignment, AreaAssignment.id == Visit.assignment_id)
        .join(Area, Area.id == AreaAssignment.area_id)
        .where(subtree_condition(Visit.unit, tree, unit), Visit.voided_at.is_(None))
        .where(Visit.visited_at >= start, Visit.visited_at < end)
        .group_by(*group_key, Visit.outcome)
    )
    for assignee, area_id, name, first, last, outcome, count in session.execute(query):
        yield _Reports(assignee, area_id, name, first, last, {outcome: count})


def _tallies(session: Session, tree: Tree, unit: str, day: date) -> Iterator[_Reports]:
    group_key = (AreaAssignment.assignee, Area.id, Area.name)
    query = (
        select(*group_key, func.min(Tally.logged_at), func.max(Tally.logged_at))
        .add_columns(*(func.sum(getattr(Tally, outcome)) for outcome in OUTCOMES))
        .join_from(Tally, AreaAssignment, AreaAssignment.id == Tally.assignment_id)
        .join(Area, Area.id == AreaAssignment.area_id)
        .where(subtree_condition(Tally.unit, tree, unit))
        .where(Tally.on == day, Tally.voided_at.is_(None))
        .group_by(*group_key)
    )
    for assignee, area_id, name, first, last, *sums in session.execute(query):
        yield _Reports(assignee, area_id, name, first, last, dict(zip(OUTCOMES, sums, strict=True)))


def _conversations(session: Session, tree: Tree, unit: str, day: date) -> Iterator[_Reports]:
    group_key = (Conversation.logged_by, Area.id, Area.name)
    query = (
        select(*group_key, func.min(Conversation.logged_at), func.max(Conversation.logged_at))
        .add_columns(func.sum(Conversation.count))
        .outerjoin_from(Conversation, Area, Area.id == Conversation.area_id)
        .where(_at_door_condition(tree, unit), Conversation.held_on == day)
        .where(Conversation.voided_at.is_(None))
        .group_by(*group_key)
    )
    for logged_by, area_id, name, first, last, count in session.execute(query):
        yield _Reports(logged_by, area_id, name, first, last, {CONVERSATIONS: count})


def _topics(session: Session, tree: Tree, unit: str, day: date) -> list[TopicResult]:
    groups = select(Conversation.topic_group).where(
        _at_door_condition(tree, unit), Conversation.held_on == day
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


def _nearest_day(
    session: Session, tree: Tree, unit: str, day: date, *, is_later: bool
) -> date | None:
    """Return the nearest earlier or later day with a door conversation or a new area assignment."""
    held_on = Conversation.held_on
    assigned_at = AreaAssignment.assigned_at
    nearest = func.min if is_later else func.max
    talked = select(nearest(held_on)).where(
        _at_door_condition(tree, unit),
        Conversation.voided_at.is_(None),
        held_on > day if is_later else held_on < day,
    )
    handed_out = select(nearest(assigned_at)).where(
        subtree_condition(AreaAssignment.unit, tree, unit),
        assigned_at >= clock.local_midnight(day + ONE_DAY)
        if is_later
        else assigned_at < clock.local_midnight(day),
    )
    instant = session.scalar(handed_out)
    days = [
        candidate
        for candidate in (session.scalar(talked), instant and clock.day_of(instant))
        if candidate
    ]
    return (min if is_later else max)(days, default=None)


def _at_door_condition(tree: Tree, unit: str) -> ColumnElement[bool]:
    return and_(Conversation.arena == "door", subtree_condition(Conversation.unit, tree, unit))
