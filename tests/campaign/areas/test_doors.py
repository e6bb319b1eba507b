"""Tests for an area's door list and the next doors to visit."""

from collections.abc import Sequence
from uuid import UUID, uuid4

import pytest

from infra.core.errors import Invalid, NotFound
from infra.database import Database
from services.campaign.areas.doors import append_doors
from services.campaign.areas.summaries import get_area_summary
from tests.campaign.factories.visits import (
    DAY,
    START,
    door_states,
    log_batch,
    make_area_with_doors,
    make_assigned_area,
    make_past_assignment,
    next_doors,
    visit_request,
)


def add(database: Database, area_id: UUID, references: Sequence[str]) -> int:
    """Add doors as the route does, and return how many the area now lists."""
    with database.transaction() as session:
        return append_doors(session, get_area_summary(session, area_id, lock=True), references)


def test_doors_are_listed_in_order_without_duplicates(database: Database) -> None:
    area_id = make_assigned_area(database)
    other = make_assigned_area(database)

    assert add(database, area_id, ["c", "a", "c"]) == 2
    assert add(database, area_id, ["a", "b"]) == 3
    assert add(database, area_id, ["a", "b"]) == 3
    assert add(database, other, ["a"]) == 1

    assert list(door_states(database, area_id)) == ["c", "a", "b"]
    assert [ordinal for ordinal, *_ in door_states(database, area_id).values()] == [1, 2, 3]
    assert next_doors(database, area_id) == ["c", "a", "b"]
    assert next_doors(database, area_id, limit=2) == ["c", "a"]


def test_added_doors_cannot_exceed_area_size(database: Database) -> None:
    area_id = make_assigned_area(database, 3)
    add(database, area_id, ["a", "b"])

    with pytest.raises(Invalid) as refused:
        add(database, area_id, ["b", "c", "d"])

    assert set(refused.value.errors) == {"references"}
    assert list(door_states(database, area_id)) == ["a", "b"]
    assert add(database, area_id, ["b", "c"]) == 3


def test_unknown_area_raises_not_found(database: Database) -> None:
    with pytest.raises(NotFound), database.read_only() as session:
        get_area_summary(session, uuid4())


def test_unvisited_doors_are_listed_before_return_visits(database: Database) -> None:
    area_id = make_assigned_area(database, 6)
    add(database, area_id, ["a", "b", "c", "d", "e", "f"])

    outcomes = {"a": "return_later", "b": "no_answer", "d": "return_later", "e": "conversation"}
    log_batch(
        database, *(visit_request(area_id, door, outcome) for door, outcome in outcomes.items())
    )
    assert next_doors(database, area_id) == ["c", "f", "a", "d"]
    assert next_doors(database, area_id, limit=3) == ["c", "f", "a"]

    log_batch(
        database,
        visit_request(area_id, "a", "declined", 2),
        visit_request(area_id, "c", "no_answer", 2),
    )
    assert next_doors(database, area_id) == ["f", "d"]


def test_new_canvassing_round_lists_all_doors_again(database: Database) -> None:
    with database.transaction() as session:
        area_id = make_area_with_doors(session, 3, current=2)
        make_past_assignment(session, area_id)
        make_past_assignment(session, area_id, START + DAY, round=2)
    add(database, area_id, ["a", "b", "c"])

    log_batch(database, *(visit_request(area_id, door, "conversation") for door in "abc"))
    assert next_doors(database, area_id) == ["a", "b", "c"]

    log_batch(
        database,
        visit_request(area_id, "a", "return_later", 25),
        visit_request(area_id, "b", "declined", 25),
    )
    assert next_doors(database, area_id) == ["c", "a"]
