"""Checks who may still send a waiting message, and chooses the chairs who are told of a risk."""

from collections.abc import Collection, Iterable, Mapping
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.domain.organisation.roles import LEADERS
from infra.events import outbox
from infra.programme.current import PROGRAMME
from infra.programme.tree import ROOT, Tree
from infra.security import context
from infra.security.caller import Caller
from infra.validation.fields import HEX_ID
from services.membership.events import MailRequested
from services.membership.member_details.audit_log import record, record_first_of_day
from services.membership.roles.holders import HELD_CONDITION
from services.membership.roles.models import HeldRole


def has_authority(
    session: Session, tree: Tree, author: str | None, unit: str, responsibilities: Collection[str]
) -> bool:
    """Return whether a message's author now has one of the responsibilities, in `unit` or above.

    `author` is a token's subject, or None if unknown. A subject that is not a member's id is the
    operator's, because no route that sends an officer's message is open to connections.
    """
    if author is None or not HEX_ID.match(author):
        return author is not None
    held = select(HeldRole.role).filter_by(member_id=UUID(author))
    roles = session.scalars(held.where(HELD_CONDITION, HeldRole.unit.in_(tree.path(unit)))).all()
    return any(PROGRAMME.responsibilities_of(role).intersection(responsibilities) for role in roles)


def nearest_chairs(session: Session, tree: Tree, unit: str) -> tuple[str, list[UUID]]:
    """Return the nearest unit that has chairs, from `unit` upwards, and those chairs."""
    return nearest_holders(session, tree, unit, LEADERS)


def nearest_holders(
    session: Session, tree: Tree, unit: str, roles: Collection[str]
) -> tuple[str, list[UUID]]:
    holders = _holders(session, tree.path(unit), roles)
    return next(((code, sorted(ids)) for code, ids in holders.items() if ids), (ROOT, []))


def report_export(session: Session, tree: Tree, caller: Caller, unit: str) -> None:
    """Audit an export, and mail the chairs. A connection costs them only one mail a day."""
    if not context.current().is_connection:
        record(session, "list_exported", unit, [None])
    elif record_first_of_day(session, "list_exported", unit):
        # The mail also stands for the day's later exports, which may be of any of its units.
        unit = caller.unit
    else:
        record(session, "list_exported", unit, [None])
        return
    reader_id = caller.person.member_id if caller.person else None
    _, chair_ids = find_overseers(session, tree, reader_id, [caller.unit])
    outbox.append(session, MailRequested(kind="list_exported", to_ids=chair_ids, unit=unit))


def find_overseers(
    session: Session, tree: Tree, reader_id: UUID | None, used_units: Iterable[str]
) -> tuple[str, list[UUID]]:
    """Choose the chairs to tell that `reader_id` read many people's details. Return (unit, chairs).

    `unit` is the lowest unit that contains `used_units` and every unit where the reader has a role.
    The reader therefore cannot choose who is told by choosing which role to use.
    """
    held = select(HeldRole.unit).where(HELD_CONDITION, HeldRole.member_id == reader_id)
    unit = _unit_above_all(tree, [*used_units, *session.scalars(held)])
    return unit, _chairs_to_notify(_holders(session, tree.path(unit), LEADERS), reader_id)


def _unit_above_all(tree: Tree, units: Collection[str]) -> str:
    """Return the lowest unit whose subtree contains all of `units`."""
    path = tree.path(next(iter(units), ROOT))
    return next(
        (unit for unit in path if all(tree.within(covered_unit, unit) for covered_unit in units)),
        ROOT,
    )


def _holders(
    session: Session, units: Collection[str], roles: Collection[str]
) -> dict[str, set[UUID]]:
    holders: dict[str, set[UUID]] = {unit: set() for unit in units}
    query = select(HeldRole.unit, HeldRole.member_id).where(
        HeldRole.role.in_(roles), HeldRole.ended_on.is_(None), HeldRole.unit.in_(units)
    )
    for unit, member_id in session.execute(query):
        holders[unit].add(member_id)
    return holders


def _chairs_to_notify(chairs: Mapping[str, set[UUID]], reader_id: UUID | None) -> list[UUID]:
    """Choose the chairs to tell that `reader_id` read many people's details.

    `chairs` lists them by unit, nearest first, and the nearest are told. If the reader is one of
    those, a higher unit's chairs are told, or else the reader's fellow chairs, or else the reader.
    """
    own, *above = chairs.values()
    choices = [*above, own - {reader_id}, own] if reader_id in own else [own, *above]
    return sorted(next(filter(None, choices), set()))
