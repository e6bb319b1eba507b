from datetime import date
from typing import Any

from sqlalchemy import ColumnElement, Row, Select, func, select
from sqlalchemy.orm import Session

from infra.database.paging import Page, page, page_of_rows
from infra.database.queries import bool_filter, equality_filters, subtree_condition
from infra.programme.tree import Tree
from infra.security import context
from services.campaign.counter_reports.models import CounterReport
from services.campaign.counter_reports.schemas import CounterReportsQuery

EXPORT_COLUMNS = ("id", "counter", "unit", "day", "count", "entered_by", "logged_at", "voided_at")
NEWEST_FIRST = (CounterReport.day, CounterReport.logged_at, CounterReport.id)
INDEX_ORDER = (CounterReport.day, CounterReport.id)
"""The order for a program that copies all reports. No page needs a whole day to be sorted."""


def list_reports(session: Session, tree: Tree, query: CounterReportsQuery) -> Page[CounterReport]:
    statement = select(CounterReport).where(*_conditions(tree, query))
    key = INDEX_ORDER if context.current().needs_fixed_order else NEWEST_FIRST
    return page(session, statement, key, query, is_key_fixed=True)


def export_rows(session: Session, tree: Tree, query: CounterReportsQuery) -> Page[Row[Any]]:
    """Return the same reports as `list_reports`, as rows of `EXPORT_COLUMNS`."""
    columns = [getattr(CounterReport, name) for name in EXPORT_COLUMNS]
    statement = select(*columns).where(*_conditions(tree, query))
    return page_of_rows(session, statement, INDEX_ORDER, query)


def _conditions(tree: Tree, query: CounterReportsQuery) -> list[ColumnElement[bool]]:
    conditions = [
        subtree_condition(CounterReport.unit, tree, query.unit),
        CounterReport.day.between(query.first_day or date.min, query.last_day or date.max),
        *equality_filters(CounterReport, query, "counter"),
        bool_filter(CounterReport.voided_at.is_not(None), query.voided),
    ]
    if query.sent_by_me:
        conditions.append(CounterReport.created_by_caller_condition())
    return conditions


def select_reported_sums() -> Select[date, str, str, int]:
    """Select the sums by day, unit and counter, earliest first, for `samtal verify`."""
    key = (CounterReport.day, CounterReport.unit, CounterReport.counter)
    query = select(*key, func.sum(CounterReport.count)).where(CounterReport.voided_at.is_(None))
    return query.group_by(*key).order_by(CounterReport.day)
