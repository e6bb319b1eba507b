"""Publishes deadline reminders and marks training obligations as overdue."""

from collections.abc import Callable
from datetime import date
from typing import Any, cast

from sqlalchemy import ColumnElement, Table, bindparam, select, update
from sqlalchemy.orm import Session
from sqlalchemy.sql.dml import ReturningUpdate

from infra.database import Row
from infra.events import outbox
from infra.events.event import Fact
from services.training.obligations.events import ObligationDueSoon, ObligationOverdue
from services.training.obligations.models import DUE_SOON, DUE_VERY_SOON, Obligation

# Use the Core table, because these statements take twice as long through the ORM.
TABLE = cast("Table", Obligation.__table__)

NO_REMINDERS = {"remind_on": None, "remind_last_on": None}

EVENT_FIELDS = ("member_id", "unit", "kind", "opened_on", "due_on", "status", "version")


def mark_overdue(session: Session, today: date, limit: int) -> int:
    """Mark up to `limit` open obligations as overdue, and return the count.

    An obligation is overdue if its deadline was before `today`.
    """
    is_late = (TABLE.c.status == "open") & (TABLE.c.due_order < today)
    values = {"status": "overdue", "version": TABLE.c.version + 1, **NO_REMINDERS}
    change = _change_first(limit, is_late, TABLE.c.due_order, values)
    return update_with_events(session, change, ObligationOverdue)


def announce_deadlines(session: Session, today: date, limit: int) -> int:
    """Publish up to `limit` deadline reminders, and return the count.

    An obligation gets one reminder 30 days before its deadline, and another 7 days before. If both
    reminders are due in the same run, only the 7-day reminder is published.
    """
    first, last = TABLE.c.remind_on, TABLE.c.remind_last_on
    # An obligation opened after its deadline gets no reminder, because it becomes overdue
    # immediately.
    not_late = TABLE.c.due_order >= today
    very_soon = _change_first(limit, (last <= today) & not_late, last, NO_REMINDERS)
    count = update_with_events(session, very_soon, ObligationDueSoon, days=DUE_VERY_SOON.days)
    if count == limit:
        return count
    soon = _change_first(limit - count, (first <= today) & not_late, first, {"remind_on": None})
    return count + update_with_events(session, soon, ObligationDueSoon, days=DUE_SOON.days)


def _change_first(
    limit: int, condition: ColumnElement[bool], order: ColumnElement[Any], values: Row
) -> ReturningUpdate[Any]:
    selected = (
        select(TABLE.c.id)
        .where(condition)
        .order_by(order, TABLE.c.id)
        .limit(bindparam("limit", limit))
        .with_for_update(skip_locked=True)
        .cte("selected")
    )
    return (
        update(TABLE)
        .where(TABLE.c.id.in_(select(selected.c.id)))
        .values(values)
        .returning(TABLE.c.id.label("obligation_id"), *(TABLE.c[name] for name in EVENT_FIELDS))
    )


def update_with_events(
    session: Session, change: ReturningUpdate[Any], fact: Callable[..., Fact], **same: Any
) -> int:
    """Run an UPDATE … RETURNING statement, and publish one event per updated row.

    `fact` is the event constructor. It receives the row's columns and any extra keyword arguments.
    Returns the number of updated rows.
    """
    session.flush()
    rows = session.connection().execute(change).mappings().all()
    outbox.append(session, *(fact(**row, **same) for row in rows))
    # Objects that the session has loaded still have the old values.
    session.expire_all()
    return len(rows)
