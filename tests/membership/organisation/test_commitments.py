"""Tests for recording and listing the reform commitments that party units fulfil."""

import re
from collections import Counter
from dataclasses import asdict
from datetime import date, timedelta
from typing import Any

import pytest

from infra.core.errors import Conflict, Invalid, NotFound
from infra.database import Database
from infra.domain.organisation.commitments import CATALOGUE, REFORMS
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.membership.organisation.commitments import (
    Commitment,
    CommitmentsQuery,
    fulfil_commitment,
    list_commitments,
)
from services.membership.organisation.units import UnitPatch, change_unit, lock_tree, register_unit
from tests.membership.client import Client
from tests.membership.factories.members import Row, clear_published, published_events, unit_request

DAY = date(2025, 3, 1)
TOMORROW = clock.today() + timedelta(days=1)
YEARLY = "planning.open_activity"
ONCE = "organise.delegate_roles"


def fulfil(database: Database, unit: str, key: str, day: date = DAY) -> Commitment:
    """Record that a unit fulfilled a commitment."""
    with database.transaction() as session:
        tree = load_tree(session)
        return fulfil_commitment(session, tree, unit, key, day)


def commitments_of(
    database: Database, unit: str, year: int = 2025, reform: str | None = None
) -> list[Row]:
    """Return the commitments of a unit and its child units, as dicts."""
    with database.read_only() as session:
        tree = load_tree(session)
        query = CommitmentsQuery(unit=unit, year=None, reform=reform)
        return [asdict(commitment) for commitment in list_commitments(session, tree, query, year)]


def row(database: Database, unit: str, key: str, year: int = 2025) -> Row:
    """Return the unit's listed commitment with this key."""
    (found,) = [
        commitment
        for commitment in commitments_of(database, unit, year)
        if commitment["key"] == key
    ]
    return found


def test_catalogue_lists_all_32_programme_commitments() -> None:
    assert len(CATALOGUE) == 32
    assert REFORMS == ("organise", "planning", "digital", "campaign", "union")
    assert Counter(level for commitment in CATALOGUE.values() for level in commitment.levels) == {
        "party": 14,
        "district": 10,
        "branch": 10,
    }
    assert sum(commitment.yearly for commitment in CATALOGUE.values()) == 16
    assert all(re.fullmatch(r"[a-z]+\.[a-z_]{3,40}", key) for key in CATALOGUE)


def test_commitments_have_swedish_and_english_text(small_database: Database) -> None:
    texts = {
        row["key"]: (row["undertaking"]["en"], row["undertaking"]["sv"])
        for row in commitments_of(small_database, "SE")
    }

    assert texts["campaign.break_down"] == ("break the goals down", "fördela målen")
    assert texts["organise.weak_areas"][1] == "ta ansvar där den lokala organisationen är svag"
    assert len({commitment.undertaking["sv"] for commitment in CATALOGUE.values()}) == 32


def test_fulfilling_commitment_twice_publishes_one_event(small_database: Database) -> None:
    first = fulfil(small_database, "0001", ONCE)
    again = fulfil(small_database, "0001", ONCE)

    assert first.fulfilled_on == again.fulfilled_on == DAY
    assert published_events(small_database) == [
        ("commitment_fulfilled", {"unit": "0001", "key": ONCE, "fulfilled_on": "2025-03-01"})
    ]
    with pytest.raises(Conflict):
        fulfil(small_database, "0001", ONCE, date(2026, 3, 1))


def test_yearly_commitment_is_fulfilled_once_per_year(small_database: Database) -> None:
    fulfil(small_database, "0001", YEARLY)
    with pytest.raises(Conflict):
        fulfil(small_database, "0001", YEARLY, date(2025, 12, 31))
    fulfil(small_database, "0001", YEARLY, date(2026, 1, 1))
    fulfil(small_database, "0001", YEARLY)

    days = [
        row(small_database, "0001", YEARLY, year)["fulfilled_on"] for year in (2024, 2025, 2026)
    ]
    assert days == [None, DAY, date(2026, 1, 1)]
    assert len(published_events(small_database)) == 2


@pytest.mark.parametrize(
    ("unit", "key"),
    [
        ("SE", "planning.conference"),
        ("SE", "organise.values"),
        ("norr", "organise.values"),
        ("norr", "campaign.follow_up"),
        ("0001", YEARLY),
    ],
)
def test_unit_at_matching_level_can_fulfil_commitment(
    small_database: Database, unit: str, key: str
) -> None:
    assert fulfil(small_database, unit, key).unit == unit


@pytest.mark.parametrize(
    ("unit", "key"),
    [
        ("norr", YEARLY),
        ("SE", YEARLY),
        ("0001", "organise.values"),
        ("0001-by", YEARLY),
        ("norr", "planning.conference"),
        ("0001-ssu", YEARLY),
        ("ssu", YEARLY),
        ("nowhere", YEARLY),
    ],
)
def test_unit_at_wrong_level_cannot_fulfil_commitment(
    small_database: Database, unit: str, key: str
) -> None:
    with small_database.transaction() as session:
        tree = lock_tree(session)
        register_unit(session, tree, unit_request("0001-ssu", "club", "0001"))
        clear_published(session)

    with pytest.raises(Invalid) as refused:
        fulfil(small_database, unit, key)

    assert set(refused.value.errors) == {"unit"}
    assert published_events(small_database) == []


def test_invalid_fulfilment_is_rejected(small_database: Database) -> None:
    with small_database.transaction() as session:
        closing = UnitPatch(on=DAY, open=False, name=None, parent=None)
        change_unit(session, lock_tree(session), "0003", closing)

    with pytest.raises(Invalid) as future:
        fulfil(small_database, "0001", ONCE, TOMORROW)
    with pytest.raises(Invalid) as closed:
        fulfil(small_database, "0003", ONCE)
    with pytest.raises(NotFound):
        fulfil(small_database, "0001", "planning.nothing")

    assert set(future.value.errors) == {"fulfilled_on"}
    assert set(closed.value.errors) == {"unit"}
    assert fulfil(small_database, "0003", ONCE, DAY - timedelta(days=1)).unit == "0003"


def test_list_shows_progress_of_unit_and_its_children(small_database: Database) -> None:
    fulfil(small_database, "0001", ONCE)
    fulfil(small_database, "0003", ONCE)
    fulfil(small_database, "norr", "organise.values")

    seen = {
        unit: {
            name: row(small_database, unit, ONCE)[name]
            for name in ("own", "fulfilled_on", "children")
        }
        | {"done": row(small_database, unit, ONCE)["children_fulfilled"]}
        for unit in ("norr", "syd", "0001", "0002")
    }
    values = row(small_database, "SE", "organise.values")

    assert seen == {
        "norr": {"own": False, "fulfilled_on": None, "children": 2, "done": 1},
        "syd": {"own": False, "fulfilled_on": None, "children": 1, "done": 1},
        "0001": {"own": True, "fulfilled_on": DAY, "children": 0, "done": 0},
        "0002": {"own": True, "fulfilled_on": None, "children": 0, "done": 0},
    }
    assert values["own"] is True
    assert values["children"] == 2
    assert values["children_fulfilled"] == 1
    assert commitments_of(small_database, "ssu") == []


def test_list_is_filtered_by_level_and_reform(small_database: Database) -> None:
    def keys(unit: str, **changes: Any) -> set[str]:
        return {commitment["key"] for commitment in commitments_of(small_database, unit, **changes)}

    def of(*levels: str) -> set[str]:
        return {
            commitment.key
            for commitment in CATALOGUE.values()
            if set(levels) & set(commitment.levels)
        }

    assert keys("SE") == of("party", "district")
    assert keys("norr") == of("district", "branch")
    assert keys("0001") == of("branch")
    assert keys("0001-by") == set()
    assert keys("0001", reform="union") == {"union.appoint_leaders", "union.activity"}


def test_one_time_commitment_stays_fulfilled_in_later_years(small_database: Database) -> None:
    fulfil(small_database, "0001", ONCE)

    days = [row(small_database, "0001", ONCE, year)["fulfilled_on"] for year in (2024, 2025, 2030)]

    assert days == [None, DAY, DAY]


def test_commitment_is_fulfilled_and_listed_over_http(membership: Client) -> None:
    path = "/units/0765/commitments/organise.map_interests"
    day = {"fulfilled_on": "2025-06-01"}

    first, again = (membership.send("POST", path, day) for _ in range(2))
    other = membership.send("POST", path, {"fulfilled_on": "2025-06-02"})
    query = "/commitments?unit=0765&year=2025&reform=organise"
    listed = membership.send("GET", query).json()

    assert first.status_code == 200
    assert again.status_code == 200
    assert other.status_code == 409
    assert (
        first.json()
        == again.json()
        == {
            "unit": "0765",
            "key": "organise.map_interests",
            "fulfilled_on": "2025-06-01",
        }
    )
    assert listed["next"] is None
    assert listed["items"][0] == {
        "key": "organise.map_interests",
        "reform": "organise",
        "levels": ["branch"],
        "yearly": True,
        "undertaking": {
            "sv": "kartlägga nya medlemmars intressen och kompetenser",
            "en": "map new members' interests and competences",
        },
        "fulfilled_by": None,
        "about_targets": False,
        "own": True,
        "fulfilled_on": "2025-06-01",
        "children": 0,
        "children_fulfilled": 0,
    }


@pytest.mark.parametrize(
    ("path", "body", "status", "fields"),
    [
        ("1280/commitments/planning.open_activity", {}, 422, {"fulfilled_on"}),
        (
            "1280/commitments/planning.open_activity",
            {"fulfilled_on": TOMORROW.isoformat()},
            422,
            {"fulfilled_on"},
        ),
        ("skane/commitments/planning.open_activity", {"fulfilled_on": "2025-06-01"}, 422, {"unit"}),
        ("nowhere/commitments/planning.open_activity", {"fulfilled_on": "2025-06-01"}, 404, set()),
        ("1280/commitments/nothing", {"fulfilled_on": "2025-06-01"}, 404, set()),
        ("1280/commitments/%00", {"fulfilled_on": "2025-06-01"}, 404, set()),
    ],
)
def test_invalid_fulfilment_is_rejected_over_http(
    membership: Client, path: str, body: Row, status: int, fields: set[str]
) -> None:
    answer = membership.send("POST", f"/units/{path}", body)

    assert answer.status_code == status
    assert set(answer.json().get("errors", {})) == fields


@pytest.mark.parametrize(
    "query", ["year=1999", "year=x", "reform=other", "unit=nowhere", "unit=å", "level=party"]
)
def test_invalid_commitments_query_returns_422(membership: Client, query: str) -> None:
    assert membership.send("GET", f"/commitments?{query}").status_code == 422
