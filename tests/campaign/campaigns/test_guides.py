"""Tests for the guide texts on volunteer roles, campaign methods and onboarding."""

import pytest

from infra.database import Database
from infra.errors import NotFound
from infra.validation.query_strings import Paging
from services.campaign.campaigns.campaigns import METHODS
from services.campaign.campaigns.guides import GuideRequest, list_guides, replace_guide
from services.membership.posts.events import ROLES


def test_default_guide_can_be_replaced(database: Database) -> None:
    request = GuideRequest(title="Värd", text="Du tar emot.", title_en="Host", text_en="You host.")
    with database.transaction() as session:
        replace_guide(session, "mentor", request)
        with pytest.raises(NotFound):
            replace_guide(session, "unknown", request)
    with database.read_only() as session:
        guides = {
            each.word: each for each in list_guides(session, Paging(limit=500, cursor=None)).items
        }

    assert set(guides) == {*ROLES, *METHODS}
    assert guides["mentor"].text == "Du tar emot."
