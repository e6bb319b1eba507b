"""Sums up one day's door-knocking: the doors visited and the conversations held.

Doors are counted from visits and tallies, which always belong to an area. Conversations are counted
from the conversation reports, which include those of every visit and tally. `day_reports.py` says
which reports a day has.
"""

from collections import Counter, defaultdict
from dataclasses import dataclass, field
from datetime import date, datetime
from typing import Annotated, Any
from uuid import UUID

from marshmallow import ValidationError
from sqlalchemy import Row, Select, func, select
from sqlalchemy.orm import InstrumentedAttribute, Session

from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.fields import IsoDate
from infra.validation.query_strings import UnitQuery
from services.campaign.areas.models import OUTCOMES, Area, AreaAssignment, Visit
from services.campaign.conversations.models import Conversation, TopicCount
from services.campaign.conversations.topic_counts import select_visible_topics
from services.campaign.door_knocking.active_days import (
    active_day_after,
    active_day_before,
    latest_active_day,
)
from services.campaign.door_knocking.day_reports import DayReports
from services.campaign.door_knocking.tallies import Tally
from services.campaign.fields import FIRST_DAY, FIRST_INSTANT

LAST_DAY = date(2100, 12, 31)

RowKey = tuple[str | None, datetime | None]
"""A row's reporter, and the start of its canvass."""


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
    """One volunteer's totals in one canvass, which `POST /conversations/void` can void.

    `logged_by` is null for anonymous reports.
    """

    logged_by: str | None
    canvass_started_at: datetime | None
    """When the canvass began. It is null for the reports that have no known canvass."""
    areas: list[ResultArea]
    doors: int
    conversations: int
    elsewhere: int
    """How many of the conversations were not held at a door."""


@dataclass(frozen=True, kw_only=True)
class TopicResult:
    topic: str
    conversations: int


@dataclass(frozen=True, kw_only=True)
class DoorResultsResponse:
    """One day's door-knocking. `earlier` and `later` are the nearest other days with results.

    `doors` counts the knocks in door-knocking areas. The record of each door is deleted 30 days
    after the pass through its area (the round) ends, but its conversations still count. `topics`
    says what voters talked about, and includes a report only from the day after it was made.
    """

    on: date
    as_of: datetime
    """The results have the reports that had arrived by this instant."""
    earlier: date | None
    later: date | None
    doors: int
    no_answer: int
    declined: int
    return_later: int
    conversations: int
    """All conversations at doors, and those that volunteers' phones have reported elsewhere."""
    elsewhere: int
    """How many of the conversations were not held at a door."""
    reporters: list[ReporterResult]
    topics: list[TopicResult]


@dataclass
class _Totals:
    """The sums of some reports."""

    doors_by_outcome: Counter[str] = field(default_factory=Counter)
    conversations: int = 0
    elsewhere: int = 0
    area_names: dict[UUID, str] = field(default_factory=dict)

    def note_area(self, group: Row[*tuple[Any, ...]]) -> None:
        if group.area_id is not None:
            self.area_names[group.area_id] = group.area_name


def door_results(session: Session, tree: Tree, unit: str, day: date | None) -> DoorResultsResponse:
    """Return a day's results in and below a unit. The default is the latest active day."""
    if day is None:
        day = latest_active_day(session, tree, unit)
    now = clock.now()
    reports = DayReports(tree, unit, day, day, arrived_by=now)
    totals_by_row = _sum_by_row(session, reports)
    doors_by_outcome: Counter[str] = Counter()
    reporters = []
    for key, totals in totals_by_row.items():
        doors_by_outcome.update(totals.doors_by_outcome)
        reporters.append(_describe_reporter(key, totals))
    return DoorResultsResponse(
        on=day,
        as_of=now,
        earlier=active_day_before(session, tree, unit, day),
        later=active_day_after(session, tree, unit, day),
        doors=doors_by_outcome.total(),
        no_answer=doors_by_outcome["no_answer"],
        declined=doors_by_outcome["declined"],
        return_later=doors_by_outcome["return_later"],
        conversations=sum(reporter.conversations for reporter in reporters),
        elsewhere=sum(reporter.elsewhere for reporter in reporters),
        reporters=sorted(reporters, key=_row_order),
        topics=_topics(session, reports),
    )


def _row_order(row: ReporterResult) -> tuple[str, datetime]:
    return (row.logged_by or "", row.canvass_started_at or FIRST_INSTANT)


def _sum_by_row(session: Session, reports: DayReports) -> dict[RowKey, _Totals]:
    """Return each volunteer's totals in each canvass. Anonymous reports have the reporter None."""
    by_row: defaultdict[RowKey, _Totals] = defaultdict(_Totals)
    for group in session.execute(_select_visits(reports)):
        totals = by_row[group.reporter, group.canvass_started_at]
        totals.note_area(group)
        totals.doors_by_outcome[group.outcome] += group.doors
    for group in session.execute(_select_tallies(reports)):
        totals = by_row[group.reporter, group.canvass_started_at]
        totals.note_area(group)
        for outcome in OUTCOMES:
            totals.doors_by_outcome[outcome] += getattr(group, outcome)
    for group in session.execute(_select_conversations(reports)):
        totals = by_row[group.reporter, group.canvass_started_at]
        totals.note_area(group)
        totals.conversations += group.conversations
        if group.arena != "door":
            totals.elsewhere += group.conversations
    return by_row


def _describe_reporter(key: RowKey, totals: _Totals) -> ReporterResult:
    logged_by, canvass_started_at = key
    areas = [ResultArea(id=area_id, name=name) for area_id, name in totals.area_names.items()]
    return ReporterResult(
        logged_by=logged_by,
        canvass_started_at=canvass_started_at,
        areas=sorted(areas, key=lambda area: (area.name, area.id)),
        doors=totals.doors_by_outcome.total(),
        conversations=totals.conversations,
        elsewhere=totals.elsewhere,
    )


def _select_groups(
    reporter: InstrumentedAttribute[Any], canvass: InstrumentedAttribute[Any]
) -> Select[*tuple[Any, ...]]:
    """Begin a query that groups one kind of report by volunteer, canvass and area."""
    return select(
        reporter.label("reporter"), canvass, Area.id.label("area_id"), Area.name.label("area_name")
    ).group_by(reporter, canvass, Area.id, Area.name)


def _select_doors(reports: DayReports, model: type[Visit | Tally]) -> Select[*tuple[Any, ...]]:
    return _select_groups(AreaAssignment.assignee, AreaAssignment.canvass_started_at).where(
        Area.id == AreaAssignment.area_id, reports.doors_condition(model), model.voided_at.is_(None)
    )


def _select_visits(reports: DayReports) -> Select[*tuple[Any, ...]]:
    query = _select_doors(reports, Visit).group_by(Visit.outcome)
    return query.add_columns(Visit.outcome, func.count().label("doors"))


def _select_tallies(reports: DayReports) -> Select[*tuple[Any, ...]]:
    sums = [func.sum(getattr(Tally, outcome)).label(outcome) for outcome in OUTCOMES]
    return _select_doors(reports, Tally).add_columns(*sums)


def _select_conversations(reports: DayReports) -> Select[*tuple[Any, ...]]:
    return (
        _select_groups(Conversation.logged_by, Conversation.canvass_started_at)
        .add_columns(Conversation.arena, func.sum(Conversation.count).label("conversations"))
        .outerjoin_from(Conversation, Area, Area.id == Conversation.area_id)
        .where(reports.conversations_condition(), Conversation.voided_at.is_(None))
        .group_by(Conversation.arena)
    )


def _topics(session: Session, reports: DayReports) -> list[TopicResult]:
    """Count the day's conversations by topic, the most common topic first.

    For the voters' privacy, a report does not store its topics. They are only summed for a group
    of reports (its `topic_group`), and those sums become visible on the next day.
    """
    groups = select(Conversation.topic_group).where(reports.conversations_condition())
    counts = select_visible_topics(TopicCount.topic_group.in_(groups.correlate(None)))
    total = func.sum(counts.c.conversations)
    query = select(counts.c.topic, total).group_by(counts.c.topic)
    rows = session.execute(query.order_by(total.desc(), counts.c.topic))
    return [TopicResult(topic=topic, conversations=count) for topic, count in rows]
