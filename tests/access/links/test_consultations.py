"""Tests for the personal links that let members answer a consultation once."""

import json
from datetime import timedelta
from pathlib import Path
from uuid import uuid4

import pytest
import time_machine
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.recipients import AnswerLinksRequest
from infra.localisation import clock
from infra.localisation.clock import today
from infra.security.scopes import SCOPES
from services.access.links.consultations import ConsultationLink, create_links
from services.access.roles.scopes import VOLUNTEER_SCOPE, scopes_of
from tests.access.factories import ELSEWHERE, UNIT, Respondent
from tests.conftest import System
from tests.support.process import eventually


@pytest.fixture
def respondent(embedded: System) -> Respondent:
    return Respondent(embedded)


def test_member_can_answer_only_once(respondent: Respondent) -> None:
    assert respondent.read()["has_answered"] is False
    assert [respondent.answer(option).status_code for option in (0, 0, 1)] == [201, 409, 409]
    respondent.link_token = respondent.new_link()
    assert respondent.answer(1).status_code == 409
    assert respondent.read()["has_answered"] is True


def test_link_can_be_opened_repeatedly_without_setting_cookie(respondent: Respondent) -> None:
    for _ in range(3):
        response = respondent.open()
        assert response.status_code == 200
        assert "Set-Cookie" not in response.headers
    assert respondent.answer().status_code == 201


def test_member_cannot_answer_for_another_member(respondent: Respondent) -> None:
    response = respondent.answer(member_id=Respondent(respondent.system).member_id, unit=UNIT)
    assert response.status_code == 422
    assert set(response.json()["errors"]) == {"member_id", "unit"}
    assert respondent.read()["has_answered"] is False


def test_answer_is_counted_after_member_transfer(respondent: Respondent) -> None:
    moved = {"unit": ELSEWHERE, "on": str(today())}
    path = f"/members/{respondent.member_id}/transfer"
    assert respondent.system.call("POST", "membership", path, moved).ok
    respondent.system.settle()
    assert respondent.answer().status_code == 201
    path = f"/consultations/{respondent.consultation_id}/results"
    assert respondent.system.call("GET", "campaign", path).json()["answers"] == 1


@pytest.mark.parametrize("scopes", [VOLUNTEER_SCOPE, scopes_of(["chair"]), " ".join(SCOPES)])
def test_answering_requires_token_from_consultation_link(
    respondent: Respondent, scopes: str
) -> None:
    path = f"/consultations/{respondent.consultation_id}"
    token = respondent.system.token(scopes, subject=respondent.member_id)
    named = {"option": 0, "member_id": respondent.member_id, "unit": UNIT}

    assert not respondent.system.call("POST", "campaign", f"{path}/answers", named, token).ok
    own = respondent.system.call("POST", "campaign", f"{path}/answers", {"option": 0}, token)
    assert own.status_code == 403
    assert (
        respondent.system.call("GET", "campaign", f"{path}/question", token=token).status_code
        == 403
    )
    assert respondent.answer().status_code == 201


def test_link_is_refused_while_member_is_recorded_as_dead(respondent: Respondent) -> None:
    system = respondent.system
    path = f"/members/{respondent.member_id}"
    day = {"left_on": str(today())}
    assert system.call("POST", "membership", f"{path}/leave", {**day, "reason": "death"}).ok
    system.settle()
    for link_token in (respondent.new_link(), respondent.link_token):
        respondent.link_token = link_token
        assert respondent.read()["status"] == 403
        assert respondent.answer().status_code == 403

    assert system.call("POST", "membership", f"{path}/leave/void", day).ok
    system.settle()
    assert respondent.answer().status_code == 201


@pytest.mark.parametrize("then", ["erase", "merge"])
def test_link_stops_working_when_member_is_erased_or_merged(
    respondent: Respondent, then: str
) -> None:
    system = respondent.system
    path = f"/members/{respondent.member_id}"
    if then == "merge":
        steps = {"merge": {"into": Respondent(system).member_id}}
    else:
        steps = {"leave": {"left_on": str(today()), "reason": "own_request"}, "erase": {}}
    for step, body in steps.items():
        response = system.call("POST", "membership", f"{path}/{step}", body)
        assert response.ok, response.text
    eventually(lambda: respondent.open().status_code == 403, "the link ends")


def test_link_remains_valid_when_rejoined_member_is_corrected(respondent: Respondent) -> None:
    """Correcting a member who has rejoined republishes their old `member_left` event.

    That event must not revoke the member's current consultation link.
    """
    system = respondent.system
    path = f"/members/{respondent.member_id}"
    again = {"unit": UNIT, "joined_on": str(today()), "source": "digital"}
    for step, body in {
        "leave": {"left_on": str(today()), "reason": "unpaid"},
        "rejoin": again,
    }.items():
        response = system.call("POST", "membership", f"{path}/{step}", body)
        assert response.ok, response.text
    system.settle()
    respondent.link_token = respondent.new_link()
    assert "confirmed when it opened" in respondent.answer().text

    response = system.call("POST", "membership", f"{path}/correct", {"source": "recruiter"})
    assert response.ok, response.text
    system.settle()
    assert respondent.read()["status"] == "open"


def test_truncated_link_returns_404(respondent: Respondent) -> None:
    respondent.link_token = respondent.link_token[:-1]
    assert respondent.open().status_code == 404


@pytest.mark.slow
def test_member_can_read_results_after_consultation_closes(embedded: System) -> None:
    closes_at = clock.now() + timedelta(seconds=3)
    respondent = Respondent(embedded, closes_at=clock.rfc3339(closes_at))
    eventually(lambda: clock.now() > closes_at, "the consultation is due to close")
    embedded.settle()
    question = respondent.read()
    assert question["status"] == "closed"
    assert question["answers"] == 0
    assert question["counts"] == [None] * 2
    assert respondent.answer().status_code == 409


def test_logs_and_events_do_not_reveal_who_answered(respondent: Respondent) -> None:
    assert respondent.answer().status_code == 201
    respondent.system.settle()
    events = respondent.system.call("GET", "campaign", "/events?limit=5000").json()["items"]
    log = Path(respondent.system.running["access"].log).read_text(encoding="utf-8")
    assert "/consultations/<uuid:consultation_id>/answers" not in log
    assert respondent.member_id not in log + json.dumps(events)
    assert respondent.link_token not in log


def test_link_created_during_a_leap_of_the_clock_deletes_no_other(session: Session) -> None:
    request = AnswerLinksRequest(question_id=uuid4(), member_ids=[uuid4()])
    create_links(session, request)
    with time_machine.travel(clock.now() + timedelta(days=1000)):
        create_links(session, request)
    assert len(session.scalars(select(ConsultationLink)).all()) == 2
