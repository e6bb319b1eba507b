"""Tests for campaign progress: conversations, goals, volunteers and workplaces."""

from collections import Counter
from dataclasses import replace
from random import Random
from typing import Any
from uuid import UUID

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Invalid
from infra.database.queries import get_row
from infra.domain.organisation.units import load_tree
from infra.programme.tree import Tree
from services.campaign.campaigns.campaigns import Campaign, set_campaign_goal
from services.campaign.conversations.campaign_progress import (
    CampaignChildResponse,
    CampaignProgressResponse,
    campaign_progress,
)
from services.campaign.conversations.corrections import void_conversation
from services.campaign.conversations.use_cases import log_conversations
from tests.campaign.factories.campaigns import (
    TODAY,
    log_todays_report,
    make_campaign,
    make_workplace,
    todays_report,
)

pytestmark = pytest.mark.frozen(today=TODAY)


def progress(session: Session, key: UUID, unit: str = "SE") -> CampaignProgressResponse:
    """Return the campaign's progress for the unit."""
    result = get_row(session, Campaign, key)
    return campaign_progress(session, load_tree(session), result, unit)


def set_unit_goal(session: Session, key: UUID, unit: str, target: int) -> None:
    """Set the unit's goal in the campaign."""
    set_campaign_goal(session, load_tree(session), get_row(session, Campaign, key), unit, target)


def test_conversations_in_descendant_units_count_towards_goal(session: Session) -> None:
    key = make_campaign(session)
    log_todays_report(session, campaign_id=key, unit="1280-rosengard", count=30)
    log_todays_report(session, campaign_id=key, unit="1280", count=10)
    log_todays_report(session, campaign_id=key, unit="skane", count=5)
    log_todays_report(session, campaign_id=make_campaign(session), unit="1280", count=7)
    log_todays_report(session, unit="1280", count=9)
    set_unit_goal(session, key, "skane", 90)
    set_unit_goal(session, key, "1280", 1000)
    set_unit_goal(session, key, "1280", 20)

    result = progress(session, key, "skane")

    assert result.target == 90
    assert result.conversations == 45
    assert result.share == 0.5
    assert result.children == [
        CampaignChildResponse(unit="1280", name="1280", target=20, conversations=40, share=2.0),
        CampaignChildResponse(unit="1281", name="1281", target=None, conversations=0, share=None),
    ]


def test_party_progress_lists_districts_but_not_side_organisations(session: Session) -> None:
    key = make_campaign(session)
    log_todays_report(session, campaign_id=key, unit="0180", count=2)
    log_todays_report(session, campaign_id=key, unit="SE", count=3)

    result = progress(session, key)

    assert result.conversations == 5
    assert result.target is None
    assert result.share is None
    counts = {child.unit: child.conversations for child in result.children}
    assert counts == {"skane": 0, "stockholms-lan": 2}


def test_progress_lists_only_child_units_involved_in_campaign(session: Session) -> None:
    key = make_campaign(session, unit="1280")
    log_todays_report(session, campaign_id=key, unit="1280-rosengard", count=4)

    for unit, child in (("SE", "skane"), ("skane", "1280"), ("1280", "1280-rosengard")):
        (below,) = progress(session, key, unit).children
        assert below.unit == child
        assert below.conversations == 4
    for unit in ("1281", "nowhere"):
        with pytest.raises(Invalid) as refused:
            progress(session, key, unit)
        assert set(refused.value.errors) == {"unit"}


def test_each_volunteer_is_counted_once_across_units(
    session: Session,
) -> None:
    key = make_campaign(session)
    for unit, volunteer in (("1280", "a"), ("1281", "a"), ("1281", "b"), ("0180", "c")):
        log_todays_report(session, campaign_id=key, unit=unit, logged_by=volunteer)
        log_todays_report(session, campaign_id=key, unit=unit, logged_by=volunteer)
    log_todays_report(session, campaign_id=key, logged_by=None)
    log_todays_report(session, logged_by="d")

    result = {unit: progress(session, key, unit).volunteers for unit in ("SE", "skane", "1281")}

    assert result == {"SE": 3, "skane": 2, "1281": 2}


def test_each_workplace_is_counted_once(session: Session) -> None:
    key = make_campaign(session)
    for name in ("Hamnen", "Sjukhuset", "Skolan"):
        make_workplace(session, name)
    for unit, name in (("1280", "Hamnen"), ("1280", "Hamnen"), ("0180", "Sjukhuset")):
        log_todays_report(session, campaign_id=key, unit=unit, workplace=name)
    log_todays_report(session, workplace="Skolan")

    assert progress(session, key).workplaces == 2
    assert progress(session, key, "skane").workplaces == 1


def test_voided_conversation_is_subtracted_exactly_once(session: Session) -> None:
    key = make_campaign(session)
    make_workplace(session, "Hamnen")
    fields: dict[str, Any] = {"campaign_id": key, "logged_by": "a", "count": 3}
    log_todays_report(session, **fields)
    mistake = log_todays_report(session, **{**fields, "logged_by": "b", "workplace": "Hamnen"})
    for _ in range(2):
        void_conversation(session, mistake, "mistake")

    result = progress(session, key)

    assert result.conversations == 3
    assert result.volunteers == 1
    assert result.workplaces == 0


def test_totals_match_reports_after_random_replays_and_voids(
    session: Session,
) -> None:
    rng = Random(5)
    keys = [make_campaign(session) for _ in range(2)]
    sent = [
        todays_report(
            campaign_id=rng.choice(keys),
            unit=rng.choice(("1280", "1280-rosengard", "1281", "0180")),
            logged_by=rng.choice(("a", "b", None)),
            count=rng.randint(1, 500),
        )
        for _ in range(60)
    ]
    for _ in range(40):
        log_conversations(session, load_tree(session), rng.choices(sent, k=5))
    outcomes = log_conversations(session, load_tree(session), sent)
    voided = {outcome.id for outcome in outcomes if rng.random() < 0.3}
    for key in voided:
        void_conversation(session, key, None)

    expected: Counter[UUID] = Counter()
    for report in sent:
        if report.campaign_id is not None and report.id not in voided:
            expected[report.campaign_id] += report.count
    assert {key: progress(session, key).conversations for key in keys} == dict(expected)


@pytest.mark.parametrize("unit", ["SE", "1281", "ssu", "nowhere"])
def test_goal_for_unit_outside_campaign_is_refused(session: Session, unit: str) -> None:
    key = make_campaign(session, unit="1280")

    with pytest.raises(Invalid) as refused:
        set_unit_goal(session, key, unit, 5)

    assert set(refused.value.errors) == {"unit"}


def test_closed_unit_keeps_its_conversations_but_has_no_target(session: Session) -> None:
    key = make_campaign(session)
    set_unit_goal(session, key, "1281", 100)
    log_todays_report(session, campaign_id=key, unit="1281", count=30)
    nodes = {node.code: node for node in load_tree(session)}
    nodes["1281"] = replace(nodes["1281"], open=False, valid_from=TODAY)

    campaign = get_row(session, Campaign, key)
    result = campaign_progress(session, Tree(nodes.values()), campaign, "1281")

    assert result.conversations == 30
    assert result.target is None
