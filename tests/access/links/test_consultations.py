"""Tests for the personal links that let members answer a consultation once."""

import json
from datetime import timedelta
from pathlib import Path
from uuid import uuid4

import pytest

from infra import clock
from infra.clock import today
from infra.security.scopes import SCOPES
from services.access.posts.scopes import VOLUNTEER, scopes_of
from tests.access.factories import ELSEWHERE, UNIT, Asked
from tests.conftest import System
from tests.support.process import eventually


@pytest.fixture
def asked(embedded: System) -> Asked:
    return Asked(embedded)


def test_member_can_answer_only_once(asked: Asked) -> None:
    assert asked.read()["has_answered"] is False
    sent = {"option": 0, "id": str(uuid4())}
    # Send the request twice, as a phone does when the first response is lost.
    assert [asked.answer(**sent).status_code for _ in range(2)] == [201, 200]
    for other in ({"option": 0}, {"option": 1}, {**sent, "option": 1}):
        assert asked.answer(**other).status_code == 409
    asked.key = asked.new_link()
    assert asked.answer(1).status_code == 409
    assert asked.read()["has_answered"] is True


def test_link_can_be_opened_repeatedly_without_setting_cookie(asked: Asked) -> None:
    for _ in range(3):
        response = asked.open()
        assert (response.status_code, "Set-Cookie" in response.headers) == (200, False)
    assert asked.answer().status_code == 201


def test_member_cannot_answer_for_another_member(asked: Asked) -> None:
    response = asked.answer(member_id=Asked(asked.system).member_id, unit=UNIT)
    assert response.status_code == 422
    assert set(response.json()["errors"]) == {"member_id", "unit"}
    assert asked.read()["has_answered"] is False


def test_answer_is_counted_in_new_unit_after_member_transfer(asked: Asked) -> None:
    moved = {"unit": ELSEWHERE, "on": str(today())}
    path = f"/members/{asked.member_id}/transfer"
    assert asked.system.call("POST", "membership", path, moved).ok
    asked.system.settle()
    assert asked.answer().status_code == 201
    path = f"/consultations/{asked.consultation_id}/results?unit={ELSEWHERE}"
    assert asked.system.call("GET", "campaign", path).json()["answers"] == 1


@pytest.mark.parametrize("scopes", [VOLUNTEER, scopes_of(["chair"]), " ".join(SCOPES)])
def test_answering_requires_token_from_consultation_link(asked: Asked, scopes: str) -> None:
    path = f"/consultations/{asked.consultation_id}"
    token = asked.system.token(scopes, subject=asked.member_id)
    named = {"option": 0, "member_id": asked.member_id, "unit": UNIT}

    assert not asked.system.call("POST", "campaign", f"{path}/answers", named, token).ok
    own = asked.system.call("POST", "campaign", f"{path}/answers", {"option": 0}, token)
    assert own.status_code == 403
    assert asked.system.call("GET", "campaign", f"{path}/question", token=token).status_code == 403
    assert asked.answer().status_code == 201


def test_link_is_refused_while_member_is_recorded_as_dead(asked: Asked) -> None:
    system, path, day = asked.system, f"/members/{asked.member_id}", {"left_on": str(today())}
    assert system.call("POST", "membership", f"{path}/leave", {**day, "reason": "death"}).ok
    system.settle()
    for key in (asked.new_link(), asked.key):
        asked.key = key
        assert (asked.read()["status"], asked.answer().status_code) == (403, 403)

    assert system.call("POST", "membership", f"{path}/leave/void", day).ok
    system.settle()
    assert asked.answer().status_code == 201


@pytest.mark.parametrize("then", ["erase", "merge"])
def test_link_stops_working_when_member_is_erased_or_merged(asked: Asked, then: str) -> None:
    system, path = asked.system, f"/members/{asked.member_id}"
    if then == "merge":
        steps = {"merge": {"into": Asked(system).member_id}}
    else:
        steps = {"leave": {"left_on": str(today()), "reason": "own_request"}, "erase": {}}
    for step, body in steps.items():
        response = system.call("POST", "membership", f"{path}/{step}", body)
        assert response.ok, response.text
    eventually(lambda: asked.open().status_code == 403, "the link ends")


def test_link_remains_valid_when_rejoined_member_is_corrected(asked: Asked) -> None:
    """Correcting a member who has rejoined republishes their old `member_left` event.

    That event must not revoke the member's current consultation link.
    """
    system, path = asked.system, f"/members/{asked.member_id}"
    again = {"unit": UNIT, "joined_on": str(today()), "source": "digital"}
    for step, body in {
        "leave": {"left_on": str(today()), "reason": "unpaid"},
        "rejoin": again,
    }.items():
        response = system.call("POST", "membership", f"{path}/{step}", body)
        assert response.ok, response.text
    system.settle()
    asked.key = asked.new_link()
    assert asked.answer().status_code == 201

    response = system.call("POST", "membership", f"{path}/correct", {"source": "recruiter"})
    assert response.ok, response.text
    system.settle()
    assert asked.read()["has_answered"] is True


def test_truncated_link_returns_404(asked: Asked) -> None:
    asked.key = asked.key[:-1]
    assert asked.open().status_code == 404


@pytest.mark.long
def test_member_can_read_results_after_consultation_closes(embedded: System) -> None:
    closes_at = clock.now() + timedelta(seconds=3)
    asked = Asked(embedded, closes_at=clock.rfc3339(closes_at))
    eventually(lambda: asked.read()["counts"] is not None, "the results are published")
    question = asked.read()
    assert (question["status"], question["answers"], question["counts"]) == (
        "closed",
        0,
        [None] * 2,
    )
    assert asked.answer().status_code == 409


def test_logs_and_events_do_not_reveal_who_answered(asked: Asked) -> None:
    assert asked.answer().status_code == 201
    asked.system.settle()
    events = asked.system.call("GET", "campaign", "/events?limit=5000").json()["items"]
    log = Path(asked.system.running["access"].log).read_text(encoding="utf-8")
    lines = [json.loads(line) for line in log.splitlines() if asked.consultation_id in line]
    assert "/consultations/<uuid:consultation_id>/answers" in {line.get("route") for line in lines}
    assert asked.member_id not in log + json.dumps(events)
    assert asked.key not in log
