"""Remembers the programme that was last applied, and finds what a new `units.csv` changes.

There are three versions of a unit: the stored unit, its row in the file now, and the row that was
last applied. A stored value is updated only if the two rows differ, so that a restart does not undo
changes made in the browser. For example, an officer renames "Malmö" to "Malmö stad", and the file
later gets a new population for Malmö. Only the population is then updated, because the name in the
file is the same as last time.
"""

from collections.abc import Sequence
from dataclasses import asdict, dataclass, field
from typing import Any

from sqlalchemy import JSON
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base
from infra.programme.model import Unit as ListedUnit
from infra.programme.tree import KINDS, Node, Tree

UNIT_FIELDS = ("name", "parent", "population")


class AppliedProgramme(Base):
    """A snapshot of the last applied programme, in one row, used to detect later changes to it."""

    __tablename__ = "applied_programme"

    id: Mapped[int] = mapped_column(primary_key=True)
    units: Mapped[dict[str, dict[str, Any]]] = mapped_column(JSON)
    """The rows of `units.csv`, by code."""
    roles: Mapped[dict[str, list[str]]] = mapped_column(JSON)
    """The responsibilities of each role."""
    country: Mapped[dict[str, Any]] = mapped_column(JSON)
    commitments: Mapped[dict[str, list[Any]]] = mapped_column(JSON)
    """For each duty that the programme gives units, the rules that mark it as fulfilled."""


@dataclass
class UnitChanges:
    """The changes that a new list of units makes. Parents come before their children."""

    new: list[ListedUnit] = field(default_factory=list)
    updates: dict[str, dict[str, Any]] = field(default_factory=dict)
    """The new field values of each changed unit, by unit code."""
    merges: dict[str, str] = field(default_factory=dict)
    """Maps the code of each merged unit to the code of the unit that takes over."""
    removed: list[str] = field(default_factory=list)


def read_applied(session: Session) -> AppliedProgramme:
    empty = AppliedProgramme(id=1, units={}, roles={}, country={}, commitments={})
    return session.get(AppliedProgramme, 1) or empty


def compare_units(tree: Tree, applied: AppliedProgramme, rows: Sequence[ListedUnit]) -> UnitChanges:
    """Compare each row of `units.csv` with the row that was last applied, and the stored unit."""
    changes = UnitChanges()
    open_codes = {node.code for node in tree if node.open}
    parents_first = sorted(rows, key=lambda row: (KINDS.index(row.kind), row.code))
    for row in parents_first:
        stored = tree.get(row.code)
        last_row = applied.units.get(row.code)
        if row.merged_into is not None:
            if row.code in open_codes:
                changes.merges[row.code] = row.merged_into
        elif stored is None:
            # An unchanged row without a stored unit was left out on purpose, by the demo.
            if last_row != asdict(row):
                changes.new.append(row)
        elif values := _values_to_update(stored, row, last_row):
            changes.updates[row.code] = values
    deleted_rows = applied.units.keys() - {row.code for row in rows}
    changes.removed = sorted(deleted_rows & open_codes)
    return changes


def _values_to_update(
    stored: Node, row: ListedUnit, last_row: dict[str, Any] | None
) -> dict[str, Any]:
    """Return the values that have changed in the file, and that the stored unit lacks."""
    in_file: dict[str, Any] = {name: getattr(row, name) for name in UNIT_FIELDS}
    if last_row is None or last_row["merged_into"] is not None:
        # A row that is new, or no longer merged, replaces the whole unit and reopens it.
        changed_in_file = in_file | {"open": True}
    elif stored.open:
        changed_in_file = {
            name: value for name, value in in_file.items() if value != last_row[name]
        }
    else:
        return {}  # The unit was closed in the browser, and stays closed.
    return {
        name: value for name, value in changed_in_file.items() if value != getattr(stored, name)
    }
