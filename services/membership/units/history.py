"""Tracks each unit's parent over time."""

from collections.abc import Iterable, Sequence
from datetime import date

from sqlalchemy import ForeignKey, String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, insert_ignore
from infra.organisation.unit_history import Place, resolve_places
from infra.organisation.units import Unit


class UnitVersion(Base):
    """Records which parent a unit had in a given version of the unit."""

    __tablename__ = "unit_version"

    unit: Mapped[str] = mapped_column(ForeignKey("unit.code"), primary_key=True)
    version: Mapped[int] = mapped_column(primary_key=True)
    parent: Mapped[str | None] = mapped_column(String(64))
    valid_from: Mapped[date]


def store_versions(session: Session, units: Iterable[Unit]) -> None:
    versions = [
        UnitVersion(
            unit=unit.code, version=unit.version, parent=unit.parent, valid_from=unit.valid_from
        )
        for unit in units
    ]
    insert_ignore(session, UnitVersion, versions, "unit")


def parent_history(session: Session, unit: str) -> list[Place]:
    """Return the unit's parents over time, earliest first.

    A backdated version overrides all previously recorded versions with the same or a later
    effective date.
    """
    query = select(UnitVersion.valid_from, UnitVersion.parent).where(UnitVersion.unit == unit)
    rows = session.execute(query.order_by(UnitVersion.version))
    return resolve_places(Place(*row) for row in rows)


def versions_after_move(history: Sequence[Place], on: date, parent: str) -> list[Place]:
    """Return the unit versions needed to record a move to a new parent on a given date.

    Moves with later dates are preserved. The list is empty if the unit already had that parent on
    that date.
    """
    earlier = [each for each in history if each.valid_from <= on] or [history[0]]
    if earlier[-1].parent == parent:
        return []
    later = [each for each in history if each.valid_from > on]
    if later and later[0].parent == parent:
        # The next recorded move goes to the same parent, so this move replaces it with an earlier
        # date.
        later = later[1:]
    versions = [Place(on, parent), *later]
    if history[-1].parent == parent:
        # A version only counts as a move if its parent differs from the previous version's, so
        # publish the old parent first.
        versions.insert(0, Place(on, earlier[-1].parent))
    return versions
