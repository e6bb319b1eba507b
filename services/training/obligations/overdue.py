"""Marks training obligations as overdue."""

from datetime import date
from typing import cast

from sqlalchemy import Table, case, exists, select, update
from sqlalchemy.orm import Session

from infra.database.job_records import take_batch
from infra.database.queries import among_condition
from infra.events import outbox
from infra.events.versions import next_version_in_sql
from services.training.known_members import KnownMember
from services.training.obligations.models import EVENT_OF_STATUS, Obligation

# Use the Core table, because the statement takes twice as long through the ORM.
TABLE = cast("Table", Obligation.__table__)


EVENT_FIELDS = ("member_id", "unit", "kind", "opened_on", "due_on", "status", "version")


def mark_overdue(session: Session, today: date, limit: int) -> int:
    """Mark up to `limit` obligations to offer a member training as overdue. Return how many.

    An erased member's obligation is cancelled instead, because nobody can offer them a course. It
    is not cancelled at the erasure, because one branch's figures would then change on that day and
    reveal which branch the member was in.
    """
    due = (
        select(TABLE.c.id)
        .where(TABLE.c.status == "open", TABLE.c.due_order < today)
        .order_by(TABLE.c.due_order, TABLE.c.id)
        .limit(limit)
        .with_for_update(skip_locked=True)
    )
    ids = take_batch(session, due, id_column=Obligation.id)
    erased_condition = exists().where(
        KnownMember.member_id == TABLE.c.member_id, KnownMember.is_erased
    )
    status = case((erased_condition, "cancelled"), else_="overdue")
    change = (
        update(TABLE)
        .where(among_condition(session, TABLE.c.id, ids))
        .values(status=status, version=next_version_in_sql(session, Obligation.version))
        .returning(TABLE.c.id.label("obligation_id"), *(TABLE.c[name] for name in EVENT_FIELDS))
    )
    rows = session.connection().execute(change).mappings().all()
    outbox.append(session, *(EVENT_OF_STATUS[row["status"]](**row) for row in rows))
    # Objects that the session has loaded still have the old values.
    session.expire_all()
    return len(rows)
