from datetime import date, timedelta
from typing import Any

from sqlalchemy import ColumnElement, Row, select
from sqlalchemy.orm import Session

from infra.database.paging import Page, page, page_of_rows
from infra.database.queries import bool_filter, equality_filters, subtree_condition
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.security import context
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.schemas import ConversationsQuery

EXPORT_COLUMNS = (
    "id",
    "unit",
    "arena",
    "held_on",
    "count",
    "campaign_id",
    "logged_by",
    "workplace",
    "corrects",
    "logged_at",
    "voided_at",
    "void_reason",
)
NEWEST_FIRST = (Conversation.held_on, Conversation.logged_at, Conversation.id)
"""The id of a report from a door is a hash, and so cannot order a day's reports."""
INDEX_ORDER = (Conversation.held_on, Conversation.id)
"""The order for a program that copies all reports. No page needs a whole day to be sorted."""


def list_conversations(
    session: Session, tree: Tree, query: ConversationsQuery
) -> Page[Conversation]:
    statement = select(Conversation).where(*_conditions(tree, query))
    key = INDEX_ORDER if context.current().needs_fixed_order else NEWEST_FIRST
    return page(session, statement, key, query, is_key_fixed=True)


def export_rows(session: Session, tree: Tree, query: ConversationsQuery) -> Page[Row[Any]]:
    """Return the same reports as `list_conversations`, as rows of `EXPORT_COLUMNS`."""
    columns = [getattr(Conversation, name) for name in EXPORT_COLUMNS]
    statement = select(*columns).where(*_conditions(tree, query))
    return page_of_rows(session, statement, NEWEST_FIRST, query)


def _conditions(tree: Tree, query: ConversationsQuery) -> list[ColumnElement[bool]]:
    conditions = [
        subtree_condition(Conversation.unit, tree, query.unit),
        Conversation.held_on.between(query.first_day or date.min, query.last_day or date.max),
        *equality_filters(Conversation, query, "arena", "campaign_id", "workplace"),
        bool_filter(Conversation.voided_at.is_not(None), query.voided),
    ]
    if query.sent_by_me:
        conditions.append(Conversation.created_by_caller_condition())
    if query.logged_from:
        conditions.append(Conversation.logged_at >= clock.local_midnight(query.logged_from))
    if query.logged_to and query.logged_to < date.max:
        day_after = query.logged_to + timedelta(days=1)
        conditions.append(Conversation.logged_at < clock.local_midnight(day_after))
    return conditions
