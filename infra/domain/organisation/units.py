"""Maintains each service's local copy of the unit tree.

The membership service owns the tree. Other services copy it from `unit_registered` and
`unit_changed` events, so they can answer requests without calling membership.

`apply_unit_events` stores the copy, and every change gives the tree a new `TreeVersion`. Two caches
compare that version with their own to avoid loading the tree again: `Units` at most once a second,
and `VersionCache` on every call.
"""

import math
import secrets
import time
from collections.abc import Callable, Iterable
from dataclasses import dataclass, fields, replace
from datetime import date
from typing import Annotated, Generic, TypeVar, cast
from weakref import WeakKeyDictionary

from sqlalchemy import BigInteger, String, Table, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import STARTED_AT, Base, upsert_all
from infra.domain.revisions import Revisable
from infra.events.event import Event
from infra.programme.tree import Node, Tree
from infra.validation.fields import Text, UnitCode, Version
from infra.validation.schema import not_none

TREE_CHANGED = "tree_changed"
"""The `session.info` key that is set when a transaction changes the unit tree."""

CACHE_SECONDS = 1.0
NEVER = -math.inf
"""A time that is earlier than every value of `time.monotonic()`."""

T = TypeVar("T")


@dataclass(frozen=True, kw_only=True)
class UnitData:
    """The fields of `unit_registered` and `unit_changed` that services copy."""

    code: UnitCode
    name: Annotated[str, Text(1, 200)]
    kind: Annotated[str, Text(1, 20)]
    parent: UnitCode | None = None
    population: int | None = None
    open: bool
    version: Version
    valid_from: date


@dataclass(frozen=True, kw_only=True)
class UnitMergeData:
    """The fields of `unit_merged`."""

    code: UnitCode
    into: UnitCode
    merged_on: date


class Unit(Revisable):
    """The latest version of a unit, valid from the day `valid_from`."""

    __tablename__ = "unit"

    code: Mapped[str] = mapped_column(String(64), primary_key=True)
    name: Mapped[str] = mapped_column(String(200))
    kind: Mapped[str] = mapped_column(String(20))
    parent: Mapped[str | None] = mapped_column(String(64), index=True)
    population: Mapped[int | None]
    open: Mapped[bool]
    version: Mapped[int]
    valid_from: Mapped[date]
    successor: Mapped[str | None] = mapped_column(String(64))
    """The unit that this unit was merged into. Only `resolve_merge` sets it."""


class TreeVersion(Base):
    """A single row whose random `version` changes with the unit tree, to invalidate caches."""

    __tablename__ = "tree_version"

    id: Mapped[int] = mapped_column(primary_key=True)
    version: Mapped[int] = mapped_column(BigInteger)


# A query on a Core table takes half the time of one on a mapped class.
VERSION = select(cast("Table", TreeVersion.__table__).c.version)
LOCK_VERSION = VERSION.with_for_update(read=True)


class Units:
    """Caches the unit tree for requests. The cached tree may be up to a second old."""

    def __init__(self) -> None:
        self._tree = Tree(())
        self._version: int | None = None
        self._checked_at = NEVER  # NEVER makes the next read check the version.
        self._invalidated_at = NEVER

    def invalidate(self) -> None:
        """Make the next read check whether the cached unit tree is out of date."""
        self._checked_at = NEVER
        self._invalidated_at = time.monotonic()

    def tree(self, session: Session) -> Tree:
        """Return the unit tree, and check its version if the last check is over a second old.

        A transaction that has changed the tree bypasses the cache, since it may yet be rolled back.
        """
        if session.info.get(TREE_CHANGED):
            return load_tree(session)
        now = time.monotonic()
        if now - self._checked_at <= CACHE_SECONDS:
            return self._tree
        if self._checked_at != NEVER:
            # The cached tree is merely old, and neither missing nor invalidated. Record the check
            # in advance, so that other threads keep using the tree instead of all checking it.
            self._checked_at = now
        version = session.scalar(VERSION) or 0
        tree = self._tree if version == self._version else load_tree(session)
        # A read-only transaction that began before the last invalidation may still see the old
        # tree. It can use that tree itself, but must not put it back into the cache.
        transaction_started_at = session.info.get(STARTED_AT, now)
        if transaction_started_at > self._invalidated_at:
            self._tree = tree
            self._version = version
            self._checked_at = now
        return tree


class VersionCache(Generic[T]):
    """Caches a value computed from the unit tree, per database, until the tree changes.

    Unlike `Units`, it checks the tree version on every call, so it is never stale.
    """

    def __init__(self, load: Callable[[Session], T]) -> None:
        self._load = load
        self._cached: WeakKeyDictionary[object, tuple[int, T]] = WeakKeyDictionary()

    def get(self, session: Session, *, lock: bool = False) -> T:
        """Return the value computed from the tree that this transaction sees.

        With `lock`, no other transaction can change the tree until this one commits.
        """
        if session.info.get(TREE_CHANGED):
            return self._load(session)
        query = LOCK_VERSION if lock else VERSION
        version = session.connection().scalars(query).one()
        database = session.get_bind()
        if database in self._cached:
            cached_version, value = self._cached[database]
            if cached_version == version:
                return value
        value = self._load(session)
        self._cached[database] = (version, value)
        return value


def load_tree(session: Session) -> Tree:
    columns = (Unit.code, Unit.name, Unit.kind, Unit.parent, Unit.population, Unit.open)
    return Tree(Node(*row) for row in session.execute(select(*columns, Unit.valid_from)))


def bump_tree_version(session: Session) -> None:
    """Give the tree a new version. This blocks other changes to the tree until the commit."""
    # The version is random, because a failover can lose the latest changes. A counter would then
    # give the next change a number that caches already have for a lost tree.
    session.execute(update(TreeVersion).values(version=secrets.randbits(53)))
    session.info[TREE_CHANGED] = True


def apply_unit_events(
    session: Session, events: Iterable[Event[UnitData]]
) -> list[tuple[Unit | None, Unit]]:
    """Apply `unit_registered` and `unit_changed` events, ignoring outdated versions.

    Returns an `(old_unit, new_unit)` pair for each change. `old_unit` is None for a newly
    registered unit.
    """
    bump_tree_version(session)
    received = [Unit(**vars(event.data)) for event in events]
    codes = {unit.code for unit in received}
    rows = session.scalars(select(Unit).where(Unit.code.in_(codes)).with_for_update())
    latest = {unit.code: unit for unit in rows}
    # Detach the rows, so that they keep their old values for the caller after the upsert below.
    for unit in latest.values():
        session.expunge(unit)
    changes: list[tuple[Unit | None, Unit]] = []
    for unit in received:
        before = latest.get(unit.code)
        # An equal version is applied too. If a failover loses a new unit in membership, it is
        # registered again with version 1, and perhaps with other values.
        if before is None or before.version <= unit.version:
            latest[unit.code] = unit
            changes.append((before, unit))
    changed_units = [latest[code] for code in {unit.code for _, unit in changes}]
    columns = [field.name for field in fields(UnitData) if field.name != "code"]
    upsert_all(session, Unit, changed_units, overwrite=columns)
    return changes


def resolve_merge(session: Session, merge: UnitMergeData) -> UnitMergeData:
    """Record a merge of two units, and return it with `into` set to the surviving unit.

    For example, if A merges into B, but B's merge into C was handled first, `into` becomes C.
    """
    bump_tree_version(session)
    session.execute(update(Unit).where(Unit.code == merge.code).values(successor=merge.into))
    # A merge closes the merged unit. A unit that is open again no longer leads to its successor.
    closed = select(Unit.code, Unit.successor).where(~Unit.open, Unit.code != merge.code)
    successors = dict(session.execute(closed).all())
    into = merge.into
    # Each link is removed as it is followed, so that a cycle of merges cannot loop for ever.
    while successors.get(into):
        into = not_none(successors.pop(into))
    return replace(merge, into=into)
