"""Reads a unit's history of parents, and decides which versions to publish when the unit moves.

A `Place(valid_from, parent)` says which parent a unit has from a certain day. Each service derives
a unit's places from the unit's published versions, with `resolve_places`.
"""

from collections.abc import Sequence
from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.domain.organisation.unit_history import Place, resolve_places
from services.membership.member_details.unit_versions import UnitVersion


def parent_history(session: Session, unit: str) -> list[Place]:
    """Return the unit's parents over time, earliest first."""
    query = select(UnitVersion.valid_from, UnitVersion.parent).where(UnitVersion.unit == unit)
    rows = session.execute(query.order_by(UnitVersion.version))
    return resolve_places(Place(*row) for row in rows)


def places_for_move(history: Sequence[Place], on: date, parent: str) -> list[Place]:
    """Return the places to publish, one version each, for a move to `parent` on the day `on`.

    A new move is just one place. A backdated move can need more, because of how every service
    reads the versions:

    1. A version with a new parent erases the history from its day onwards.
    2. A version with the same parent as the latest one is ignored, as it may be only a renaming.

    For example, a unit has been below A since January, and below B since June:

        move in March   places
        to A            none, because the unit was already there
        to C            C from March, which erases June's move, and so B from June again
        to B            A from March, only to avoid rule 2, and then B from March
    """
    parent_on_day = history[0].parent
    for place in history:
        if place.valid_from <= on:
            parent_on_day = place.parent
    if parent_on_day == parent:
        return []
    later_moves = [place for place in history if place.valid_from > on]
    if later_moves and later_moves[0].parent == parent:
        # The next recorded move goes to the same parent, so this earlier move replaces it.
        later_moves = later_moves[1:]
    versions = [Place(on, parent), *later_moves]
    would_be_ignored = history[-1].parent == parent  # By rule 2.
    if would_be_ignored:
        return [Place(on, parent_on_day), *versions]
    return versions
