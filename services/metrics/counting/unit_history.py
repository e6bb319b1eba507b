"""Records each unit's parent over time, so that a count reaches the ancestors of its own day."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from datetime import date
from typing import NamedTuple

from sqlalchemy import String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, insert_ignore
from infra.domain.organisation.unit_history import Place, resolve_places
from infra.domain.organisation.units import UnitData
from infra.events.event import Event


class UnitVersion(Base):
    """Records a unit's parent from the date `valid_from` onwards."""

    __tablename__ = "metrics_unit_version"

    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    version: Mapped[int] = mapped_column(primary_key=True)
    parent: Mapped[str | None] = mapped_column(String(64))
    valid_from: Mapped[date]


class PathChange(NamedTuple):
    """The ancestors that a unit lost and gained on one day, as when a branch changes district."""

    day: date
    lost: set[str]
    gained: set[str]


class UnitHistory:
    """The parent of every unit over time. Threads can share it, since only its cache changes.

    It is built from rows of `UnitVersion`. A unit's "path" is the unit followed by its ancestors,
    such as ("1280", "skane", "SE"). A `Place` is a parent and the day from which it applies.
    """

    def __init__(self, rows: Iterable[tuple[str, int, str | None, date]]) -> None:
        versions: dict[str, list[tuple[int, str | None, date]]] = defaultdict(list)
        for unit, version, parent, valid_from in rows:
            versions[unit].append((version, parent, valid_from))
        self._places = {unit: _places(unit_versions) for unit, unit_versions in versions.items()}
        self._parents: dict[str, set[str]] = defaultdict(set)
        self._children: dict[str, set[str]] = defaultdict(set)
        for unit, places in self._places.items():
            for place in places:
                if place.parent is not None:
                    self._parents[unit].add(place.parent)
                    self._children[place.parent].add(unit)
        self._fixed_paths: dict[str, tuple[str, ...] | None] = {}

    def path(self, unit: str, day: date) -> tuple[str, ...]:
        """Return the unit and its ancestors on `day`, stopping where the parent is unknown."""
        return self._fixed_path(unit) or self._trace_path(unit, day)

    def path_changes(self, unit: str, *, after: date) -> Iterator[PathChange]:
        """Yield how the unit's ancestors changed after a day, earliest first."""
        if self._fixed_path(unit) is not None:
            return
        all_ancestors = _reachable(unit, self._parents)
        days = {place.valid_from for code in all_ancestors for place in self._places.get(code, ())}
        old_path = set(self.path(unit, after))
        for day in sorted(day for day in days if day > after):
            new_path = set(self.path(unit, day))
            yield PathChange(day, lost=old_path - new_path, gained=new_path - old_path)
            old_path = new_path

    def moves(self, first: date, last: date) -> list[tuple[date, str]]:
        """Return the day and the unit of each change of parent in the period, in order."""
        return sorted(
            (place.valid_from, unit)
            for unit, places in self._places.items()
            for place in places[1:]
            if first <= place.valid_from <= last
        )

    def below(self, unit: str) -> set[str]:
        """Return the unit and every unit that has ever been below it."""
        return _reachable(unit, self._children)

    def _trace_path(self, unit: str, day: date) -> tuple[str, ...]:
        path: list[str] = []
        code: str | None = unit
        while code is not None and code not in path:
            path.append(code)
            code = self._parent(code, day)
        return tuple(path)

    def _parent(self, unit: str, day: date) -> str | None:
        parent = None
        for place in self._places.get(unit, ()):
            if place.valid_from > day:
                break
            parent = place.parent
        return parent

    def _fixed_path(self, unit: str) -> tuple[str, ...] | None:
        """Return the unit's path, or None if the unit or an ancestor has ever moved.

        This cache only saves time: most units have the same path on every day.
        """
        if unit not in self._fixed_paths:
            path = self._trace_path(unit, date.max)
            is_fixed = all(self._has_fixed_parent(code) for code in path)
            self._fixed_paths[unit] = path if is_fixed else None
        return self._fixed_paths[unit]

    def _has_fixed_parent(self, unit: str) -> bool:
        places = self._places.get(unit, ())
        return all(place.valid_from == date.min for place in places) and len(places) <= 1


def store_unit_versions(session: Session, events: Iterable[Event[UnitData]]) -> set[str]:
    """Store the unit versions from events, and return the units that got a new version.

    The events may arrive in any order.
    """
    new_versions = [
        UnitVersion(
            unit=event.data.code,
            version=event.data.version,
            parent=event.data.parent,
            valid_from=event.data.valid_from,
        )
        for event in events
    ]
    return insert_ignore(session, UnitVersion, new_versions, returning="unit")


def load_history(session: Session) -> UnitHistory:
    query = select(
        UnitVersion.unit, UnitVersion.version, UnitVersion.parent, UnitVersion.valid_from
    )
    return UnitHistory(session.execute(query))


def _reachable(unit: str, neighbours: Mapping[str, set[str]]) -> set[str]:
    """Return the unit, its neighbours, their neighbours, and so on."""
    reached: set[str] = set()
    waiting = [unit]
    while waiting:
        code = waiting.pop()
        if code not in reached:
            reached.add(code)
            waiting.extend(neighbours.get(code, ()))
    return reached


def _places(versions: list[tuple[int, str | None, date]]) -> list[Place]:
    # A unit's first parent also applies to all days before the unit was registered.
    return resolve_places(
        Place(date.min if version == 1 else valid_from, parent)
        for version, parent, valid_from in sorted(versions, key=lambda row: row[0])
    )
