"""Tests the conversations that members report themselves."""

from datetime import date, timedelta
from typing import Any

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid, NotFound
from infra.domain.organisation import units
from infra.localisation import clock
from infra.validation.query_strings import Paging
from infra.validation.schema import from_attributes
from services.campaign.conversations import own_conversations
from services.campaign.conversations.corrections import void_conversation
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.own_conversations import (
    LoggedOwnConversation,
    OwnConversation,
    OwnConversationRequest,
)
from services.campaign.known_members import CurrentMember
from tests.campaign.factories import organisation

TODAY = date(2026, 6, 1)
ANNA, BO = (
    CurrentMember(member_id, "1280", organisation.CONFIRMED_AT)
    for member_id in (organisation.ANNA, organisation.BO)
)

pytestmark = pytest.mark.frozen(today=TODAY)


def report(session: Session, member: CurrentMember = ANNA, **changes: Any) -> LoggedOwnConversation:
    request = OwnConversationRequest(**{"arena": "own_network", "held_on": TODAY, **changes})
    return own_conversations.log_conversation(
        session, units.load_tree(session), member, request
    ).value


def test_report_belongs_to_member_and_their_unit(session: Session) -> None:
    own = report(session, count=3)
    assert own.unit_name == units.load_tree(session).check_known(ANNA.require_unit()).name

    assert session.get_one(Conversation, own.id).unit == "1280"
    assert own_conversations.list_conversations(session, ANNA, Paging()).items == [
        from_attributes(OwnConversation, own)
    ]
    assert not own_conversations.list_conversations(session, BO, Paging()).items
    with pytest.raises(NotFound):
        own_conversations.get_voidable_report(session, BO, own.id)


def test_daily_limit_ignores_replays_mistakes_and_other_members(session: Session) -> None:
    full = report(session, count=100)
    assert report(session, id=full.id, count=100) == full
    report(session, BO)
    with pytest.raises(Invalid) as refusal:
        report(session)
    assert list(refusal.value.errors) == ["count"]

    void_conversation(
        session, own_conversations.get_voidable_report(session, ANNA, full.id).id, "mistake"
    )
    again = report(session)
    assert own_conversations.list_conversations(session, ANNA, Paging()).items == [
        from_attributes(OwnConversation, again)
    ]


def test_voided_reports_are_limited(session: Session, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(own_conversations, "MAX_REPORTS_PER_DAY", 1)
    void_conversation(session, report(session).id, "mistake")
    with pytest.raises(Invalid) as refusal:
        report(session)
    assert "including voided ones" in refusal.value.errors["count"][0]


def test_day_closes_after_two_weeks(session: Session, monkeypatch: pytest.MonkeyPatch) -> None:
    oldest = report(session, held_on=TODAY - timedelta(days=14))
    monkeypatch.setattr(clock, "today", lambda: TODAY + timedelta(days=1))

    with pytest.raises(Invalid) as refusal:
        report(session, held_on=oldest.held_on)
    assert list(refusal.value.errors) == ["held_on"]
    with pytest.raises(Conflict):
        own_conversations.get_voidable_report(session, ANNA, oldest.id)
