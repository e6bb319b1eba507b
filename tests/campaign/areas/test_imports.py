"""Tests for the routes that change many areas at once: an import, its undo, and their campaigns."""

from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from itertools import count
from typing import Any
from uuid import uuid4

import pytest

from infra.localisation import clock
from tests.campaign.client import Client
from tests.campaign.factories.areas import Row, square

UNIT = "1280"
HOUSE = {"label": "Storgatan 4", "floors": 2, "doors": 3}
TOWER = {"label": "Storgatan 6", "floors": 20, "doors": 50}
STREET_NUMBERS = count(1)


def house(label: str | None = None) -> Row:
    """Return a house of six doors, by default at an address that no area has."""
    return {**HOUSE, "label": label or f"Nygatan {next(STREET_NUMBERS)}"}


def area(name: str = "Centrum", **changes: Any) -> Row:
    return {"id": str(uuid4()), "name": name, "mode": "visits", "entrances": [house()], **changes}


def stored(campaign: Client) -> dict[str, Row]:
    return {row["id"]: row for row in campaign.read(f"/areas?unit={UNIT}&limit=500")["items"]}


def import_areas(campaign: Client, *areas: Row, **more: Any) -> tuple[int, Any]:
    return campaign.post("/areas/import", {"unit": UNIT, "areas": areas, **more})


def new_empty_area(campaign: Client, unit: str = UNIT) -> str:
    return campaign.create("/areas", {"unit": unit, "name": "Tomt", "door_count": 40})


def filling(area_id: str, *entrances: Row) -> Row:
    listed = entrances or [house()]
    return {"area_id": area_id, "name": "Fyllt", "entrances": listed, "earlier_entrances": []}


def new_campaign(campaign: Client) -> str:
    body = {"unit": "SE", "name": "Våren", "method": "listen", "starts_on": str(clock.today())}
    return campaign.create("/campaigns", body)


def test_import_stores_areas_with_their_doors_in_order_and_once(campaign: Client) -> None:
    before = stored(campaign)
    areas = [area(f"Centrum {number}") for number in range(1, 21)]

    answers = [import_areas(campaign, *areas, district="12800101") for _ in range(2)]

    answer = {"area_ids": [row["id"] for row in areas], "filled_entrances": [], "left_out": 0}
    assert answers == [(200, answer)] * 2
    new = [row for key, row in stored(campaign).items() if key not in before]
    assert [row["name"] for row in new] == [row["name"] for row in areas]
    assert {(row["door_count"], row["district"]) for row in new} == {(6, "12800101")}
    doors = campaign.read(f"/areas/{areas[-1]['id']}/next")["doors"]
    assert [door["door"] for door in doors[2:4]] == ["1.1.3", "1.2.1"]


@pytest.mark.parametrize("district", [None, "12800102"])
def test_import_leaves_out_the_addresses_of_the_unit(
    campaign: Client, district: str | None
) -> None:
    street = f"Östra gatan {next(STREET_NUMBERS)}"
    import_areas(campaign, area(entrances=[house(f"{street} B"), house(f"{street} 1")]))
    new = house(f"{street}1")
    partly_known = area(entrances=[house(f"{street.upper()}b"), new])
    all_known = area(entrances=[house(f"{street}  1"), new])

    answers = [import_areas(campaign, partly_known, all_known, district=district) for _ in range(2)]

    answer = {"area_ids": [partly_known["id"]], "filled_entrances": [], "left_out": 3}
    assert answers == [(200, answer)] * 2
    areas = stored(campaign)
    assert all_known["id"] not in areas
    assert areas[partly_known["id"]]["entrances"] == [new]
    assert areas[partly_known["id"]]["door_count"] == 6
    assert len(campaign.read(f"/areas/{partly_known['id']}/next")["doors"]) == 6


def test_repeated_import_adds_only_the_namesake_in_a_second_town(campaign: Client) -> None:
    first, second = house(), house()
    import_areas(campaign, area(entrances=[first, second]))
    in_dalby = area(entrances=[house(f"{first['label']}, Dalby")])
    in_lund = area(entrances=[house(f"{old['label']}, Lund") for old in (first, second)])

    answers = [import_areas(campaign, in_dalby, in_lund) for _ in range(2)]

    answer = {"area_ids": [in_dalby["id"]], "filled_entrances": [], "left_out": 2}
    assert answers == [(200, answer)] * 2


def test_another_unit_may_have_the_same_address(campaign: Client) -> None:
    entrances = [house()]
    campaign.create("/areas", {"unit": "0180", "name": "Söder", "entrances": entrances})

    assert import_areas(campaign, area(entrances=entrances))[1]["left_out"] == 0


def test_existing_area_gets_only_new_addresses(campaign: Client) -> None:
    known = house()
    new = house()
    import_areas(campaign, area(entrances=[known]))
    area_id = new_empty_area(campaign)
    before = stored(campaign)

    assert import_areas(campaign, existing=filling(area_id, known))[1]["left_out"] == 1
    assert stored(campaign) == before
    for _ in range(2):
        _, answer = import_areas(campaign, existing=filling(area_id, known, new))
        assert answer["left_out"] == 1
        assert [entrance["label"] for entrance in answer["filled_entrances"]] == [new["label"]]
    assert stored(campaign)[area_id]["entrances"] == [new]


def test_simultaneous_imports_store_an_address_and_a_name_once(campaign: Client) -> None:
    shared = house()
    areas = [area("Samtidigt", entrances=[shared, house()]) for _ in range(4)]

    with ThreadPoolExecutor(len(areas)) as pool:
        answers = list(pool.map(lambda row: import_areas(campaign, row)[1], areas))

    assert sorted(answer["left_out"] for answer in answers) == [0, 1, 1, 1]
    assert len({stored(campaign)[row["id"]]["name"] for row in areas}) == len(areas)


@pytest.mark.parametrize(("name", "stem"), [("Väster", "Väster"), ("Å" * 200, "Å" * 196)])
def test_taken_name_gets_a_number_by_every_route(campaign: Client, name: str, stem: str) -> None:
    body = {"unit": UNIT, "name": name, "door_count": 40}
    campaign.create("/areas", {**body, "name": name.lower()})
    created = campaign.create("/areas", body)
    imported = [area(name), area(name)]
    import_areas(campaign, *imported)
    renamed = new_empty_area(campaign)
    for _ in range(2):
        campaign.send("PATCH", f"/areas/{renamed}", {"name": name})

    area_ids = [created, *(row["id"] for row in imported), renamed]
    names = [stored(campaign)[area_id]["name"] for area_id in area_ids]
    assert names == [f"{stem} ({number})" for number in range(2, 6)]


def test_outlines_may_overlap(campaign: Client) -> None:
    outlines = [area(mode="tally", entrances=[], polygon=square(0)) for _ in range(2)]

    assert import_areas(campaign, *outlines)[0] == 200

    assert [stored(campaign)[row["id"]]["exclusive"] for row in outlines] == [False, False]


@pytest.mark.parametrize(
    ("last", "more", "field"),
    [
        (area(entrances=[TOWER, HOUSE]), {}, "areas.1.entrances"),
        (area(entrances=[{"label": "Storgatan 8"}]), {}, "areas.1.mode"),
        (area(), {"campaign_id": str(uuid4())}, "campaign_id"),
    ],
)
def test_refused_import_stores_nothing(campaign: Client, last: Row, more: Row, field: str) -> None:
    existing = filling(new_empty_area(campaign))
    before = stored(campaign)

    status, problem = import_areas(campaign, area(), last, existing=existing, **more)

    assert (status, list(problem["errors"])) == (422, [field])
    assert stored(campaign) == before


def test_import_with_a_taken_id_stores_nothing(campaign: Client) -> None:
    taken = new_empty_area(campaign)
    before = stored(campaign)

    _, problem = import_areas(campaign, area(), area(id=taken))

    assert problem["type"] == "id_in_use"
    assert stored(campaign) == before


def test_import_of_too_many_doors_states_the_limit(campaign: Client) -> None:
    status, problem = import_areas(campaign, *(area(entrances=[TOWER]) for _ in range(101)))

    assert status == 422
    assert problem["errors"] == {"areas": ["Have 101,000 doors. Import at most 100,000 at a time."]}


def test_import_does_not_replace_addresses_that_somebody_else_added(campaign: Client) -> None:
    area_id = new_empty_area(campaign)
    answers = [import_areas(campaign, existing=filling(area_id, HOUSE))[0] for _ in range(2)]

    _, problem = import_areas(campaign, existing=filling(area_id, TOWER))

    assert answers == [200, 200]
    assert problem["type"] == "stale_revision"
    assert stored(campaign)[area_id]["entrances"] == [HOUSE]


def test_undo_restores_what_was_there_and_can_be_repeated(campaign: Client) -> None:
    area_id = new_empty_area(campaign)
    before = stored(campaign)
    name = before[area_id]["name"]
    new = area()
    import_areas(campaign, new, existing=filling(area_id))
    emptying = {"area_id": area_id, "name": name, "door_count": 40, "entrances": []}
    undo = {"unit": UNIT, "area_ids": [new["id"]], "existing": emptying}

    assert [campaign.post("/areas/import/void", undo)[0] for _ in range(2)] == [200, 200]
    assert stored(campaign) == before


def test_undo_deletes_nothing_once_an_area_is_assigned(campaign: Client) -> None:
    areas = [area(), area()]
    import_areas(campaign, *areas)
    assignment = {"assignee": "1", "until": clock.rfc3339(clock.now() + timedelta(hours=1))}
    campaign.create(f"/areas/{areas[1]['id']}/assignments", assignment)
    before = stored(campaign)

    undo = {"unit": UNIT, "area_ids": [row["id"] for row in areas]}
    assert campaign.post("/areas/import/void", undo)[1]["type"] == "area_in_use"
    assert stored(campaign) == before


def test_area_of_another_unit_is_out_of_reach(campaign: Client) -> None:
    foreign = new_empty_area(campaign, "0180")
    before = campaign.read(f"/areas/{foreign}")
    move = {"area_id": foreign, "earlier_campaign_id": None, "campaign_id": new_campaign(campaign)}
    requests = {
        "/areas/import": {"areas": [], "existing": filling(foreign)},
        "/areas/import/void": {"area_ids": [foreign]},
        "/areas/campaigns": {"moves": [move]},
    }

    statuses = [
        campaign.post(path, {"unit": UNIT, **body}, unit=UNIT)[0] for path, body in requests.items()
    ]

    assert statuses == [422, 200, 422]
    assert campaign.read(f"/areas/{foreign}") == before


def test_areas_move_together_and_not_over_a_newer_choice(campaign: Client) -> None:
    first, second = (new_empty_area(campaign) for _ in range(2))
    spring, autumn = (new_campaign(campaign) for _ in range(2))

    def choose(campaign_id: str, *area_ids: str) -> int:
        move = {"earlier_campaign_id": None, "campaign_id": campaign_id}
        moves = [{"area_id": area_id, **move} for area_id in area_ids]
        return campaign.post("/areas/campaigns", {"unit": "skane", "moves": moves})[0]

    assert [choose(spring, second), choose(spring, second)] == [200, 200]
    assert choose(autumn, first, second) == 409
    assert [stored(campaign)[key]["campaign_id"] for key in (first, second)] == [None, spring]


def test_undo_returns_an_area_to_a_campaign_that_has_ended(campaign: Client) -> None:
    area_id = new_empty_area(campaign)
    day = str(clock.today() - timedelta(days=2))
    period = {"starts_on": day, "ends_on": day}
    ended = campaign.create("/campaigns", {"unit": "SE", "name": "A", "method": "listen", **period})
    body = {"unit": "skane", "moves": [{"area_id": area_id, "campaign_id": ended}]}

    assert campaign.post("/areas/campaigns", body)[0] == 422
    assert campaign.post("/areas/campaigns", body | {"is_undo": True})[0] == 200
    assert stored(campaign)[area_id]["campaign_id"] == ended
