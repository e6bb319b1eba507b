"""Conversation counts by topic and month, as of the last local midnight."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from datetime import date
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy import ColumnElement, and_, exists, func, or_, select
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
        for topic in {PROGRAMME.topic_aliases.get(word, word) for word in topics[report.id]}:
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


def list_topic_months(session: Session, tree: Tree, query: TopicMonthsQuery) -> Page[Any]:
    """Return conversation counts by topic and month for a unit and the units below it.

    Rows are sorted by topic. Reports logged or voided today do not affect the counts until
    tomorrow, so that watching the counts cannot reveal what one household said.
    """
    first_month = query.first_day.replace(day=1)
    last_month = query.last_day.replace(day=1)
    total = func.sum(TopicCount.conversations).label("conversations")
    statement = (
        select(TopicCount.month, TopicCount.topic, total)
        .where(
            TopicCount.month.between(first_month, last_month),
            subtree_condition(TopicCount.unit, tree, query.unit),
            visible_topic_condition(),
        )
        .group_by(TopicCount.month, TopicCount.topic)
    )
    key = (TopicCount.topic, TopicCount.month)
    return page_of_rows(session, statement, key, query, ascending=True)


def visible_topic_condition() -> ColumnElement[bool]:
    """Return a SQL filter for the topic counts that may be shown, as of the last midnight.

    A count covers several reports, such as one volunteer's day in an area, and is hidden only when
    all are voided. Subtracting a single voided report would reveal the topics raised at that door.
    """
    today = clock.today()
    midnight = clock.local_midnight(today)
    valid_report_condition = exists().where(
        Conversation.topic_group == TopicCount.topic_group,
        or_(Conversation.voided_at.is_(None), Conversation.voided_at >= midnight),
    )
    return and_(TopicCount.logged_on < today, valid_report_condition)
