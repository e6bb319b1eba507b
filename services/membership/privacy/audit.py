"""Shows the audit to chairs, and notifies them when a reader passes the daily limit."""

from collections.abc import Collection, Mapping
from dataclasses import dataclass
from datetime import date, datetime
from typing import Annotated
from uuid import NAMESPACE_OID, UUID, uuid5

from sqlalchemy import Select, delete, func, select
from sqlalchemy.orm import Session

from infra import clock
from infra.database import insert_ignore
from infra.database.paging import Page, page
from infra.database.queries import is_within
from infra.events import outbox
from infra.organisation.posts import CHAIR, POSTS
from infra.organisation.tree import ROOT, Tree
from infra.security.caller import Caller
from infra.validation.fields import UnitCode, Word
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import from_attributes
from services.membership.events import MembershipFact
from services.membership.member_record.access_log import Access, Acted, UncheckedReading
from services.membership.member_record.audit_log import AUDIT_KINDS, AuditEntry
from services.membership.member_record.permissions import CONTACTS_SCOPE
from services.membership.member_record.vault import Vault
from services.membership.member_record.views import Names, OfficerResponse
from services.membership.posts.models import Assignment

MAX_PEOPLE_A_DAY = 500
BATCH_SIZE = 200


@dataclass(frozen=True, kw_only=True)
class AuditResponse:
    """An entry in the audit.

    `who` is the subject of the token. If a person acted, that is their member id, and `actor`
    describes them. `member_id` is whom it was done to, and is null for a large read. `member_name`
    is null if that member was erased, or if the caller may not see the name.
    """

    id: UUID
    at: datetime
    kind: Annotated[str, Word(*AUDIT_KINDS)]
    unit: str
    unit_name: str | None
    post: str | None
    member_id: UUID | None
    member_name: str | None
    who: str
    actor: OfficerResponse | None


@dataclass(frozen=True, kw_only=True)
class ReadingLimitPassed(MembershipFact, subject="unit/{unit}"):
    """Somebody with rights in `unit` read the details of more than 500 people on `day`.

    Exports and mailings do not count. `chair_ids` are the members who are to be told.
    """

    unit: UnitCode
    day: date
    chair_ids: list[UUID]


def list_audit(
    session: Session, vault: Vault, tree: Tree, query: UnitPageQuery, caller: Caller
) -> Page[AuditResponse]:
    statement = select(AuditEntry).where(is_within(AuditEntry.unit, tree, query.unit))
    entries = page(session, statement, (AuditEntry.at, AuditEntry.id), query)
    ids = [one for each in entries.items for one in (each.actor_id, each.member_id)]
    names = Names(session, vault, ids if CONTACTS_SCOPE in caller.scopes else ())
    return Page([_describe(each, names, tree, caller) for each in entries.items], entries.next)


def _describe(entry: AuditEntry, names: Names, tree: Tree, caller: Caller) -> AuditResponse:
    """Describe an entry. Who held a post in the caller's units is named even after moving away."""
    name, unit = names.of(entry.member_id), tree.get(entry.unit)
    if name and entry.member_id and entry.kind in ("member_exported", "member_erased"):
        name = name if caller.reaches(tree, names.unit_of(entry.member_id)) else None
    return from_attributes(
        AuditResponse,
        entry,
        unit_name=unit.name if unit else None,
        member_name=name,
        actor=names.officer(tree, entry),
    )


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
