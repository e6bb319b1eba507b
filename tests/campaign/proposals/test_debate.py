"""Proposals that are shown to members, and the support for them."""

from datetime import date, timedelta
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.domain.organisation.units import UnitMergeData, load_tree
from infra.domain.privacy.schemas import PersonRequest
from infra.domain.privacy.sections import read_sections
from infra.domain.retention import RETENTION
from infra.errors import Conflict, Forbidden, Invalid, NotFound
from infra.security.caller import Caller
from infra.validation.query_strings import Paging
from services.campaign.known_members import SignedInMember
from services.campaign.members.changes import erase_members, merge_members
from services.campaign.members.privacy import SECTIONS
from services.campaign.members.unit_merges import hand_over
from services.campaign.proposals import debate
from services.campaign.proposals.policy_inputs import (
    OwnInputRequest,
    PolicyInput,
    receive_own_input,
)
from tests.campaign.factories.organisation import ANNA, BO, CILLA, CONFIRMED_AT

TEXT = "Mindre klasser."


def propose(session: Session, *, may_show: bool) -> PolicyInput:
    request = OwnInputRequest(topic="skola", text=TEXT, may_show=may_show)
    receive_own_input(session, load_tree(session), request, ANNA, "1280")
    return session.get_one(PolicyInput, request.id)


def show(session: Session, proposal: PolicyInput, unit: str | None, by: str = "SE") -> None:
    debate.set_audience(load_tree(session), Caller("test", frozenset(), by, 0), proposal, unit)


def support(
    session: Session, proposal: PolicyInput, member_id: UUID, *, is_supported: bool = True
) -> int:
    member, tree = SignedInMember(member_id, "1280", CONFIRMED_AT), load_tree(session)
    return debate.set_support(
        session, tree, member, proposal.id, is_supported=is_supported
    ).supporters


def seen_by(session: Session, member_id: UUID, unit: str = "1280") -> list[tuple[int, bool]]:
    member = SignedInMember(member_id, unit, CONFIRMED_AT)
    shown = debate.list_published(session, load_tree(session), member, Paging())
    return [(each.supporters, each.is_supported) for each in shown.items]


@pytest.fixture
def proposal(session: Session) -> PolicyInput:
    proposal = propose(session, may_show=True)
    show(session, proposal, "1280")
    return proposal


def test_only_the_author_can_consent(session: Session) -> None:
    proposal = propose(session, may_show=False)
    with pytest.raises(NotFound):
        debate.set_consent(session, BO, proposal.id, may_show=True)
    with pytest.raises(Conflict):
        show(session, proposal, "1280")

    debate.set_consent(session, ANNA, proposal.id, may_show=True)
    assert seen_by(session, BO) == []
    show(session, proposal, "1280")
    assert seen_by(session, BO) == [(0, False)]


def test_withdrawn_consent_hides_proposal_and_deletes_support(
    session: Session, proposal: PolicyInput
) -> None:
    support(session, proposal, BO)

    debate.set_consent(session, ANNA, proposal.id, may_show=False)

    assert seen_by(session, BO) == []
    with pytest.raises(NotFound):
        support(session, proposal, CILLA)
    debate.set_consent(session, ANNA, proposal.id, may_show=True)
    show(session, proposal, "1280")
    assert seen_by(session, BO) == [(0, False)]


def test_audience_is_the_proposals_unit_or_one_above(
    session: Session, proposal: PolicyInput
) -> None:
    assert (len(seen_by(session, BO, "1280-rosengard")), seen_by(session, BO, "1281")) == (1, [])
    with pytest.raises(Invalid):
        show(session, proposal, "1281")
    show(session, proposal, "skane")
    with pytest.raises(Forbidden):
        show(session, proposal, None, by="1280")
    assert len(seen_by(session, BO, "1281")) == 1


def test_support_counts_once_and_can_be_taken_back(session: Session, proposal: PolicyInput) -> None:
    assert [support(session, proposal, each) for each in (BO, BO, CILLA)] == [1, 1, 2]
    assert [support(session, proposal, BO, is_supported=False) for _ in range(2)] == [1, 1]
    assert seen_by(session, BO) + seen_by(session, CILLA) == [(1, False), (1, True)]


def test_support_is_only_in_the_members_own_export(session: Session, proposal: PolicyInput) -> None:
    support(session, proposal, BO)
    own, officers = (
        read_sections(session, SECTIONS, PersonRequest(ids=[BO], is_own=is_own))
        for is_own in (True, False)
    )
    assert own["supported_proposals"] == [{"text": TEXT}]
    assert TEXT not in str(officers)


def test_erasure_removes_supporter_and_keeps_count(session: Session, proposal: PolicyInput) -> None:
    support(session, proposal, BO)

    erase_members(session, {ANNA, BO})

    assert session.scalars(select(debate.Support)).all() == []
    assert seen_by(session, CILLA) == [(1, False)]


def test_replay_does_not_reveal_an_erased_author(session: Session, proposal: PolicyInput) -> None:
    erase_members(session, {ANNA})
    copy = OwnInputRequest(id=proposal.id, topic="skola", text=TEXT)

    with pytest.raises(Conflict):
        receive_own_input(session, load_tree(session), copy, BO, "1280")


def test_support_and_consent_follow_only_a_final_merge(
    session: Session, proposal: PolicyInput, monkeypatch: pytest.MonkeyPatch
) -> None:
    support(session, proposal, ANNA)
    merge_members(session, ANNA, BO)
    assert seen_by(session, BO) == [(1, False)]
    with pytest.raises(NotFound):
        debate.set_consent(session, BO, proposal.id, may_show=False)

    later = clock.today() + timedelta(days=31)
    monkeypatch.setattr(clock, "today", lambda: later)

    assert support(session, proposal, BO) == 1
    assert support(session, proposal, BO, is_supported=False) == 0
    assert not debate.set_consent(session, BO, proposal.id, may_show=False).may_show


def test_proposal_follows_a_merge_of_units(session: Session, proposal: PolicyInput) -> None:
    hand_over(session, UnitMergeData(code="1280", into="1281", merged_on=date(2026, 6, 2)))

    assert seen_by(session, uuid4(), "1281") == [(0, False)]
    assert (proposal.unit, proposal.to_unit) == ("1281", "1281")


def test_erased_authors_proposal_is_deleted_after_its_retention_period(session: Session) -> None:
    old, recent = propose(session, may_show=True), propose(session, may_show=True)
    show(session, old, "1280")
    support(session, old, BO)
    erase_members(session, {ANNA})
    old.received_at -= RETENTION.proposals + timedelta(minutes=1)
    recent.received_at -= RETENTION.proposals - timedelta(minutes=1)

    assert not debate.delete_expired_proposals(session)

    assert session.scalars(select(PolicyInput.id)).all() == [recent.id]
    assert session.scalars(select(debate.Support)).all() == []
