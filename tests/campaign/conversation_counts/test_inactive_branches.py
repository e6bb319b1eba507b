"""Tests for listing the branches without recent conversations in a campaign."""

from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path
from uuid import UUID

import pytest
from sqlalchemy.orm import Session

from infra import clock
from infra.database.queries import get_row
from infra.errors import Invalid
from infra.organisation.units import load_tree
from services.campaign.campaigns.models import Campaign
from services.campaign.conversation_counts.inactive_branches import list_inactive_branches
from services.campaign.conversations.void import void_conversation
from tests.campaign.campaigns.sample_campaigns import START, TODAY, campaign, log, made_in

DAY = timedelta(days=1)
ALWAYS = (TODAY - START).days


@pytest.fixture
def session(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Session]:
    """Yield a session on a campaign database, with the date frozen at `TODAY`."""
    monkeypatch.setattr(clock, "today", lambda: TODAY)
    database = made_in(tmp_path)
    with database.transaction() as session:
        yield session
    database.close()


def silent(session: Session, key: UUID, unit: str = "SE", days: int = 14) -> list[tuple[str, int]]:
    """Return (unit, days inactive) for each inactive branch."""
    branches = list_inactive_branches(
        session, load_tree(session), get_row(session, Campaign, key), unit, days
    )
    return [(row.unit, row.days) for row in branches]


def test_branch_is_listed_once_inactive_for_requested_days(session: Session) -> None:
    key = campaign(session)
    log(session, campaign_id=key, unit="1280", held_on=TODAY - 13 * DAY)
    log(session, campaign_id=key, unit="1281", held_on=TODAY - 14 * DAY)
    log(session, campaign_id=key, unit="1281", held_on=TODAY - 20 * DAY)

    assert silent(session, key) == [("0180", ALWAYS), ("1281", 14)]
    assert silent(session, key, days=13) == [("0180", ALWAYS), ("1281", 14), ("1280", 13)]
    assert silent(session, key, "skane") == [("1281", 14)]


def test_branch_without_any_conversation_is_listed_first(session: Session) -> None:
    key = campaign(session)
    log(session, campaign_id=key, unit="0180", held_on=START)

    branches = list_inactive_branches(
        session, load_tree(session), get_row(session, Campaign, key), "SE", 14
    )

    assert [(row.unit, row.since) for row in branches] == [
        ("1280", None),
        ("1281", None),
        ("0180", START),
    ]


def test_branch_activity_includes_its_associations_but_not_its_district(session: Session) -> None:
    key = campaign(session)
    log(session, campaign_id=key, unit="1280-rosengard")
    log(session, campaign_id=key, unit="skane")
    log(session, unit="1281")

    assert silent(session, key, "skane") == [("1281", ALWAYS)]


def test_voided_conversation_is_ignored(session: Session) -> None:
    key = campaign(session, unit="1280")
    log(session, campaign_id=key, held_on=TODAY - 30 * DAY)
    void_conversation(session, log(session, campaign_id=key), "mistake")

    assert silent(session, key) == [("1280", 30)]


def test_inactive_days_are_limited_to_campaign_period(session: Session) -> None:
    begun = campaign(session, starts_on=TODAY - 13 * DAY)
    coming = campaign(session, starts_on=TODAY + DAY)
    over = campaign(session, unit="1280", ends_on=START + 20 * DAY)
    log(session, campaign_id=over, held_on=START)

    assert silent(session, begun) == silent(session, coming) == []
    assert silent(session, over) == [("1280", 20)]


def test_unit_outside_campaign_is_refused(session: Session) -> None:
    with pytest.raises(Invalid) as refused:
        silent(session, campaign(session, unit="1280"), "1281")

    assert set(refused.value.errors) == {"unit"}
