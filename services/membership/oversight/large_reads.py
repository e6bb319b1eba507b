"""Notices who reads the details of many people in one day, and which chairs to tell."""

from collections.abc import Collection, Mapping
from datetime import date
from uuid import NAMESPACE_OID, UUID, uuid5

from sqlalchemy import Select, delete, func, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database import insert_ignore
from infra.events import outbox
from infra.organisation.posts import CHAIR, POSTS
from infra.organisation.tree import ROOT, Tree
from services.membership.assignments.models import Assignment
from services.membership.audit.events import ReadingLimitPassed
from services.membership.audit.models import AuditEntry
from services.membership.personal_data.access_log import Access, UncheckedReading
from services.membership.personal_data.actors import Acted

MAX_PEOPLE_A_DAY = 500
BATCH_SIZE = 200


def check_readings(session: Session, tree: Tree) -> bool:
    """Check the readers of some unchecked requests. Returns whether more may be waiting."""
    query = select(UncheckedReading).order_by(UncheckedReading.id).limit(BATCH_SIZE)
    unchecked = session.scalars(query.with_for_update(skip_locked=True)).all()
    for day, who in sorted({(each.day, each.who) for each in unchecked}):
        entry_id = uuid5(NAMESPACE_OID, f"reading/{day}/{who}")
        readings = select(Access).where(Access.counted_on == day, Access.who == who)
        if session.get(AuditEntry, entry_id) is None and _is_over_limit(session, readings):
            _report(session, tree, entry_id, day, readings)
    ids = [each.id for each in unchecked]
    session.execute(delete(UncheckedReading).where(UncheckedReading.id.in_(ids)))
    return len(ids) == BATCH_SIZE


def _is_over_limit(session: Session, readings: Select[Access]) -> bool:
    people = readings.with_only_columns(Access.member_id).distinct().limit(MAX_PEOPLE_A_DAY + 1)
    count = session.execute(select(func.count()).select_from(people.subquery())).scalar_one()
    return count > MAX_PEOPLE_A_DAY


def _report(
    session: Session, tree: Tree, entry_id: UUID, day: date, readings: Select[Access]
) -> None:
    latest = session.scalars(readings.order_by(Access.at.desc()).limit(1)).one()
    used = session.scalars(readings.with_only_columns(Access.who_unit).distinct())
    # All of the reader's posts count, so that they cannot choose which chair is told.
    unit = _unit_above_all(tree, [*filter(None, used), *_units_of_posts(session, latest)])
    entry = {
        "id": entry_id,
        "at": clock.now(),
        "kind": "reading_limit_passed",
        "unit": unit,
        "who": latest.who,
        "who_posts": latest.who_posts,
        "who_unit": latest.who_unit,
    }
    if insert_ignore(session, AuditEntry, [entry]):
        chair_ids = _chairs_to_notify(_chairs(session, tree.path(unit)), latest.actor_id)
        outbox.append(session, ReadingLimitPassed(unit=unit, day=day, chair_ids=chair_ids))


def _units_of_posts(session: Session, reading: Acted) -> Collection[str]:
    query = select(Assignment.unit).where(Assignment.role.in_(POSTS), Assignment.ended_on.is_(None))
    return session.scalars(query.where(Assignment.member_id == reading.actor_id)).all()


def _unit_above_all(tree: Tree, units: Collection[str]) -> str:
    """Return the lowest unit that has all of these within it."""
    path = tree.path(next(iter(units), ROOT))
    return next((top for top in path if all(tree.within(each, top) for each in units)), ROOT)


def _chairs(session: Session, units: Collection[str]) -> dict[str, set[UUID]]:
    chairs: dict[str, set[UUID]] = {unit: set() for unit in units}
    query = select(Assignment.unit, Assignment.member_id).where(
        Assignment.role == CHAIR, Assignment.ended_on.is_(None), Assignment.unit.in_(units)
    )
    for unit, member_id in session.execute(query):
        chairs[unit].add(member_id)
    return chairs


def _chairs_to_notify(chairs: Mapping[str, set[UUID]], reader_id: UUID | None) -> list[UUID]:
    """Choose the nearest chairs above the reader. `chairs` begins with the reader's unit.

    A chair with nobody above is reported to the unit's other chairs, or else to themselves.
    """
    own, *above = chairs.values()
    choices = [*above, own - {reader_id}, own] if reader_id in own else [own, *above]
    return sorted(next(filter(None, choices), set()))
