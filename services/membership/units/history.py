"""The parent of each unit, day by day."""

from collections.abc import Iterable, Sequence
from datetime import date

from sqlalchemy import ForeignKey, String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, insert_ignore
from infra.organisation.unit_history import Place, resolve_places
from infra.organisation.units import Unit


class UnitVersion(Base):
    """The parent in each version of a unit; versions from before this table are missing."""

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
    """The unit's parents over time, earliest first. A later version replaces what follows it."""
    query = select(UnitVersion.valid_from, UnitVersion.parent).where(UnitVersion.unit == unit)
    rows = session.execute(query.order_by(UnitVersion.version))
    return resolve_places(Place(*row) for row in rows)


def versions_after_move(history: Sequence[Place], on: date, parent: str) -> list[Place]:
    """The versions to publish so that the unit is below `parent` from the day `on`.

    The move holds until the next one in the history. Returns nothing if the unit is there already.
    """
    earlier = [each for each in history if each.valid_from <= on] or [history[0]]
    if earlier[-1].parent == parent:
        return []
    later = [each for each in history if each.valid_from > on]
    if later and later[0].parent == parent:
        # The unit moved there earlier than was known.
        later = later[1:]
    versions = [Place(on, parent), *later]
    if history[-1].parent == parent:
        # A version with the same parent as the one before is no move: publish the old parent first.
        versions.insert(0, Place(on, earlier[-1].parent))
    return versions
