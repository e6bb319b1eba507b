"""HTTP tests for the area routes."""

import json
import math
import time
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from functools import partial
from itertools import count
from typing import Any
from uuid import uuid4

import pytest
import requests
from sqlalchemy.orm import Session

from infra.domain.organisation import units
from infra.localisation import clock
from infra.transport.api.results import AT_CAPACITY
from infra.transport.http import MAX_BODY
from tests.campaign.client import Client
from tests.campaign.factories.areas import Row, square
from tests.campaign.factories.organisation import add_sample_units, unit_registered
from tests.support.door_reports import phone_report, tallied_doors

COLUMNS = count()
CROWD = 200
READ_AND_WRITE = "campaign:read campaign:write"


def add_more_branches(session: Session) -> None:
    add_sample_units(session)
    codes = ("1261", "1262", "1263", "1264", "1270", "1273")
    units.apply_unit_events(session, [unit_registered(code, "branch", "skane") for code in codes])


pytestmark = pytest.mark.sample.with_args(add_more_branches)


def area_body(**changes: Any) -> Row:
    """Build the request body for a new area that overlaps no other."""
    body = {
        "id": str(uuid4()),
        "unit": "1280",
        "name": "Rosengård",
        "polygon": square(next(COLUMNS)),
        "door_count": 200,
    }
    return {**body, **changes}


def post_area(campaign: Client, **changes: Any) -> str:
    """Create an area and return its id."""
    return campaign.create("/areas", area_body(**changes))


def assignment_body(**changes: Any) -> Row:
    """Build the request body for a two-hour assignment."""
    until = clock.now() + timedelta(hours=2)
    body = {"id": str(uuid4()), "assignee": "1", "until": clock.rfc3339(until), "mode": "visits"}
    return {**body, **changes}


def test_area_can_be_created_assigned_released_and_restarted(campaign: Client) -> None:
    body = area_body(unit="1261")
    ask = assignment_body(assignee="7")
    path = f"/areas/{body['id']}"
    first, again = (campaign.post("/areas", body) for _ in range(2))
    assigned = [campaign.post(f"{path}/assignments", ask) for _ in range(2)]
    held = campaign.read(path)
    free = campaign.read("/areas?unit=1261&status=free")["items"]
    early = campaign.post(f"{path}/rounds", {"round": 2})
    released = [campaign.post(f"{path}/release", {"reason": "done"}) for _ in range(2)]
    begun = [campaign.post(f"{path}/rounds", {"round": 2}) for _ in range(2)]

    assert first[0] == 201
    status, replayed = again
    assert status == 200
    assert replayed == first[1]
    more: Row = {"exclusive": True, "campaign_id": None, "entrances": [], "mode": "tally"}
    expected = {**body, **more, "round": 1, "created_at": first[1]["created_at"], "share": 0}
    expected |= {"status": "free", "doors_left": 200, "conversations": 0, "district": None}
    assert first[1] == {**expected, "assignment": None}
    assert [status for status, _ in assigned] == [201, 200]
    assignment = assigned[0][1]
    assert assigned[1][1] == assignment
    assert {name: assignment[name] for name in ask} == ask
    assert held == {**expected, "status": "assigned", "assignment": assignment, "rounds": []}
    assert free == []
    assert early[0] == 409
    assert [status for status, _ in released] == [200, 200]
    assert released[0][1]["end_reason"] == "released"
    assert begun == [(200, {**expected, "round": 2, "assignment": None})] * 2
    assert campaign.read("/areas?unit=1261&status=free")["items"] == [begun[0][1]]


def test_door_to_come_back_to_is_knocked_in_every_share(campaign: Client) -> None:
    area_id = post_area(campaign, unit="1273", door_count=12)
    campaign.post("/areas/hand-out", {"unit": "1273", **assignment_body(mode="tally")})
    campaign.post("/phone-reports", tallied_doors("1273", area_id, no_answer=4, return_later=1))

    [listed] = campaign.read("/areas?unit=1273")["items"]
    [current_round] = campaign.read(f"/areas/{area_id}")["rounds"]
    totals = campaign.read("/areas/progress?unit=1273")
    assert listed["share"] == current_round["share"] == totals["share"] == 0.4167


def test_area_left_with_doors_is_done_until_reopened(campaign: Client) -> None:
    area_id = post_area(campaign, unit="1270", door_count=40)
    path = f"/areas/{area_id}"

    def hand_out() -> tuple[int, Row]:
        return campaign.post("/areas/hand-out", {"unit": "1270", **assignment_body(mode="tally")})

    def count_areas() -> list[int]:
        totals = campaign.read("/areas/progress?unit=1270")
        return [totals[name] for name in ("free", "assigned", "done", "doors_left")]

    first = hand_out()[1]
    doors = tallied_doors("1270", first["area_id"], no_answer=5, conversation=3)
    assert campaign.post("/phone-reports", doors)[1]["created"] == 8
    assert count_areas() == [0, 1, 0, 32]
    campaign.post(f"{path}/release", {"reason": "done"})

    (area,) = campaign.read("/areas?unit=1270&status=done")["items"]
    assert area["status"] == "done"
    assert area["doors_left"] == 32
    assert area["conversations"] == 3
    assert hand_out()[0] == 409
    assert count_areas() == [0, 0, 1, 32]
    status, reopened = campaign.post(f"{path}/reopen", {})
    assert status == 200
    assert reopened == {**area, "status": "free"}
    second = hand_out()[1]
    history = campaign.read(f"{path}/assignments")["items"]
    reasons = [(assignment["id"], assignment["release_reason"]) for assignment in history]
    assert reasons == [(second["id"], None), (first["id"], "unfinished")]
    campaign.post("/phone-reports", tallied_doors("1270", first["area_id"], no_answer=33))
    assert count_areas() == [0, 1, 0, 0]


def test_only_an_unused_area_can_be_deleted(campaign: Client) -> None:
    entrances = [{"label": "12 A", "floors": 2, "doors": 2}]
    unused, assigned, listed = (post_area(campaign, entrances=entrances) for _ in range(3))
    campaign.post(f"/areas/{assigned}/assignments", assignment_body())
    campaign.post(f"/areas/{assigned}/release", {})
    start = clock.now() + timedelta(days=1)
    times = {
        "starts_at": clock.rfc3339(start),
        "ends_at": clock.rfc3339(start + timedelta(hours=1)),
    }
    activity = {"unit": "1280", "kind": "door_knocking", "title": "Kväll", "areas": [listed]}
    _, planned = campaign.post("/activities", {**activity, **times, "mode": "physical"})

    for area_id, statuses in ((unused, [200, 404]), (assigned, [409, 200]), (listed, [409, 200])):
        path = f"/areas/{area_id}"
        responses = [campaign.send(method, path) for method in ("DELETE", "GET")]
        assert [response.status_code for response in responses] == statuses

    path = f"/activities/{planned['id']}"
    campaign.post(f"{path}/cancel", {"reason": "mistake"})
    assert campaign.send("DELETE", f"/areas/{listed}").status_code == 200
    assert campaign.post(f"{path}/restore", {})[1]["areas"] == []


def test_added_border_and_entrances_can_be_removed_again(campaign: Client) -> None:
    path = f"/areas/{post_area(campaign, polygon=None)}"
    before = campaign.read(path)
    entrances = [{"label": "12 A", "floors": 2, "doors": 2}]
    change = {"polygon": square(next(COLUMNS)), "entrances": entrances, "mode": "visits"}
    assert campaign.send("PATCH", path, change).json()["door_count"] == 4

    refused = campaign.send("PATCH", path, {"entrances": [], "mode": "tally"})
    undo = {name: before[name] for name in (*change, "door_count")}
    assert campaign.send("PATCH", path, undo).ok

    assert set(refused.json()["errors"]) == {"entrances"}
    assert campaign.read(path) == before
    assert campaign.read(f"{path}/next")["doors"] == []


def test_volunteer_can_report_visits_in_assigned_area(campaign: Client) -> None:
    began = clock.today().isoformat()
    text = {"text": "Fråga vad som är viktigt.", "topics": ["skola", "vård"]}
    autumn = {"unit": "1262", "name": "Höst", "method": "door_knocking", "starts_on": began, **text}
    campaign_id = campaign.post("/campaigns", autumn)[1]["id"]
    entrances = [
        {"label": "12 A", "floors": 2, "doors": 2},
        {"label": "12 B", "floors": 1, "doors": 1},
    ]
    area = {"unit": "1262", "name": "Kvarnen", "campaign_id": campaign_id, "entrances": entrances}
    volunteer = campaign.token(READ_AND_WRITE, "1262", subject="12")

    area_id = campaign.post("/areas", area)[1]["id"]
    ask = {"unit": "1262", **assignment_body(assignee="12")}
    assert campaign.post("/areas/hand-out", ask, token=volunteer)[0] == 201
    (held,) = campaign.read("/areas/held", token=volunteer)["items"]
    token = campaign.token(READ_AND_WRITE, "1280")
    elsewhere = campaign.read("/areas/held?assignee=v-12", token=token)["items"]
    visits = [
        phone_report(
            "1262",
            area_id=held["area_id"],
            assignment_id=held["assignment_id"],
            door=door["door"],
            outcome="conversation",
            topics=held["topics"][:1],
        )
        for door in held["doors"]
    ]
    sent = campaign.post("/phone-reports", {"items": visits}, token=volunteer)[1]
    released = campaign.post(f"/areas/{area_id}/release", {"reason": "done"}, token=volunteer)

    assert held["name"] == "Kvarnen"
    assert held["entrances"] == entrances
    assert held["topics"] == text["topics"]
    assert held["campaign"] == {"id": campaign_id, "name": "Höst", "text": text["text"]}
    doors = ["1.1.1", "1.1.2", "1.2.1", "1.2.2", "2.1.1"]
    assert [door["door"] for door in held["doors"]] == doors
    assert sent["created"] == 5
    assert released[0] == 200
    assert campaign.read(f"/campaigns/{campaign_id}/progress?unit=1262")["conversations"] == 5
    assert campaign.read("/areas/held?assignee=v-12")["items"] == []
    assert elsewhere == []


def test_patch_updates_area_name_and_door_count(campaign: Client) -> None:
    body = area_body()
    _, area = campaign.post("/areas", body)
    path = f"/areas/{body['id']}"
    changed = campaign.send("PATCH", path, {"name": "Herrgården", "door_count": 9})

    assert changed.json() == {**area, "name": "Herrgården", "door_count": 9, "doors_left": 9}
    assert campaign.send("PATCH", path, {}).json() == changed.json()
    status, replayed = campaign.post("/areas", body)
    assert status == 200
    assert replayed == changed.json()
    assert campaign.send("PATCH", path, {"unit": "1281"}).status_code == 422


def test_only_one_concurrent_assignment_request_returns_201(campaign: Client) -> None:
    path = f"/areas/{post_area(campaign)}/assignments"
    token = campaign.token()
    url = campaign.url + path
    headers = {"Authorization": f"Bearer {token}"}

    def ask(number: int) -> requests.Response:
        body = assignment_body(assignee=str(number))
        send = partial(requests.post, url, json=body, headers=headers, timeout=90)
        while AT_CAPACITY in (response := send()).text:
            time.sleep(int(response.headers["Retry-After"]))
        return response

    with ThreadPoolExecutor(CROWD) as pool:
        responses = list(pool.map(ask, range(CROWD)))

    (won,) = [answer.json() for answer in responses if answer.status_code == 201]
    lost = [answer for answer in responses if answer.status_code == 409]
    assert len(lost) == CROWD - 1
    assert {answer.json()["detail"] for answer in lost} == {
        f"The area is assigned until {won['until']}."
    }


def test_hand_out_returns_409_once_all_areas_are_assigned(campaign: Client) -> None:
    ids = {post_area(campaign, unit="1262") for _ in range(2)}
    responses = [
        campaign.post("/areas/hand-out", assignment_body(unit="1262", assignee=str(number)))
        for number in range(3)
    ]

    assert [status for status, _ in responses] == [201, 201, 409]
    assert {answer["area_id"] for _, answer in responses[:2]} == ids


def test_activity_can_hand_out_only_its_own_areas(campaign: Client) -> None:
    area_id, _ = (post_area(campaign, unit="1264") for _ in range(2))
    canvass = {
        "unit": "1264",
        "kind": "door_knocking",
        "title": "Kvällsknackning",
        "mode": "physical",
        "starts_at": clock.rfc3339(clock.now()),
        "ends_at": clock.rfc3339(clock.now() + timedelta(hours=2)),
        "areas": [area_id],
    }
    _, activity = campaign.post("/activities", canvass)
    ask = assignment_body(activity_id=activity["id"])

    foreign, _ = campaign.post("/areas/hand-out", ask, token=campaign.token(unit="1280"))
    status, assignment = campaign.post("/areas/hand-out", ask, token=campaign.token(unit="1264"))
    both = campaign.post(
        "/areas/hand-out", assignment_body(activity_id=activity["id"], unit="1264")
    )

    assert foreign == 403
    assert status == 201
    assert assignment["area_id"] == area_id
    assert assignment["activity_id"] == activity["id"]
    assert assignment["unit"] == "1264"
    assert both[0] == 422
    assert set(both[1]["errors"]) == {"unit"}
    assert campaign.post("/areas/hand-out", assignment_body(activity_id=activity["id"]))[0] == 409


@pytest.mark.parametrize(
    "polygon",
    [
        {"type": "Polygon", "coordinates": [[[13.0, 55.5], [13.1, 55.5]]]},
        {"type": "Polygon", "coordinates": [[[13.0, 55.5]] * 4000]},
        {"type": "Polygon", "coordinates": [[[13.0, 55.5]]] * 3000},
        {"type": "Polygon", "coordinates": [*square()["coordinates"], *square(3)["coordinates"]]},
        {"type": "Polygon", "coordinates": [[[200, 55.5], [13, 56], [14, 56], [200, 55.5]]]},
        {"type": "Polygon", "coordinates": [[[1e300, 55.5], [13, 56], [14, 56], [1e300, 55.5]]]},
        {"type": "Polygon", "coordinates": [[[13, 55], [14, 56], [14, 55], [13, 56], [13, 55]]]},
        {"type": "Polygon", "coordinates": []},
        {"type": "Polygon", "coordinates": [[13.0, 55.5]]},
        {"type": "Polygon", "coordinates": [[["x"] * 2] * 5]},
    ],
    ids=range(10),
)
def test_invalid_polygon_returns_422_with_field_error(campaign: Client, polygon: Any) -> None:
    body = area_body(unit="1263", polygon=polygon)
    status, answer = campaign.post("/areas", body)

    assert status == 422
    assert set(answer["errors"]) == {"polygon"}
    assert campaign.read("/areas?unit=1263")["items"] == []


@pytest.mark.parametrize(
    ("polygon", "field"),
    [
        ({"type": "MultiPolygon", "coordinates": [[]]}, "polygon.type"),
        ({"type": "Polygon", "coordinates": 7}, "polygon.coordinates"),
        ({"type": "Polygon", "coordinates": [7]}, "polygon.coordinates"),
        ({"type": "Polygon"}, "polygon.coordinates"),
        ({**square(), "crs": "RT90"}, "polygon.crs"),
        ("Polygon", "polygon"),
    ],
)
def test_malformed_geojson_returns_422_with_field_error(
    campaign: Client, polygon: Any, field: str
) -> None:
    status, answer = campaign.post("/areas", area_body(polygon=polygon))
    assert status == 422
    assert set(answer["errors"]) == {field}


def test_city_with_as_many_points_as_the_browser_sends_is_accepted(campaign: Client) -> None:
    angles = [math.tau * (number % 165) / 165 for number in range(166)]
    districts = []
    for number in range(600):
        east = 660_000 + 500 * (number % 25)
        north = 6_570_000 + 500 * (number // 25)
        ring = [[east + 200 * math.cos(angle), north + 200 * math.sin(angle)] for angle in angles]
        geometry = {"type": "MultiPolygon", "coordinates": [[ring]]}
        districts.append({"code": f"1270{number:04}", "name": "Centrum", "geometry": geometry})

    body = {"unit": "1270", "districts": districts}
    status, answer = campaign.call("PUT", "/election-districts", body)

    assert status == 200
    assert [len(district["borders"]) for district in answer["districts"]] == [1] * 600


def test_polygon_exceeding_body_size_limit_returns_413(campaign: Client) -> None:
    ring = [[13.0, 55.5]] * (MAX_BODY // 10)
    body = json.dumps(area_body(polygon={"type": "Polygon", "coordinates": [ring]}))
    headers = {
        "Authorization": f"Bearer {campaign.token()}",
        "Content-Type": "application/json",
    }
    url = campaign.url + "/areas"
    answer = campaign.process.http.post(url, data=body, headers=headers, timeout=90)
    assert answer.status_code == 413


@pytest.mark.parametrize(
    ("path", "body", "field"),
    [
        ("", {"name": "ring 070-174 06 05"}, "name"),
        ("", {"door_count": 0}, "door_count"),
        ("", {"door_count": 1.5}, "door_count"),
        ("assignments", {"assignee": "anna@exempel.se"}, "assignee"),
        ("assignments", {"assignee": "x" * 65}, "assignee"),
        ("assignments", {"until": "2026-01-01T10:00:00Z"}, "until"),
        ("assignments", {"until": "9999-12-31T23:59:59-14:00"}, "until"),
        ("assignments", {"mode": "both"}, "mode"),
        ("release", {"reason": "trött"}, "reason"),
        ("rounds", {"round": 1}, "round"),
        ("rounds", {"round": 101}, "round"),
    ],
)
def test_invalid_input_returns_422_with_field_error(
    campaign: Client, path: str, body: Row, field: str
) -> None:
    if path:
        path = f"/{post_area(campaign)}/{path}"
    whole = {"": area_body(), "assignments": assignment_body()}.get(path.rpartition("/")[2], {})
    status, answer = campaign.post(f"/areas{path}", {**whole, **body})

    assert status == 422
    assert set(answer["errors"]) == {field}
