"""Conversation counts by topic and month, as of the last midnight in Stockholm."""

from datetime import UTC, datetime, time
from typing import Any

from sqlalchemy import ColumnElement, and_, exists, func, or_, select, true
from sqlalchemy.orm import Session

from infra import clock
from infra.database.paging import Page, page_of_rows
from infra.database.queries import is_within
from infra.organisation.tree import Tree
from services.campaign.conversation_counts.schemas import TopicMonthsQuery
from services.campaign.conversations.models import Conversation, TopicCount


def list_topic_months(
    session: Session, tree: Tree, query: TopicMonthsQuery, *, is_demo: bool = False
) -> Page[Any]:
    """Return conversation counts by topic and month for a unit and the units below it.

    Rows are sorted by topic. Reports logged or voided today do not affect the counts until
    tomorrow, except in the demo, whose households are invented.
    """
    first_month, last_month = query.first_day.replace(day=1), query.last_day.replace(day=1)
    total = func.sum(TopicCount.conversations).label("conversations")
    statement = (
        select(TopicCount.month, TopicCount.topic, total)
        .where(
            TopicCount.month.between(first_month, last_month),
            is_within(TopicCount.unit, tree, query.unit),
            true() if is_demo else is_topic_visible(),
        )
        .group_by(TopicCount.month, TopicCount.topic)
    )
    key = (TopicCount.topic, TopicCount.month)
    return page_of_rows(session, statement, key, query, ascending=True)


def is_topic_visible() -> ColumnElement[bool]:
    """Build a filter for the rows of `TopicCount` that counted at the last midnight.

    Topics are counted per group of reports (see `TopicCount`). A voided report still counts until
    its whole group is voided. Otherwise the drop in the counts would reveal one household's topics.
    """
    today = clock.today()
    midnight = datetime.combine(today, time(), clock.STOCKHOLM).astimezone(UTC)
    had_valid_report = exists().where(
        Conversation.topic_group == TopicCount.topic_group,
        or_(Conversation.voided_at.is_(None), Conversation.voided_at >= midnight),
    )
    return and_(TopicCount.logged_on < today, had_valid_report)
