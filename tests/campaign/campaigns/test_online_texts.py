from datetime import timedelta

import pytest
from sqlalchemy.orm import Session

from services.campaign.campaigns.campaigns import list_online_campaigns
from tests.campaign.factories.campaigns import TODAY, Row, submit_campaign


@pytest.mark.frozen(today=TODAY)
def test_members_get_open_campaigns_that_have_texts(session: Session) -> None:
    day = timedelta(days=1)
    variants: tuple[Row, ...] = (
        {},
        {"unit": "1281"},
        {"starts_on": TODAY + day},
        {"ends_on": TODAY - day},
        {},
    )
    campaigns = [submit_campaign(session, **changes).value for changes in variants]
    for campaign in campaigns:
        campaign.arguments = ["Alla får svar."]
    campaigns[-1].end(TODAY)
    submit_campaign(session)

    assert list_online_campaigns(session, ("1280", "skane", "SE")) == campaigns[:1]
