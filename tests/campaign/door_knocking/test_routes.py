"""Tests for the door, visit and tally routes."""

from datetime import datetime
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra.localisation import clock
from infra.programme.retention import RETENTION
from services.campaign.areas.doors import append_doors
from services.campaign.areas.summaries import get_area_summary
from services.campaign.door_knocking.retention import delete_outcomes
from tests.campaign.client import Client
from tests.campaign.factories.databases import Sample
from tests.campaign.factories.organisation import add_sample_units
from tests.campaign.factories.visits import (
    DAY,
    START,
    make_area_with_doors,
    make_past_assignment,
    submit_visits,
    visit_request,
)
from tests.support.door_reports import phone_report
from tests.support.process import eventually

NOBODY = "6f1d0f0e-8a37-4d0a-9f39-0d2b2c0c4a11"
AT = "2026-03-02T17:00:00+01:00"
ON = "2026-03-02"
EXPIRED_ID = uuid4()
"""A visit that has been deleted at the end of its retention period."""
REPORT = "campaign:report"

Row = dict[str, Any]


@pytest.fixture(scope="module")
def areas() -> dict[str, str]:
    """Area ids by name. The `campaign` fixture fills in this dictionary."""
    return {}


@pytest.fixture(scope="module")
def sample(areas: dict[str, str]) -> Sample:
    """The sample units, with areas that were assigned in the past."""

    def fill(session: Session) -> None:
        add_sample_units(session)
        kinds = dict.fromkeys(("visits", "batch", "bad", "undone"), "visits") | {"tally": "tally"}
        for name, mode in kinds.items():
            area_id = make_area_with_doors(session, 10)
            areas[name] = str(area_id)
            if name == "visits":
                references = ["hus 3 lgh 1201", "hus 3 lgh 1202"]
                append_doors(session, get_area_summary(session, area_id), references)
            make_past_assignment(session, area_id, mode=mode, assignee=name)
        for name in ("north", "topics", "earlier"):
            in_stockholm = make_area_with_doors(session, 10, unit="0180")
            make_past_assignment(session, in_stockholm)
            areas[name] = str(in_stockholm)
        # A recent assignment keeps the retention job from deleting the visits during a test.
        for assigned_id in areas.values():
            make_past_assignment(
                session, UUID(assigned_id), clock.now() - 10 * DAY, assignee="recent"
            )
        expired = make_area_with_doors(session, 10, unit="0180")
        make_past_assignment(session, expired)
        areas["expired"] = str(expired)
        with pytest.MonkeyPatch.context() as earlier:
            earlier.setattr(clock, "now", lambda: START + DAY)
            submit_visits(session, [visit_request(expired, "a", "conversation", id=EXPIRED_ID)])
            submit_visits(
                session,
                [visit_request(in_stockholm, "earlier", "conversation", topics=["skola"])],
            )
        delete_outcomes(session, START + 2 * DAY + RETENTION.door_outcomes, limit=1)

    return fill


def visit(area_id: str, /, **changes: Any) -> Row:
    """Build a valid item that reports a visit."""
    fields = {"area_id": area_id, "door": "hus 3 lgh 1201", "outcome": "return_later"}
    return {**phone_report("1280", made_at=AT, **fields), **changes}


def test_logging_visits_updates_area_progress(campaign: Client, areas: dict[str, str]) -> None:
    path = f"/areas/{areas['visits']}"
    body = visit(areas["visits"])
    first, again = (campaign.report(body) for _ in range(2))
    other = campaign.report({**body, "door": "hus 3 lgh 1202"})
    at = "2026-03-02T18:00:00Z"
    more = visit(areas["visits"], door="hus 9", outcome="conversation", made_at=at)
    spoken = campaign.report(more)
    twice = campaign.report({**more, "id": str(uuid4())})
    _, doors = campaign.get(f"{path}/next?limit=2")
    _, read = campaign.get(path)
    _, conversations = campaign.get("/conversations?unit=1280")

    first_door = campaign.get(f"{path}/next?limit=1")[1]
    assert doors["truncated"] is False
    assert first_door["truncated"] is True
    statuses = [result["status"] for result in (first, again, other, spoken, twice)]
    assert statuses == ["created", "exists", "rejected", "created", "rejected"]
    assert set(other["errors"]) == {"id"}
    assert set(twice["errors"]) == {"door"}
    assert datetime.fromisoformat(doors["doors"][1]["visited_at"]) == START
    assert doors["area_id"] == areas["visits"]
    assert doors["round"] == 1
    shown = [(door["door"], door["round"], door["outcome"]) for door in doors["doors"]]
    assert shown == [("hus 3 lgh 1202", 0, None), ("hus 3 lgh 1201", 1, "return_later")]
    counts = {"round": 1, "doors": 2, "reached": 2, "conversations": 1, "share": 0.2}
    assert read["rounds"] == [counts]
    assert read["round"] == 1
    assert read["assignment"] is None
    reports = [(item["arena"], item["held_on"], item["count"]) for item in conversations["items"]]
    assert reports == [("door", ON, 1)]


def test_batch_returns_result_for_each_visit(campaign: Client, areas: dict[str, str]) -> None:
    good = [
        visit(areas["batch"], door=f"hus {number}", outcome="conversation") for number in range(2)
    ]
    north = visit(areas["north"])
    late = visit(areas["batch"], made_at="2026-03-09T12:00:00Z")
    again = {**good[0], "id": str(uuid4())}
    body = {"items": [good[0], late, good[0], again, north, {"outcome": 7}, good[1]]}

    status, answer = campaign.post("/phone-reports", body, unit="1280")

    results = answer["results"]
    assert status == 200
    assert answer["created"] == 2
    assert answer["exists"] == 1
    assert answer["rejected"] == 4
    assert [set(result.get("errors", {})) for result in results] == [
        set(),
        {"made_at"},
        set(),
        {"door"},
        {"unit"},
        {"id", "unit", "made_at", "outcome"},
        set(),
    ]
    assert [results[index]["id"] for index in (0, 2, 6)] == [
        good[0]["id"],
        good[0]["id"],
        good[1]["id"],
    ]


def test_visits_can_be_voided_individually_or_by_device(
    campaign: Client, areas: dict[str, str]
) -> None:
    one, other = (visit(areas["undone"], door=name, outcome="conversation") for name in ("a", "b"))
    for body in (one, other):
        assert campaign.report(body)["status"] == "created"
    undo = phone_report("1280", voids=one["id"])
    by_officer = campaign.report(undo)
    elsewhere = campaign.report(undo, token=campaign.token(REPORT, "0180", subject="undone"))
    volunteer = campaign.token(REPORT, "1280", subject="undone")
    voided = [campaign.report(undo, token=volunteer) for _ in range(2)]
    _, doors = campaign.get(f"/areas/{areas['undone']}/next")
    device = {"unit": "1280", "logged_by": "undone", "on": one["made_at"][:10]}
    rest = [campaign.post("/conversations/void", device) for _ in range(2)]
    _, progress = campaign.get(f"/areas/{areas['undone']}")

    assert set(by_officer["errors"]) == {"voids"}
    assert elsewhere["type"] == "forbidden"
    assert [result["status"] for result in voided] == ["created", "exists"]
    assert [door["door"] for door in doors["doors"]] == ["a"]
    # The conversation that the volunteer undid was voided for another reason.
    assert rest == [(200, {"conversations": 1})] * 2
    assert [round_total["doors"] for round_total in progress["rounds"]] == [0]
    assert campaign.post("/conversations/void", device, unit="0180")[0] == 403


def test_posting_tally_is_idempotent(campaign: Client, areas: dict[str, str]) -> None:
    body = visit(areas["tally"], door=None, outcome="conversation")

    results = [campaign.report(item) for item in (body, body, {**body, "outcome": "declined"})]
    sums = campaign.read("/areas/progress?unit=1280", unit="1280")

    assert [result["status"] for result in results] == ["created", "exists", "rejected"]
    (totals,) = campaign.read(f"/areas/{areas['tally']}")["rounds"]
    assert totals["doors"] == 1
    assert totals["conversations"] == 1
    assert sums["unit"] == "1280"
    assert sums["areas"] == 5
    assert sums["door_count"] == 50


def test_replay_of_a_deleted_visit_adds_no_conversation(
    campaign: Client, areas: dict[str, str]
) -> None:
    replay = visit(areas["expired"], id=str(EXPIRED_ID), door="a", outcome="conversation")
    assert campaign.report({**replay, "unit": "0180"})["status"] == "exists"


BAD_VISITS: list[tuple[Row, set[str]]] = [
    ({"area_id": NOBODY}, {"area_id"}),
    ({"area_id": "7"}, {"area_id"}),
    ({"assignment_id": NOBODY}, {"assignment_id"}),
    ({"door": ""}, {"door"}),
    ({"door": "x" * 65}, {"door"}),
    ({"door": "070-174 06 05"}, {"door"}),
    ({"door": "anna@exempel.se"}, {"door"}),
    ({"door": "19900101-0017"}, {"door"}),
    ({"door": 7}, {"door"}),
    ({"door": "hus\u0000"}, {"door"}),
    ({"made_at": "2026-03-02T15:49:59Z"}, {"made_at"}),
    ({"made_at": "2026-03-03T16:10:00Z"}, {"made_at"}),
    ({"made_at": "2026-03-02"}, {"made_at"}),
    ({"made_at": "2014-12-31T22:59:59Z"}, {"made_at"}),
    ({"made_at": "0001-01-01T00:00:00+14:00"}, {"made_at"}),
    ({"made_at": "9999-12-31T23:59:59-14:00"}, {"made_at"}),
    ({"outcome": "moved"}, {"outcome"}),
    ({"outcome": None}, {"outcome"}),
    ({"count": 2}, {"count"}),
    ({"repeats": NOBODY}, {"outcome"}),
    ({"voids": NOBODY}, {"voids"}),
    ({"area_id": None}, {"area_id"}),
]
BAD_TALLIES: list[tuple[Row, set[str]]] = [
    ({"made_at": "2026-03-05T12:00:00Z"}, {"made_at"}),
    ({"assignment_id": NOBODY}, {"assignment_id"}),
]


def test_invalid_request_returns_field_errors_and_stores_nothing(
    campaign: Client, areas: dict[str, str]
) -> None:
    bad = f"/areas/{areas['bad']}"
    for changes, fields in BAD_VISITS:
        result = campaign.report(visit(areas["bad"], **changes))
        assert set(result["errors"]) == fields, changes
    for changes, fields in BAD_TALLIES:
        result = campaign.report(visit(areas["tally"], door=None, **changes))
        assert set(result["errors"]) == fields, changes
    assert set(campaign.report(visit(areas["bad"], door=None))["errors"]) == {"made_at"}
    for limit in ("0", "1001", "x"):
        status, problem = campaign.get(f"{bad}/next?limit={limit}")
        assert status == 422
        assert set(problem["errors"]) == {"limit"}
    assert campaign.get(f"{bad}/next")[1]["doors"] == []
    assert campaign.get(bad)[1]["rounds"] == []


def test_area_is_refused_if_unknown_or_in_another_unit(
    campaign: Client, areas: dict[str, str]
) -> None:
    assert campaign.get(f"/areas/{NOBODY}/next")[0] == 404
    assert campaign.get(f"/areas/{areas['north']}/next", unit="skane")[0] == 403
    for door in ("a", None):
        assert campaign.report(visit(NOBODY, door=door))["errors"].keys() == {"area_id"}
        result = campaign.report(visit(areas["north"], door=door), unit="skane")
        assert result["type"] == "forbidden"
    assert campaign.get("/areas/progress?unit=SE", unit="skane")[0] == 403
    assert campaign.get("/areas/progress?unit=nowhere")[0] == 422


def test_visit_topics_are_never_shown_in_responses_or_events(
    campaign: Client, areas: dict[str, str]
) -> None:
    sent = visit(areas["topics"], unit="0180", outcome="conversation", topics=["klimat", "okänt"])
    logged, again = (campaign.report(sent) for _ in range(2))
    declined = {**sent, "id": str(uuid4()), "door": "b", "outcome": "declined"}
    queue = {"items": [declined, phone_report("0180", voids=sent["id"])]}
    _, voided = campaign.post("/phone-reports", queue, token=campaign.token(REPORT, subject="7"))

    def read(path: str) -> str:
        response = campaign.send("GET", path)
        assert response.status_code == 200
        return response.text

    def feed() -> str:
        return str(campaign.events())

    eventually(lambda: feed().count(areas["topics"]) >= 6, "the visits and the void are published")
    shown = [read(f"/conversations{ending}") for ending in ("", ".csv")]
    _, months = campaign.get(f"/conversations/topics?unit=0180&from={ON}")
    shown += [feed(), str([logged, again, voided])]
    assert months["items"] == [{"month": "2026-03-01", "topic": "skola", "conversations": 1}]
    assert logged["status"] == "created"
    assert again["status"] == "exists"
    assert voided["created"] == 2
    assert [text for text in shown if "klimat" in text] == []
