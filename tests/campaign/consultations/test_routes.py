"""HTTP tests for the consultation and conference routes."""

import json
import sqlite3
from contextlib import closing
from datetime import datetime, time, timedelta
from pathlib import Path
from typing import Any
from uuid import UUID, uuid4

import pytest

from infra.localisation import clock
from tests.campaign.client import Client
from tests.campaign.factories.consultations import Row, add_two_districts, next_member
from tests.support.process import answer_token, eventually
from tests.support.workbooks import cells

DAY = timedelta(days=1)
TODAY = clock.today()

pytestmark = pytest.mark.sample.with_args(add_two_districts)


def consultation_body(**changes: Any) -> Row:
    """Build the request body for a currently open consultation in the district `norr`."""
    now = clock.now()
    times = {"opens_at": clock.rfc3339(now - DAY), "closes_at": clock.rfc3339(now + DAY)}
    return {"unit": "norr", "question": "Vilket?", "options": ["=A", "B"], **times, **changes}


def ask(campaign: Client, **changes: Any) -> str:
    """Create a consultation and return its URL path."""
    return "/consultations/" + campaign.create("/consultations", consultation_body(**changes))


def answer(
    campaign: Client, path: str, member_id: UUID | None = None, **changes: Any
) -> tuple[int, Row]:
    """Answer the consultation as `member_id`, or as a new sample member if it is None."""
    token = answer_token(member_id or next_member(), path[-36:])
    return campaign.post(f"{path}/answers", {"option": 0, **changes}, token=token)


def events(campaign: Client, path: str) -> list[str]:
    """Return the names of the events published for the consultation, in order."""
    items = campaign.events()
    return [e["type"].split(".")[1] for e in items if f"/{e['subject']}".endswith(path[-36:])]


def test_consultation_can_be_created_answered_and_counted(campaign: Client) -> None:
    path = ask(campaign)
    member_id = next_member()
    statuses = [answer(campaign, path, member_id, option=option)[0] for option in (0, 0, 1)]
    for option in (0, 0, 0, 0, 1, 1, 1, 1, 1):
        answer(campaign, path, option=option)
    _, result = campaign.get(f"{path}/results")
    table = campaign.send("GET", f"{path}/results.xlsx")
    _, listed = campaign.get("/consultations?unit=0001-by&status=open")

    assert statuses == [201, 409, 409]
    assert result["answers"] == 10
    assert result["counts"] == [None, None]
    assert result["status"] == "open"
    assert cells(table.content) == [
        ["unit", "name", "answers", "=A", "B"],
        [result["unit"], result["name"], 10, "", ""],
    ]
    assert path.endswith(listed["items"][0]["id"])


def test_consultation_is_visible_only_to_involved_units(campaign: Client) -> None:
    path = ask(campaign)

    statuses = {
        unit: campaign.get(path, token=campaign.token(unit=unit))[0]
        for unit in ("SE", "norr", "0001", "syd")
    }

    assert statuses == {"SE": 200, "norr": 200, "0001": 200, "syd": 403}
    assert campaign.get(path)[1]["question"] == "Vilket?"
    south = campaign.token(unit="syd")
    for results in ("results", "results.xlsx"):
        foreign = campaign.send("GET", f"{path}/{results}?unit=syd", token=south)
        assert foreign.status_code == 403
        assert "Vilket" not in foreign.text
    assert campaign.get(f"/consultations/{uuid4()}")[0] == 404


@pytest.mark.slow
def test_answer_is_refused_after_consultation_is_closed_automatically(campaign: Client) -> None:
    soon = clock.rfc3339(clock.now() + timedelta(seconds=1))
    path = ask(campaign, closes_at=soon)
    assert answer(campaign, path)[0] == 201
    expected = ["consultation_opened", "consultation_closed"]

    def has_closed() -> bool:
        campaign.process.run_jobs("campaign.open_and_close")
        return events(campaign, path) == expected

    eventually(has_closed, "its closing is told")

    status, refused = answer(campaign, path)
    assert status == 409
    assert "is closed" in refused["detail"]
    results = campaign.get(f"{path}/results")[1]
    assert results["answers"] == 1
    assert results["counts"] == [None, None]


def test_answer_leaves_no_event_or_log_line(campaign: Client) -> None:
    member_id = str(next_member())
    assert answer(campaign, ask(campaign), UUID(member_id))[0] == 201
    feed = campaign.events()
    log = Path(campaign.process.log).read_text(encoding="utf-8")

    assert "/answers" not in log
    assert member_id not in json.dumps(feed) + log
    # As a control, check that the member id was stored.
    with closing(
        sqlite3.connect(Path(campaign.process.env["SAMTAL_HOME"]) / "campaign.db")
    ) as database:
        result = database.execute("SELECT lower(member_id) FROM consultation_respondent").fetchall()
    assert (member_id.replace("-", ""),) in result


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"options": ["A"]}, "options"),
        ({"options": [str(n) for n in range(11)]}, "options"),
        ({"options": ["A", "A"]}, "options"),
        ({"options": ["A", "ring 070-174 06 05"]}, "options.1"),
        ({"question": "Vad tycker anna@exempel.se?"}, "question"),
        ({"question": "x" * 501}, "question"),
        ({"units": []}, "units"),
        ({"units": ["0003"]}, "units.0"),
        ({"closes_at": "2020-01-01T00:00:00Z"}, "closes_at"),
        ({"member_id": "x"}, "member_id"),
    ],
)
def test_invalid_consultation_returns_422_with_field_error(
    campaign: Client, changes: Row, field: str
) -> None:
    status, refused = campaign.post("/consultations", consultation_body(**changes))
    assert status == 422
    assert list(refused["errors"]) == [field]


def test_conference_attendance_is_recorded_and_shown_by_year(campaign: Client) -> None:
    midnight = datetime.combine(TODAY, time(), clock.TIME_ZONE)
    times = {
        "starts_at": clock.rfc3339(midnight),
        "ends_at": clock.rfc3339(midnight + timedelta(minutes=10)),
    }
    fields = {"kind": "conference", "title": "Konferens", "mode": "physical"}
    planned = {"unit": "SE", **fields, **times}
    status, conference = campaign.post("/activities", planned)
    second = campaign.post("/activities", {**planned, "title": "En till"})
    path = f"/conferences/{conference['id']}/attendance"
    north = campaign.token(unit="norr")
    attendance = campaign.post(path, {"units": ["0001", "norr"]}, token=north)
    foreign = campaign.post(path, {"units": ["0001", "syd"]}, token=north)
    local = campaign.post(path, {"units": ["0001-by"]})
    _, shown = campaign.get(f"/conferences/{TODAY.year}")

    assert status == 201
    assert second[0] == 409
    assert attendance[0] == 200
    assert foreign[0] == 403
    assert local[0] == 422
    assert shown["present"] == ["0001", "norr"]
    assert shown["absent"] == ["0002", "0003", "syd"]
    assert list(local[1]["errors"]) == ["units.0"]
    for year in ("2015", "0", "9" * 40):
        assert campaign.get(f"/conferences/{year}")[0] == 404


def test_proposal_waits_in_a_draft_and_is_released_when_that_is_withdrawn(campaign: Client) -> None:
    heard = {"unit": "0001", "topic": "skola", "text": "Mindre klasser."}
    ids = [campaign.create("/door-proposals", heard)]
    draft = campaign.create("/consultations", {"unit": "0001", "question": "Vad?"})
    assert campaign.post("/proposals/include", {"ids": ids, "consultation_id": draft})[0] == 200
    assert campaign.read("/proposals/waiting?unit=0001") == {"count": 1}
    answer = {"ids": ids, "text": "Ja."}
    assert campaign.post("/proposals/answer", answer)[0] == 409

    _, withdrawn = campaign.post(f"/consultations/{draft}/withdraw", {"reason": "Fel."})

    assert withdrawn["statements"] == []
    assert campaign.read("/proposals/waiting?unit=0001") == {"count": 1}
    assert campaign.post("/proposals/answer", answer)[0] == 200


def test_draft_is_not_started_if_its_proposals_are_refused(campaign: Client) -> None:
    heard = {"unit": "0001", "topic": "skola", "text": "Fler lärare."}
    waiting, answered = (campaign.create("/door-proposals", heard) for _ in range(2))
    assert campaign.post("/proposals/answer", {"ids": [answered], "text": "Ja."})[0] == 200
    draft = {"id": str(uuid4()), "unit": "0001", "question": "Vad?"}

    assert campaign.post("/proposals/draft", draft | {"ids": [waiting, answered]})[0] == 409
    assert campaign.get(f"/consultations/{draft['id']}")[0] == 404

    assert campaign.post("/proposals/draft", draft | {"ids": [waiting]}) == (200, {"count": 1})
    [statement] = campaign.read(f"/consultations/{draft['id']}")["statements"]
    assert statement["text"] == "Fler lärare."


def test_takedown_keeps_the_result_and_is_final(campaign: Client) -> None:
    path = ask(campaign)
    for option in (0, 0, 0, 1, 1):
        answer(campaign, path, option=option)
    steps = [
        ("take-down", {"part": "board_answer"}),
        ("take-down", {"part": "all"}),
        ("board-answer", {"text": "Förtal"}),
        ("take-down", {"part": "board_answer"}),
        ("board-answer", {"text": "Förtal"}),
    ]
    statuses = [
        campaign.post(f"{path}/{step}", body, scopes="campaign:write membership:appoint")[0]
        for step, body in steps
    ]
    _, result = campaign.get(f"{path}/results")
    assert statuses == [422, 200, 200, 200, 409]
    assert result["counts"] == [3, 2]
    assert {result["question"], *result["options"], result["board_answer"]["text"]} == {"Borttaget"}
