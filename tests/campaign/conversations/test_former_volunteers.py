"""Tests for campaign participation totals after a volunteer is erased or merged."""

from uuid import UUID

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from services.campaign.conversations.models import Participation
from services.campaign.conversations.volunteers import erase_volunteers, reassign_conversations
from tests.campaign.factories.campaigns import TODAY, log_todays_report, make_campaign

ANNA = UUID("11111111-1111-4111-8111-111111111111")
BO = UUID("22222222-2222-4222-8222-222222222222")

pytestmark = pytest.mark.frozen(today=TODAY)


@pytest.fixture(autouse=True)
def sample_reports(session: Session) -> None:
    """Create two campaigns, in which Anna and Bo have logged reports."""
    for key in (make_campaign(session), make_campaign(session)):
        log_todays_report(session, campaign_id=key, logged_by=str(ANNA), count=2)
        log_todays_report(session, campaign_id=key, unit="1281", logged_by=str(ANNA), count=3)
        log_todays_report(session, campaign_id=key, logged_by=str(BO), count=4)
        log_todays_report(session, campaign_id=key, count=5)


def sums(session: Session) -> set[tuple[str, str, int]]:
    """Return the participation rows as a set of (unit, volunteer, conversations).

    Also asserts that the two sample campaigns have identical rows.
    """
    columns = (Participation.unit, Participation.volunteer, Participation.conversations)
    rows = [(unit, by, count) for unit, by, count in session.execute(select(*columns))]
    assert sorted(rows) == sorted([*set(rows)] * 2)
    return set(rows)


def test_participation_is_anonymised_when_volunteer_is_erased(session: Session) -> None:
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
