"""Tests for receiving, answering and listing policy inputs (suggestions for policy)."""

from dataclasses import replace
from datetime import date, timedelta
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy.orm import Session

from infra.domain.organisation import units
from infra.errors import Conflict, Forbidden, Invalid, NotFound
from infra.security.caller import Caller
from services.campaign.proposals.policy_inputs import (
    MAX_OWN_PER_DAY,
    OwnInputRequest,
    PolicyAnswerRequest,
    PolicyInput,
    PolicyInputRequest,
    PolicyInputsQuery,
    TakeUpRequest,
    answer_input,
    list_inputs,
    pass_input,
    receive_input,
    receive_own_input,
)
from services.campaign.service import CampaignService
from tests.campaign.factories.consultations import NOW, Row, add_two_districts
from tests.campaign.factories.outbox import published_events

TODAY = date(2026, 6, 1)
ANSWER = "Det står i valmanifestet."

pytestmark = [pytest.mark.frozen(now=NOW), pytest.mark.sample.with_args(add_two_districts)]


def policy_input_request(**changes: Any) -> PolicyInputRequest:
    """Build a policy input request."""
    request = PolicyInputRequest(
        id=uuid4(), unit="0001", topic="skola", text="Mindre klasser.", origin="conversation"
    )
    return replace(request, **changes)


def receive(session: Session, **changes: Any) -> PolicyInput:
    """Create a policy input and return the stored row."""
    created, _ = receive_input(session, units.load_tree(session), policy_input_request(**changes))
    return session.get_one(PolicyInput, created.id)


def list_ids(session: Session, unit: str, **wanted: Any) -> list[Any]:
    """Return the ids of the rows that the list query returns."""
    query = PolicyInputsQuery(unit=unit, status=None, topic=None, limit=100, cursor=None)
    page = list_inputs(session, units.load_tree(session), replace(query, **wanted))
    return [each.id for each in page.items]


def test_policy_input_events_omit_the_text(session: Session) -> None:
    policy_input = receive(session)
    states = [policy_input.status]
    policy_input.take_up()
    states.append(policy_input.status)
    states.append(answer_input(session, policy_input, ANSWER, TODAY).status)

    assert states == ["received", "taken_up", "answered"]
    data = {
        "input_id": str(policy_input.id),
        "unit": "0001",
        "topic": "skola",
        "from": "conversation",
    }
    assert published_events(session) == [
        ("policy_input_received", data),
        ("policy_input_answered", {**data, "answered_on": str(TODAY)}),
    ]


def test_policy_input_is_received_and_answered_only_once(session: Session) -> None:
    tree, request = units.load_tree(session), policy_input_request(id=uuid4())
    _, new = receive_input(session, tree, request)
    policy_input, newer = receive_input(session, tree, request)
    assert (new, newer, policy_input.id) == (True, False, request.id)
    with pytest.raises(Conflict):
        receive_input(session, tree, replace(request, text="Något annat."))

    answer_input(session, policy_input, ANSWER, TODAY)
    taken_up_at = policy_input.taken_up_at
    answer_input(session, policy_input, ANSWER, TODAY)
    policy_input.take_up()
    assert policy_input.status == "answered"
    assert policy_input.taken_up_at == taken_up_at == NOW
    with pytest.raises(Conflict):
        answer_input(session, policy_input, "Ett annat svar.", TODAY)
    assert len(published_events(session)) == 2


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"topic": "inget sådant"}, "topic"),
        ({"unit": "nowhere"}, "unit"),
        ({"unit": "ssu"}, "unit"),
        ({"to_unit": "0003"}, "to_unit"),
    ],
)
def test_invalid_topic_or_unit_is_rejected(session: Session, changes: Row, field: str) -> None:
    with pytest.raises(Invalid) as refused:
        receive(session, **changes)
    assert list(refused.value.errors) == [field]
    assert published_events(session) == []


def test_unknown_addressee_makes_the_request_wait_for_membership(session: Session) -> None:
    with pytest.raises(Invalid) as refused:
        receive(session, to_unit="new-district")
    assert refused.value.owner == "membership"


@pytest.mark.parametrize("days", [-1, 1])
def test_answer_date_must_be_between_receipt_and_today(session: Session, days: int) -> None:
    policy_input = receive(session)
    with pytest.raises(Invalid) as refused:
        answer_input(session, policy_input, ANSWER, TODAY + timedelta(days=days))
    assert list(refused.value.errors) == ["answered_on"]
    assert policy_input.status == "received"


def pass_on(session: Session, policy_input: PolicyInput, by: str, to: str) -> None:
    pass_input(units.load_tree(session), Caller("test", frozenset(), by, 0), policy_input, to)


def test_passed_input_waits_at_the_unit_above(session: Session) -> None:
    policy_input = receive(session)
    policy_input.take_up()

    pass_on(session, policy_input, by="0001", to="norr")

    assert policy_input.status == "received"
    assert list_ids(session, "norr", waiting=True) == list_ids(session, "0001") == [policy_input.id]
    assert list_ids(session, "0001", waiting=True) == list_ids(session, "SE", waiting=True) == []


def test_input_is_taken_back_only_until_taken_up(session: Session) -> None:
    policy_input = receive(session, to_unit="norr")
    for by, to in (("0003", "0003"), ("0003", "norr"), ("0001", "SE")):
        with pytest.raises(Forbidden):
            pass_on(session, policy_input, by, to)
    pass_on(session, policy_input, by="0001", to="0001")
    pass_on(session, policy_input, by="0001", to="SE")
    policy_input.take_up()
    with pytest.raises(Forbidden):
        pass_on(session, policy_input, by="0001", to="0001")
    policy_input.set_answer(ANSWER, TODAY)
    with pytest.raises(Conflict):
        pass_on(session, policy_input, by="SE", to="norr")


def test_members_proposal_names_branch_but_not_association(session: Session) -> None:
    request, member_id = OwnInputRequest(topic="skola", text="Mindre klasser."), uuid4()

    stored, _ = receive_own_input(session, units.load_tree(session), request, member_id, "0001-by")

    assert (stored.unit, stored.to_unit, stored.origin) == ("0001", "0001", "member")
    assert str(member_id) not in str(published_events(session))


def test_member_sends_a_limited_number_of_proposals_a_day(session: Session) -> None:
    tree, member_id = units.load_tree(session), uuid4()
    *allowed, extra = (
        OwnInputRequest(topic="skola", text="Ja.") for _ in range(MAX_OWN_PER_DAY + 1)
    )
    for request in (*allowed, allowed[0]):
        receive_own_input(session, tree, request, member_id, "0001")
    with pytest.raises(Invalid):
        receive_own_input(session, tree, extra, member_id, "0001")
    receive_own_input(session, tree, replace(extra, id=uuid4()), uuid4(), "0001")

    session.get_one(PolicyInput, allowed[0].id).received_at = NOW - timedelta(days=1)
    session.flush()
    assert receive_own_input(session, tree, extra, member_id, "0001")[1]


def test_unknown_policy_input_raises_not_found(service: CampaignService) -> None:
    with pytest.raises(NotFound):
        service.answer_policy_input(uuid4(), PolicyAnswerRequest(text=ANSWER, answered_on=TODAY))
    with pytest.raises(NotFound):
        service.take_up_policy_input(uuid4(), TakeUpRequest())


def test_policy_inputs_can_be_filtered_by_unit_status_and_topic(session: Session) -> None:
    school = receive(session, id=uuid4()).id
    care = receive(session, unit="0001-by", topic="vård").id
    south = receive(session, unit="0003").id
    session.get_one(PolicyInput, care).take_up()
    answer_input(session, session.get_one(PolicyInput, south), ANSWER, TODAY)

    assert set(list_ids(session, "SE")) == {school, care, south}
    assert set(list_ids(session, "norr")) == {school, care}
    assert list_ids(session, "0003") == [south]
    assert list_ids(session, "SE", topic="vård") == [care]
    assert list_ids(session, "SE", status="received") == [school]
    assert list_ids(session, "SE", status="taken_up") == [care]
    assert list_ids(session, "SE", status="answered") == [south]
