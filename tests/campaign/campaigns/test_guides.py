"""Tests for the guide texts on volunteer roles, campaign methods and onboarding."""

import pytest

from infra.core.errors import NotFound
from infra.database import Database
from infra.programme.current import PROGRAMME
from infra.programme.vocabulary import CAMPAIGN_METHODS, GUIDED_TASKS
from infra.validation.query_strings import Paging
from services.campaign.campaigns.guides import Guide, GuideRequest, list_guides, replace_guide


def test_default_guide_can_be_replaced(database: Database) -> None:
    request = GuideRequest(
        title={"sv": "Värd", "en": "Host"}, text={"sv": "Du tar emot.", "en": "You host."}
    )
    with database.transaction() as session:
        replace_guide(session, "mentor", request)
        with pytest.raises(NotFound):
            replace_guide(session, "unknown", request)
    with database.read_only() as session:
        guides = {
            guide.word: guide
            for guide in list_guides(session, Paging(limit=500, cursor=None)).items
        }

    assert set(guides) == {*PROGRAMME.roles, *GUIDED_TASKS, *CAMPAIGN_METHODS}
    assert guides["mentor"].text == request.text
    assert guides["local"].text == PROGRAMME.guides["local"].text
    assert guides["local"].changed_at is None


def test_edit_of_one_language_keeps_the_other(database: Database) -> None:
    with database.transaction() as session:
        replace_guide(session, "mentor", GuideRequest(text={"sv": "Du tar emot."}))
        guide = replace_guide(session, "mentor", GuideRequest(text={"en": "You host."}))

    assert guide.text == {"sv": "Du tar emot.", "en": "You host."}
    assert guide.title == PROGRAMME.guides["mentor"].title


def test_guide_that_is_changed_back_follows_the_programme_again(database: Database) -> None:
    default = PROGRAMME.guides["mentor"].text["sv"]
    with database.transaction() as session:
        replace_guide(session, "mentor", GuideRequest(text={"sv": "Du tar emot."}))
        guide = replace_guide(session, "mentor", GuideRequest(text={"sv": default}))
    with database.read_only() as session:
        assert session.get(Guide, "mentor") is None
    assert guide.changed_at is None
