"""Tests for the campaign lifecycle, and for logging conversations in a campaign."""

from dataclasses import replace
from datetime import date, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import event
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid, NotFound
from infra.database.queries import get_row
from infra.domain.organisation.units import load_tree
from services.campaign.campaigns.campaigns import Campaign, change_campaign, list_campaigns
from services.campaign.campaigns.schemas import CampaignChange, CampaignsQuery
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.use_cases import log_conversation, log_conversations
from tests.campaign.factories.campaigns import (
    START,
    TODAY,
    log_todays_report,
    make_campaign,
    submit_campaign,
    todays_report,
)

DAY = timedelta(days=1)

pytestmark = pytest.mark.frozen(today=TODAY)


def invalid_fields(session: Session, **changes: Any) -> set[str]:
    """Expect the report to be refused, and return the names of the invalid fields."""
    with pytest.raises(Invalid) as refused:
        log_todays_report(session, **changes)
    return set(refused.value.errors)


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"unit": "nowhere"}, "unit"),
        ({"unit": "ssu"}, "unit"),
        ({"unit": "0181", "starts_on": date(2026, 10, 1)}, "unit"),
        ({"ends_on": START - DAY}, "ends_on"),
    ],
)
def test_campaign_with_invalid_unit_or_period_is_refused(
    session: Session, changes: dict[str, Any], field: str
) -> None:
    with pytest.raises(Invalid) as refused:
        submit_campaign(session, **changes)

    assert set(refused.value.errors) == {field}


def test_ended_campaign_cannot_be_ended_on_another_date(session: Session) -> None:
    stored = submit_campaign(session).value

    stored.end(TODAY - DAY)
    stored.end(TODAY - DAY)
    assert stored.ended_on == TODAY - DAY
    with pytest.raises(Conflict):
        stored.end(TODAY)


@pytest.mark.parametrize("on", [START - DAY, TODAY - DAY, TODAY + DAY])
def test_campaign_cannot_be_ended_on_date_outside_its_period(session: Session, on: date) -> None:
    stored = submit_campaign(session, ends_on=TODAY - 2 * DAY).value

    with pytest.raises(Invalid) as refused:
        stored.end(on)

    assert set(refused.value.errors) == {"ended_on"}


def topics(session: Session, conversation_id: UUID) -> list[str]:
    return session.get_one(Conversation, conversation_id).topics


def test_campaign_can_be_renamed_and_extended_until_ended(session: Session) -> None:
    tree = load_tree(session)
    key = uuid4()
    stored = submit_campaign(session, id=key, ends_on=TODAY - DAY).value
    changes = CampaignChange(name="Vinterns samtal", ends_on=None, topics=["skola"])

    change_campaign(session, tree, stored, changes)

    assert topics(
        session, log_todays_report(session, campaign_id=stored.id, topics=["vård", "skola"])
    ) == ["skola"]
    replayed = submit_campaign(session, id=key, ends_on=TODAY - DAY)
    assert replayed.value == stored
    assert replayed.is_new is False
    for invalid_change, field in (
        (CampaignChange(ends_on=START - DAY), "ends_on"),
        (CampaignChange(topics=["x"]), "topics.0"),
    ):
        with pytest.raises(Invalid) as refused:
            change_campaign(session, tree, stored, invalid_change)
        assert set(refused.value.errors) == {field}
    stored.end(TODAY)
    change_campaign(session, tree, stored, changes)
    with pytest.raises(Conflict):
        change_campaign(session, tree, stored, CampaignChange(ends_on=TODAY + 99 * DAY))
    change_campaign(session, tree, stored, CampaignChange(name="Vårens samtal", text=None))
    assert stored.name == "Vårens samtal"
    assert stored.text is None


def test_unknown_campaign_raises_not_found(session: Session) -> None:
    with pytest.raises(NotFound):
        get_row(session, Campaign, uuid4())


def test_conversation_is_refused_if_unit_is_outside_campaign(session: Session) -> None:
    of_party = make_campaign(session)
    of_district = make_campaign(session, unit="skane")

    for unit in ("1280", "1280-rosengard", "skane"):
        log_todays_report(session, unit=unit, campaign_id=of_party)
        log_todays_report(session, unit=unit, campaign_id=of_district)
    assert invalid_fields(session, unit="0180", campaign_id=of_district) == {"campaign_id"}
    assert invalid_fields(session, unit="SE", campaign_id=of_district) == {"campaign_id"}
    assert invalid_fields(session, campaign_id=uuid4()) == {"campaign_id"}


def test_conversation_date_must_be_within_campaign_period(session: Session) -> None:
    stored = submit_campaign(session, ends_on=TODAY - DAY).value

    log_todays_report(session, campaign_id=stored.id, held_on=START)
    log_todays_report(session, campaign_id=stored.id, held_on=TODAY - DAY)
    for day in (START - DAY, TODAY):
        assert invalid_fields(session, campaign_id=stored.id, held_on=day) == {"campaign_id"}
    stored.end(TODAY - 2 * DAY)
    assert invalid_fields(session, campaign_id=stored.id, held_on=TODAY - DAY) == {"campaign_id"}


def test_report_can_be_replayed_after_campaign_ends(session: Session) -> None:
    stored = submit_campaign(session).value
    sent = todays_report(campaign_id=stored.id)
    log_conversation(session, load_tree(session), sent)
    stored.end(TODAY - DAY)

    assert log_conversation(session, load_tree(session), sent).is_new is False


def test_reported_topics_are_dropped_unless_campaign_lists_them(session: Session) -> None:
    own = make_campaign(session, topics=["skola", "vård"])
    free = make_campaign(session)

    sent = todays_report(campaign_id=own, topics=["hyra", "vård", "skola"])
    tree = load_tree(session)
    stored = log_conversation(session, tree, sent).value

    assert stored.topics == ["vård", "skola"]
    assert topics(session, log_todays_report(session, campaign_id=free, topics=["hyra"])) == [
        "hyra"
    ]
    change_campaign(session, tree, session.get_one(Campaign, own), CampaignChange(topics=["skola"]))
    assert log_conversation(session, tree, replace(sent, topics=["vård", "skola"])).is_new is False


def test_report_with_unknown_campaign_does_not_fail_whole_batch(session: Session) -> None:
    reports = [todays_report(campaign_id=key) for key in (make_campaign(session), uuid4(), None)]

    outcomes = log_conversations(session, load_tree(session), reports)

    assert [outcome.created for outcome in outcomes] == [True, False, True]


def test_campaign_and_workplace_tables_are_not_queried_unnecessarily(
    session: Session,
) -> None:
    statements: list[str] = []
    event.listen(
        session.get_bind(),
        "before_cursor_execute",
        lambda *arguments: statements.append(arguments[2]),
    )
    log_conversations(session, load_tree(session), [todays_report(logged_by="1") for _ in range(3)])

    tables = ("campaign ", "workplace ", "participation ")
    assert statements
    assert not [text for text in statements for table in tables if f"FROM {table}" in text]
    assert not [text for text in statements for table in tables if f"INTO {table}" in text]


def list_ids(session: Session, unit: str, method: str | None = None) -> list[UUID]:
    """Return the ids of the rows that the list query returns."""
    query = CampaignsQuery(unit=unit, method=method, limit=100, cursor=None)
    return [campaign.id for campaign in list_campaigns(session, load_tree(session), query).items]


def test_list_includes_campaigns_of_ancestor_and_descendant_units(
    session: Session,
) -> None:
    party = make_campaign(session)
    skane = make_campaign(session, unit="skane", starts_on=START + DAY)
    malmo = make_campaign(session, unit="1280", starts_on=START + 2 * DAY, method="petition")

    assert list_ids(session, "SE") == [malmo, skane, party]
    assert list_ids(session, "1280") == [malmo, skane, party]
    assert list_ids(session, "1280-rosengard") == [malmo, skane, party]
    assert list_ids(session, "1281") == [skane, party]
    assert list_ids(session, "stockholms-lan") == [party]
    assert list_ids(session, "skane", "petition") == [malmo]
