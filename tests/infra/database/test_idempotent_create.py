"""The client's id decides: once, whatever is sent again."""

from collections.abc import Callable
from dataclasses import dataclass
from uuid import UUID

import pytest

from infra import clock
from infra.database import Database
from infra.database.idempotent_create import ID_IN_USE, Outcome, create_all, create_one
from infra.errors import Conflict, Invalid, Problem
from infra.events.dead_letters import DeadLetter

ONE, TWO, THREE = (UUID(int=n) for n in (1, 2, 3))


@dataclass(frozen=True)
class Thing:
    """A request, and the thing that it asks for."""

    id: UUID
    name: str


class Shelf:
    """Things by id, as a database would keep them."""

    def __init__(self) -> None:
        self.things: dict[UUID, Thing] = {}
        self.refused: set[str] = set()
        self.unwanted: set[str] = set()

    def create(self, *rows: tuple[UUID, str]) -> list[Outcome[Thing]]:
        return create_all(
            [Thing(key, name) for key, name in rows],
            check=self._check,
            insert=self._insert,
            stored=lambda ids: {key: self.things[key] for key in ids & self.things.keys()},
            is_replay=lambda thing, row: thing == row,
        )

    def _check(self, thing: Thing) -> None:
        if thing.name in self.refused:
            raise Invalid("No", {"name": ["not today"]})

    def _insert(self, rows: list[Thing]) -> dict[UUID, Thing | Problem]:
        new = [row for row in rows if row.id not in self.things]
        kept = {row.id: row for row in new if row.name not in self.unwanted}
        self.things.update(kept)
        return {row.id: kept.get(row.id, Conflict("Unwanted")) for row in new}


def words(outcomes: list[Outcome[Thing]]) -> list[str]:
    return [
        type(o.problem).__name__ if o.problem else "created" if o.created else "exists"
        for o in outcomes
    ]


def test_what_is_sent_again_is_there_and_another_thing_with_its_id_is_refused() -> None:
    shelf = Shelf()
    assert words(shelf.create((ONE, "a"), (TWO, "b"))) == ["created", "created"]
    assert words(shelf.create((ONE, "a"), (TWO, "c"), (THREE, "d"))) == [
        "exists",
        "Conflict",
        "created",
    ]


def test_the_same_id_twice_in_one_batch_is_one_thing() -> None:
    shelf = Shelf()
    assert words(shelf.create((ONE, "a"), (ONE, "a"), (ONE, "b"))) == [
        "created",
        "exists",
        "Conflict",
    ]


def test_a_bad_one_spoils_no_other_and_is_answered_in_its_place() -> None:
    shelf = Shelf()
    shelf.refused = {"b"}
    assert words(shelf.create((ONE, "a"), (TWO, "b"), (THREE, "c"))) == [
        "created",
        "Invalid",
        "created",
    ]
    assert TWO not in shelf.things


def test_what_was_stored_is_still_there_when_it_could_not_be_created_any_more() -> None:
    shelf = Shelf()
    shelf.create((ONE, "a"))
    shelf.refused = {"a"}
    assert words(shelf.create((ONE, "a"))) == ["exists"]
    assert words(shelf.create((TWO, "a"))) == ["Invalid"]


def test_a_good_row_after_a_bad_one_with_its_id_is_created() -> None:
    shelf = Shelf()
    shelf.refused = {"b"}
    assert words(shelf.create((ONE, "b"), (ONE, "a"))) == ["Invalid", "created"]


def test_what_cannot_be_inserted_says_why_each_time_that_it_is_sent() -> None:
    shelf = Shelf()
    shelf.unwanted = {"a"}
    outcomes = shelf.create((ONE, "a"), (TWO, "b"), (ONE, "a"), (ONE, "c"))
    assert words(outcomes) == ["Conflict", "created", "Conflict", "Conflict"]
    details = [outcome.problem.detail for outcome in outcomes if outcome.problem]
    assert details == ["Unwanted", "Unwanted", ID_IN_USE]
    assert words(shelf.create((ONE, "c"))) == ["created"]


def test_one_row_is_created_once_and_its_replay_returns_it(database: Database) -> None:
    def letter(text: str) -> DeadLetter:
        now = clock.now()
        return DeadLetter(
            id=ONE,
            subscription="metrics",
            body=text.encode(),
            error="",
            attempts=1,
            first_failed_at=now,
            failed_at=now,
        )

    def refuse() -> None:
        raise Invalid("No", {"name": ["not today"]})

    def create(text: str, check: Callable[[], None] = lambda: None) -> tuple[bytes, bool]:
        item = letter(text)
        with database.transaction() as session:
            stored, new = create_one(
                session, item, check=check, is_replay=lambda stored: stored.body == item.body
            )
            return stored.body, new

    with pytest.raises(Invalid):
        create("a", refuse)
    assert create("a") == (b"a", True)
    assert create("a", refuse) == (b"a", False)
    with pytest.raises(Conflict, match="taken"):
        create("b")
