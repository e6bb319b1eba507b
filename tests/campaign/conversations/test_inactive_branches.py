"""Tests for listing the branches without recent conversations in a campaign."""

from datetime import timedelta
from uuid import UUID

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Invalid
from infra.database.queries import get_row
from infra.domain.organisation.units import load_tree
from services.campaign.campaigns.campaigns import Campaign
from services.campaign.conversations.corrections import void_conversation
from services.campaign.conversations.inactive_branches import list_inactive_branches
from tests.campaign.factories.campaigns import START, TODAY, log_todays_report, make_campaign

DAY = timedelta(days=1)
ALWAYS = (TODAY - START).days

pytestmark = pytest.mark.frozen(today=TODAY)


def days_inactive(
    session: Session, key: UUID, unit: str = "SE", days: int = 14
) -> list[tuple[str, int]]:
    """Return (unit, days inactive) for each inactive branch."""
    branches = list_inactive_branches(
        session, load_tree(session), get_row(session, Campaign, key), unit, days
    )
    return [(row.unit, row.days) for row in branches]


def test_branch_is_listed_after_given_number_of_inactive_days(session: Session) -> None:
    key = make_campaign(session)
    log_todays_report(session, campaign_id=key, unit="1280", held_on=TODAY - 13 * DAY)
    log_todays_report(session, campaign_id=key, unit="1281", held_on=TODAY - 14 * DAY)
    log_todays_report(session, campaign_id=key, unit="1281", held_on=TODAY - 20 * DAY)

    assert days_inactive(session, key) == [("0180", ALWAYS), ("1281", 14)]
    assert days_inactive(session, key, days=13) == [("0180", ALWAYS), ("1281", 14), ("1280", 13)]
    assert days_inactive(session, key, "skane") == [("1281", 14)]


def test_branch_without_any_conversation_is_listed_first(session: Session) -> None:
    key = make_campaign(session)
    log_todays_report(session, campaign_id=key, unit="0180", held_on=START)

    branches = list_inactive_branches(
        session, load_tree(session), get_row(session, Campaign, key), "SE", 14
    )

    assert [(row.unit, row.since) for row in branches] == [
        ("1280", None),
        ("1281", None),
        ("0180", START),
    ]


def test_branch_is_active_if_its_association_has_a_conversation(session: Session) -> None:
    key = make_campaign(session)
    log_todays_report(session, campaign_id=key, unit="1280-rosengard")
    log_todays_report(session, campaign_id=key, unit="skane")
    log_todays_report(session, unit="1281")

    assert days_inactive(session, key, "skane") == [("1281", ALWAYS)]


def test_voided_conversation_is_ignored(session: Session) -> None:
    key = make_campaign(session, unit="1280")
    log_todays_report(session, campaign_id=key, held_on=TODAY - 30 * DAY)
    void_conversation(session, log_todays_report(session, campaign_id=key), "mistake")

    assert days_inactive(session, key) == [("1280", 30)]


def test_inactive_days_are_limited_to_campaign_period(session: Session) -> None:
    begun = make_campaign(session, starts_on=TODAY - 13 * DAY)
    coming = make_campaign(session, starts_on=TODAY + DAY)
    over = make_campaign(session, unit="1280", ends_on=START + 20 * DAY)
    log_todays_report(session, campaign_id=over, held_on=START)

    assert days_inactive(session, begun) == days_inactive(session, coming) == []
    assert days_inactive(session, over) == [("1280", 20)]


def test_unit_outside_campaign_is_refused(session: Session) -> None:
    with pytest.raises(Invalid) as refused:
        days_inactive(session, make_campaign(session, unit="1280"), "1281")

    assert set(refused.value.errors) == {"unit"}
