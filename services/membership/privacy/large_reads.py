"""Alerts the chairs if an officer or a system reads too many people's details in one day.

`log_access` queues an `UncheckedReading` for each reading that counts towards the limit. A job
takes those rows, counts that reader's day in the access log, and reports each reader once a day.
"""

from datetime import date
from uuid import NAMESPACE_OID, UUID, uuid5

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra.database import insert_ignore
from infra.database.job_records import take_batch
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Tree
from services.membership.events import MailRequested
from services.membership.member_details.access_log import Access, UncheckedReading, is_over_limit
from services.membership.member_details.audit_log import AuditEntry
from services.membership.roles.oversight import find_overseers

BATCH_SIZE = 200


def check_readings(session: Session, tree: Tree) -> bool:
    """Report anybody who read too many people's details in a day. Returns whether work remains."""
    query = select(UncheckedReading).order_by(UncheckedReading.id).limit(BATCH_SIZE)
    unchecked = take_batch(
        session, query.with_for_update(skip_locked=True), id_column=UncheckedReading.who
    )
    for day, who in sorted({(reading.day, reading.who) for reading in unchecked}):
        entry_id = uuid5(NAMESPACE_OID, f"reading/{day}/{who}")
        is_reported = session.get(AuditEntry, entry_id) is not None
        if not is_reported and is_over_limit(session, who, day):
            _report(session, tree, entry_id, day, who)
    ids = [reading.id for reading in unchecked]
    session.execute(delete(UncheckedReading).where(UncheckedReading.id.in_(ids)))
    return len(ids) == BATCH_SIZE


def _report(session: Session, tree: Tree, entry_id: UUID, day: date, who: str) -> None:
    """Add an audit entry, and mail the chairs unless another process has just added it."""
    readings = select(Access).where(Access.counted_on == day, Access.who == who)
    latest = session.scalars(readings.order_by(Access.at.desc()).limit(1)).one()
    token_units = session.scalars(readings.with_only_columns(Access.who_unit).distinct())
    acted_in = [code for code in token_units if code]
    unit, chair_ids = find_overseers(session, tree, latest.actor_id, acted_in)
    entry = {
        "id": entry_id,
        "at": clock.now(),
        "kind": "reading_limit_passed",
        "unit": unit,
        "who": latest.who,
        "who_roles": latest.who_roles,
        "who_unit": latest.who_unit,
    }
    if insert_ignore(session, AuditEntry, [entry]):
        outbox.append(
            session, MailRequested(kind="large_read", to_ids=chair_ids, unit=unit, day=day)
        )
