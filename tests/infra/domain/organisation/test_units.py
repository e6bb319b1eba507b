"""Tests for the cached unit tree that requests use."""

from datetime import date
from typing import Any

from sqlalchemy.orm import Session

from infra.database import Database, repeatable_read
from infra.domain.organisation import units
from infra.domain.organisation.units import Unit, Units
from infra.programme.tree import Node, Tree

DAY = date(2026, 1, 1)


class Slow:
    """A session wrapper that simulates a concurrent request during a query."""

    def __init__(self, session: Session, meanwhile: Any) -> None:
        self.info: dict[str, Any] = {}
        self._session = session
        self._meanwhile = meanwhile

    def scalar(self, query: Any) -> Any:
        """Run the callback, then delegate to `Session.scalar`."""
        self._meanwhile()
        return self._session.scalar(query)

    def execute(self, query: Any) -> Any:
        return self._session.execute(query)


def add(database: Database, code: str, kind: str, parent: str | None) -> None:
    fields = {"kind": kind, "parent": parent, "population": None, "version": 1, "open": True}
    with database.transaction() as session:
        units.bump_tree_version(session)
        session.add(Unit(code=code, name=code, valid_from=DAY, **fields))


def look_while_looking(database: Database, known: Units) -> list[int]:
    """Read the unit tree in two overlapping requests, and return both trees' sizes."""
    trees: list[Tree] = []
    with database.read_only() as first, database.read_only() as second:
        slow: Any = Slow(first, lambda: trees.append(known.tree(second)))
        trees.append(known.tree(slow))
    return [len(tree) for tree in trees]


def test_tree_never_appears_empty_during_first_load(
    database: Database,
) -> None:
    add(database, "SE", "party", None)
    assert look_while_looking(database, Units()) == [1, 1]


def test_concurrent_requests_see_new_tree_after_cache_invalidation(
    database: Database,
) -> None:
    known = Units()
    add(database, "SE", "party", None)
    with database.read_only() as session:
        known.tree(session)
    add(database, "skane", "district", "SE")
    known.invalidate()
    assert look_while_looking(database, known) == [2, 2]


def test_tree_is_reloaded_if_invalidated_while_loading(database: Database) -> None:
    known = Units()
    add(database, "SE", "party", None)
    with database.read_only() as session:
        slow: Any = Slow(session, known.invalidate)
        known.tree(slow)
    add(database, "skane", "district", "SE")
    with database.read_only() as session:
        assert len(known.tree(session)) == 2


def test_side_organisation_is_excluded_from_party_subtree(database: Database) -> None:
    for code, kind, parent in (
        ("SE", "party", None),
        ("skane", "district", "SE"),
        ("ssu", "side_organisation", "SE"),
    ):
        add(database, code, kind, parent)
    with database.read_only() as session:
        tree = Units().tree(session)

    assert tree.check_known("ssu").kind == "side_organisation"
    assert tree.children("SE") == ["skane"]
    assert tree.subtree("SE") == ["SE", "skane"]
    assert tree.within("ssu", "SE")


def test_stale_tree_from_old_transaction_is_not_cached(database: Database) -> None:
    known = Units()
    add(database, "SE", "party", None)
    with database.read_only() as old:
        repeatable_read(old)
        old.scalar(units.VERSION)
        add(database, "north", "district", "SE")
        known.invalidate()
        assert len(known.tree(old)) == 1
    with database.read_only() as session:
        assert len(known.tree(session)) == 2


def test_empty_population_is_sum_of_open_children() -> None:
    rows = [
        ("all", "party", None, None, True),
        ("east", "district", "all", None, True),
        ("a", "branch", "east", 5, True),
        ("b", "branch", "east", 7, True),
        ("closed", "branch", "east", 100, False),
        ("west", "district", "all", None, True),
        ("c", "branch", "west", None, True),
    ]
    tree = Tree(Node(row[0], *row, date.min) for row in rows)

    assert [tree.population(code) for code in ("east", "west", "all")] == [12, None, None]
