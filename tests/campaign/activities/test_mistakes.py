"""What was planned or reported by mistake, and taken back, is in nobody's way."""

from uuid import UUID

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.campaign.activities.queries import export_rows, list_activities
from services.campaign.activities.schemas import ActivitiesQuery
from services.campaign.activities.use_cases import cancel_activity, restore_activity
from services.campaign.campaigns.campaigns import Campaign
from services.campaign.conversations.corrections import void_conversation
from services.campaign.conversations.models import Participation
from services.campaign.conversations.unused_campaigns import delete_unused_campaign
from tests.campaign.factories.activities import NOW, make_activity
from tests.campaign.factories.campaigns import make_campaign
from tests.campaign.factories.conversations import make_conversation

pytestmark = pytest.mark.frozen(now=NOW)


@pytest.fixture
def campaign(session: Session) -> Campaign:
    return session.get_one(Campaign, make_campaign(session, starts_on=clock.today(), ends_on=None))


def report(session: Session, campaign: Campaign) -> UUID:
    return make_conversation(session, campaign_id=campaign.id, held_on=clock.today()).id


def test_campaign_is_deleted_once_its_last_report_is_voided(
    session: Session, campaign: Campaign
) -> None:
    first = report(session, campaign)
    second = report(session, campaign)
    void_conversation(session, first, "mistake")
    with pytest.raises(Conflict):
        delete_unused_campaign(session, campaign)

    void_conversation(session, second, "mistake")
    delete_unused_campaign(session, campaign)

    assert session.scalars(select(Campaign)).all() == []
    assert session.scalars(select(Participation)).all() == []


def test_campaign_is_kept_by_a_cancelled_activity_but_not_by_a_mistake(
    session: Session, campaign: Campaign
) -> None:
    activity = make_activity(session, kind="door_knocking", campaign_id=campaign.id)
    cancel_activity(session, activity, "weather")
    with pytest.raises(Conflict):
        delete_unused_campaign(session, campaign)

    restore_activity(session, activity)
    cancel_activity(session, activity, "mistake")
    delete_unused_campaign(session, campaign)

    assert session.scalars(select(Campaign)).all() == []
    assert activity.campaign_id is None


def test_mistake_is_listed_for_copies_but_not_exported(session: Session) -> None:
    cancelled = make_activity(session)
    mistake = make_activity(session)
    cancel_activity(session, cancelled, "weather")
    cancel_activity(session, mistake, "mistake")
    tree = load_tree(session)
    query = ActivitiesQuery(unit="SE")

    assert set(list_activities(session, tree, query).items) == {cancelled, mistake}
    assert [row[0] for row in export_rows(session, tree, query).items] == [cancelled.id]
