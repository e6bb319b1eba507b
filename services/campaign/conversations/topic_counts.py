"""Conversation counts by topic and month, as of the last local midnight."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from datetime import date
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy import (
    ColumnElement,
    Subquery,
    case,
    delete,
    exists,
    func,
    select,
    union_all,
    update,
)
from sqlalchemy.orm import Session

from infra.database import increment_all
from infra.database.paging import Page, page_of_rows
from infra.database.queries import subtree_condition
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from infra.validation.fields import IsoDate
from infra.validation.query_strings import DaysQuery, UnitPageQuery
from services.campaign.conversations.models import Conversation, TopicCount
from services.campaign.fields import FIRST_DAY


def _eleven_months_ago() -> date:
    return clock.add_months(clock.today().replace(day=1), -11)


@dataclass(frozen=True, kw_only=True)
class TopicMonthsQuery(DaysQuery, UnitPageQuery):
    """Selects the months between `from` and `to`, inclusive.

    The default is the last twelve months.
    """

    first_day: Annotated[date, IsoDate(FIRST_DAY, data_key="from")] = field(
        default_factory=_eleven_months_ago
    )
    last_day: Annotated[date, IsoDate(FIRST_DAY, data_key="to")] = field(
        default_factory=clock.today
    )


@dataclass(frozen=True, kw_only=True)
class TopicMonthResponse:
    month: date
    topic: str
    conversations: int


def count_topics(
    session: Session, reports: Iterable[Conversation], topics: Mapping[UUID, list[str]]
) -> None:
    """Increment the topic counts for new reports.

    `topics` maps each report id to the report's topics.
    """
    counts: dict[tuple[UUID | None, str], TopicCount] = {}
    for report in reports:
        for topic in _without_aliases(topics[report.id]):
            key = (report.topic_group, topic)
            if key not in counts:
                counts[key] = TopicCount(
                    topic_group=report.topic_group,
                    topic=topic,
                    unit=report.unit,
                    month=report.held_on.replace(day=1),
                    logged_on=clock.day_of(report.logged_at),
                    conversations=0,
                )
            counts[key].conversations += report.count
    increment_all(session, TopicCount, list(counts.values()), "conversations")


def uncount_topics(session: Session, door_report_id: UUID, topics: Iterable[str]) -> None:
    """Take the topics of a door's undone conversation out of its group's sums.

    Only the volunteer's phone knows them. A sum that is already shown is left as it is, because its
    change would reveal what was said at the door. The caller must have locked the door's area.
    """
    groups = select(Conversation.topic_group).filter_by(door_report_id=door_report_id)
    conditions = (
        TopicCount.topic_group.in_(groups),
        TopicCount.topic.in_(_without_aliases(topics)),
        TopicCount.logged_on >= clock.today(),
    )
    session.execute(delete(TopicCount).where(*conditions, TopicCount.conversations <= 1))
    lowered = update(TopicCount).values(conversations=TopicCount.conversations - 1)
    session.execute(lowered.where(*conditions))


def uncount_emptied_groups(session: Session, voided: Iterable[Conversation]) -> None:
    """Delete the sums of the areas' groups that have no valid report left.

    Otherwise a report that joins such a group later today would make its old topics count again.
    Sums that are already shown stay, since their groups get no new reports. The caller must have
    locked the reports' areas.
    """
    groups = {report.topic_group for report in voided if report.area_id is not None}
    if not groups:
        return
    has_valid_condition = exists().where(
        Conversation.topic_group == TopicCount.topic_group, Conversation.voided_at.is_(None)
    )
    is_unseen_condition = TopicCount.logged_on >= clock.today()
    emptied = delete(TopicCount).where(TopicCount.topic_group.in_(groups), ~has_valid_condition)
    session.flush()
    session.execute(emptied.where(is_unseen_condition))


def _without_aliases(words: Iterable[str]) -> set[str]:
    return {PROGRAMME.topic_aliases.get(word, word) for word in words}


def list_topic_months(session: Session, tree: Tree, query: TopicMonthsQuery) -> Page[Any]:
    """Return conversation counts by topic and month for a unit and the units below it.

    Rows are sorted by topic. Reports logged or voided today do not affect the counts until
    tomorrow, so that watching the counts cannot reveal what one household said.
    """
    first_month = query.first_day.replace(day=1)
    last_month = query.last_day.replace(day=1)
    counts = select_visible_topics(
        TopicCount.month.between(first_month, last_month),
        subtree_condition(TopicCount.unit, tree, query.unit),
    )
    total = func.sum(counts.c.conversations).label("conversations")
    key = (counts.c.topic, counts.c.month)
    statement = select(counts.c.month, counts.c.topic, total).group_by(*key)
    return page_of_rows(session, statement, key, query, ascending=True)


def select_visible_topics(*conditions: ColumnElement[bool]) -> Subquery:
    """Select the `month`, `topic` and `conversations` of topic counts, as of the last midnight.

    A count covers a group of reports, such as one volunteer's day in an area. Subtracting one
    voided report's topics would reveal what was said at that door. Instead, a topic counts at most
    as many conversations as the group has left, which is the same whichever report was voided.
    """
    today = clock.today()
    midnight = clock.local_midnight(today)
    left = func.sum(Conversation.count)
    limited = case((TopicCount.conversations < left, TopicCount.conversations), else_=left)
    # With a join instead, PostgreSQL reads all conversations even for a single branch.
    conversations = select(limited).where(
        Conversation.topic_group == TopicCount.topic_group,
        Conversation.voided_at.is_(None) | (Conversation.voided_at >= midnight),
        # A correction is the only report that joins a group after the group's day.
        Conversation.corrects.is_(None) | (Conversation.logged_at < midnight),
    )
    # Few groups have a voided report, and the others' counts need no limit.
    has_voided_condition = exists().where(
        Conversation.topic_group == TopicCount.topic_group, Conversation.voided_at.is_not(None)
    )
    topics = select(TopicCount.month, TopicCount.topic)
    topics = topics.where(*conditions, TopicCount.logged_on < today)
    whole_counts = topics.add_columns(TopicCount.conversations).where(~has_voided_condition)
    limited_counts = (
        topics.add_columns(conversations.correlate(TopicCount).label("conversations"))
        .where(has_voided_condition)
        .cte()
        .prefix_with("MATERIALIZED")
    )
    remaining_counts = select(limited_counts).where(limited_counts.c.conversations.is_not(None))
    return union_all(whole_counts, remaining_counts).subquery()
