"""Tests that a route for several records names each of them in the change log."""

from sqlalchemy import select

from infra.database.change_log import ChangeEntry
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from services.campaign.areas.schemas import AreaMove, CampaignAreasRequest
from services.campaign.campaigns.schemas import NewCampaignRequest
from services.campaign.campaigns.topics import TopicChange, TopicChanges
from services.campaign.service import CampaignService
from tests.campaign.factories.visits import make_area_with_doors


def logged(service: CampaignService, operation: str) -> list[tuple[str | None, str]]:
    with service.database.read_only() as session:
        entries = session.scalars(select(ChangeEntry).filter_by(operation=operation))
        return [(entry.record, entry.unit) for entry in entries]


def test_moved_area_is_in_the_log_of_its_own_unit(service: CampaignService) -> None:
    campaign = NewCampaignRequest(unit="SE", name="Våren", method="listen", starts_on=clock.today())
    service.create_campaign(campaign)
    with service.database.transaction() as session:
        area_id = make_area_with_doors(session, 10)
    moves = [AreaMove(area_id=area_id, campaign_id=campaign.id)]

    for _ in range(2):
        service.choose_campaign_areas(CampaignAreasRequest(unit="SE", moves=moves))

    assert logged(service, "choose_campaign_areas") == [(str(area_id), "1280")]


def test_retired_topic_is_named(service: CampaignService) -> None:
    word = next(iter(PROGRAMME.topics))

    for _ in range(2):
        service.change_topics(TopicChanges(topics=[TopicChange(word=word, retired=True)]))

    assert logged(service, "change_topics") == [(word, "SE")]
