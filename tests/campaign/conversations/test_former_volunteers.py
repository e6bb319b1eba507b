"""Tests for campaign participation totals after a volunteer is erased or merged."""

from collections.abc import Iterator
from pathlib import Path
from uuid import UUID

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from services.campaign.conversations.former_volunteers import (
    erase_volunteers,
    reassign_conversations,
)
from services.campaign.conversations.models import Participation
from tests.campaign.campaigns.sample_campaigns import TODAY, campaign, log, made_in

ANNA = UUID("11111111-1111-4111-8111-111111111111")
BO = UUID("22222222-2222-4222-8222-222222222222")


@pytest.fixture
def session(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Session]:
    """Yield a session with two campaigns, in which Anna and Bo have logged reports."""
    monkeypatch.setattr(clock, "today", lambda: TODAY)
    database = made_in(tmp_path)
    with database.transaction() as session:
        for key in (campaign(session), campaign(session)):
            log(session, campaign_id=key, logged_by=str(ANNA), count=2)
            log(session, campaign_id=key, unit="1281", logged_by=str(ANNA), count=3)
            log(session, campaign_id=key, logged_by=str(BO), count=4)
            log(session, campaign_id=key, count=5)
        yield session
    database.close()


def sums(session: Session) -> set[tuple[str, str, int]]:
    """Return the participation rows, and assert that both campaigns have the same ones."""
    columns = (Participation.unit, Participation.volunteer, Participation.conversations)
    rows = [(unit, by, count) for unit, by, count in session.execute(select(*columns))]
    assert sorted(rows) == sorted([*set(rows)] * 2)
    return set(rows)


def test_erasure_makes_participation_anonymous(session: Session) -> None:
    for _ in range(2):
        erase_volunteers(session, {ANNA})

    assert sums(session) == {("1280", "", 7), ("1281", "", 3), ("1280", str(BO), 4)}


def test_several_volunteers_can_be_erased_in_one_call(session: Session) -> None:
    erase_volunteers(session, [ANNA, BO])

    assert sums(session) == {("1280", "", 11), ("1281", "", 3)}


def test_merge_moves_participation_to_target_member(session: Session) -> None:
    for _ in range(2):
        reassign_conversations(session, ANNA, BO)

    assert sums(session) == {("1280", "", 5), ("1280", str(BO), 6), ("1281", str(BO), 3)}
