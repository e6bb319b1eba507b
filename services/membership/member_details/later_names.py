"""Keeps the name that somebody takes after leaving a unit from that unit's officers and members.

A *later name* is one that a member got on or after the day of leaving a unit. For example, Greta
was Malmö's secretary, moves to Stockholm, and changes her name to get away from somebody. Malmö's
logs, activities and courses still have her id, but show no name for it to anybody in Malmö or in
its district. The party's officers see her new name, because she has not left the party.
"""

from collections.abc import Collection, Iterator
from datetime import date
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.domain.organisation.units import load_tree
from infra.security import context
from services.membership.member_details.member import Member
from services.membership.member_details.member_history import PastMembership, Transfer
from services.membership.member_details.merged_records import merged_ids_of


def find_hidden_names(session: Session, member_ids: Collection[UUID]) -> set[UUID]:
    """Return the members with a later name than the caller's unit, or one above it, knew them by.

    Check this before naming a member who may be outside the caller's units.
    """
    query = select(Member).where(Member.id.in_(member_ids), Member.renamed_on.is_not(None))
    renamed = session.scalars(query).all()
    callers_unit = _unit_of_caller(session) if renamed else None
    if callers_unit is None:
        return set()
    tree = load_tree(session)
    hidden_ids = set()
    for member in renamed:
        callers_units_without_member = set(tree.path(callers_unit)) - set(tree.path(member.unit))
        for former_unit in _units_left_before_renaming(session, member):
            if callers_units_without_member.intersection(tree.path(former_unit)):
                hidden_ids.add(member.id)
    return hidden_ids


def _unit_of_caller(session: Session) -> str | None:
    """Return the token's unit, or else the unit of the member who has signed in. A job has none."""
    request = context.current()
    if request.unit or request.person is None:
        return request.unit
    return session.scalar(select(Member.unit).filter_by(id=request.person.member_id))


def _units_left_before_renaming(session: Session, member: Member) -> Iterator[str]:
    """Yield the units that the member left by a transfer, a departure or a duplicate's merge."""
    renamed_on = member.renamed_on or date.min
    record_ids = merged_ids_of(session, member.id)
    transfers = select(Transfer.from_unit).where(Transfer.member_id.in_(record_ids))
    yield from session.scalars(transfers.where(Transfer.on <= renamed_on))
    departures = select(PastMembership.left_unit).where(PastMembership.member_id.in_(record_ids))
    yield from session.scalars(departures.where(PastMembership.left_on <= renamed_on))
    yield from session.scalars(select(Member.unit).where(Member.id.in_(record_ids)))
