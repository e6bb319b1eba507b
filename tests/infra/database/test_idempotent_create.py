"""Tests that creating with a client-chosen id is idempotent."""

from collections.abc import Callable
from dataclasses import dataclass, field
from datetime import UTC, datetime
from uuid import UUID

import pytest

from infra.core.errors import Conflict, Invalid, Problem
from infra.database import Created, Database
from infra.database.idempotent_create import ID_IN_USE, CreateResult, create_all, create_one, digest
from infra.events.dead_letters import DeadLetter
from infra.localisation import clock

ONE, TWO, THREE = (UUID(int=n) for n in (1, 2, 3))


@dataclass(frozen=True)
class Thing:
    """A minimal object that the tests use as both a create request and a stored row."""

    id: UUID
    name: str


class Shelf:
    """An in-memory store of Things by id, used in place of a database."""

    def __init__(self) -> None:
        self.things: dict[UUID, Thing] = {}
        self.refused: set[str] = set()
        self.unwanted: set[str] = set()

    def create(self, *rows: tuple[UUID, str]) -> list[CreateResult[Thing]]:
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
        return {row.id: kept.get(row.id, Conflict("already_ended", "Unwanted")) for row in new}


def words(outcomes: list[CreateResult[Thing]]) -> list[str]:
    return [
        type(o.problem).__name__ if o.problem else "created" if o.created else "exists"
        for o in outcomes
    ]


def test_id_cannot_be_reused_for_a_different_request() -> None:
    shelf = Shelf()
    assert words(shelf.create((ONE, "a"), (TWO, "b"))) == ["created", "created"]
    assert words(shelf.create((ONE, "a"), (TWO, "c"), (THREE, "d"))) == [
        "exists",
        "Conflict",
        "created",
    ]


def test_duplicate_id_in_one_batch_is_created_once() -> None:
    shelf = Shelf()
    assert words(shelf.create((ONE, "a"), (ONE, "a"), (ONE, "b"))) == [
        "created",
        "exists",
        "Conflict",
    ]


def test_invalid_item_does_not_affect_the_others() -> None:
    shelf = Shelf()
    shelf.refused = {"b"}
    assert words(shelf.create((ONE, "a"), (TWO, "b"), (THREE, "c"))) == [
        "created",
        "Invalid",
        "created",
    ]
    assert TWO not in shelf.things


def test_replay_succeeds_even_if_validation_would_now_fail() -> None:
    shelf = Shelf()
    shelf.create((ONE, "a"))
    shelf.refused = {"a"}
    assert words(shelf.create((ONE, "a"))) == ["exists"]
    assert words(shelf.create((TWO, "a"))) == ["Invalid"]


def test_valid_item_can_reuse_id_of_rejected_item() -> None:
    shelf = Shelf()
    shelf.refused = {"b"}
    assert words(shelf.create((ONE, "b"), (ONE, "a"))) == ["Invalid", "created"]


def test_duplicate_of_failed_item_gets_the_same_error() -> None:
    shelf = Shelf()
    shelf.unwanted = {"a"}
    outcomes = shelf.create((ONE, "a"), (TWO, "b"), (ONE, "a"), (ONE, "c"))
    assert words(outcomes) == ["Conflict", "created", "Conflict", "Conflict"]
    details = [outcome.problem.detail for outcome in outcomes if outcome.problem]
    assert details == ["Unwanted", "Unwanted", ID_IN_USE]
    assert words(shelf.create((ONE, "c"))) == ["created"]


def test_create_one_is_idempotent(database: Database) -> None:
    def dead_letter(text: str) -> DeadLetter:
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

    def create(text: str, check: Callable[[], None] = lambda: None) -> Created[bytes]:
        item = dead_letter(text)
        with database.transaction() as session:
            created = create_one(
                session, item, check=check, is_replay=lambda stored: stored.body == item.body
            )
            return Created(created.value.body, is_new=created.is_new)

    with pytest.raises(Invalid):
        create("a", refuse)
    assert create("a") == Created(b"a", is_new=True)
    assert create("a", refuse) == Created(b"a", is_new=False)
    with pytest.raises(Conflict, match="taken"):
        create("b")


def test_digest_ignores_time_zones_and_new_fields_until_they_are_sent() -> None:
    @dataclass
    class Before:
        at: datetime

    @dataclass
    class After(Before):
        is_open: bool = True
        topics: list[str] = field(default_factory=list)

    at = clock.now().astimezone(UTC)
    assert digest(Before(at)) == digest(After(at.astimezone(clock.TIME_ZONE)))
    assert digest(Before(at)) not in (digest(After(at, False)), digest(After(at, topics=["a"])))
