"""Tests that request digests are stable across releases, because they are stored."""

from datetime import date
from pathlib import Path
from typing import Any

import pytest

from infra import clock
from infra.validation.schema import load
from services.campaign.activities.schemas import ActivityRequest
from services.campaign.activities.use_cases import plan_activity
from services.campaign.areas.schemas import AreaRequest
from services.campaign.areas.use_cases import create_area
from services.campaign.campaigns.schemas import CampaignRequest
from services.campaign.campaigns.use_cases import create_campaign
from services.campaign.wheel.copies import copy_wheel
from services.campaign.wheel.schemas import NextWheelRequest, WheelRequest
from services.campaign.wheel.use_cases import plan_wheel
from tests.campaign.wheel.sample_wheel import opened, tree

KEY = "11111111-1111-4111-8111-111111111111"
RING = [[13, 55.5], [13.01, 55.5], [13.01, 55.51], [13, 55.5]]
AREA: dict[str, Any] = {
    "id": KEY,
    "unit": "1280",
    "name": "Rosengård",
    "polygon": {"type": "Polygon", "coordinates": [RING]},
    "households": 200,
}
ACTIVITY: dict[str, Any] = {
    "id": KEY,
    "unit": "1280",
    "kind": "door_knocking",
    "title": "Skolan i Malmö",
    "mode": "hybrid",
    "place": "Folkets hus",
    "link": "https://mote.example.se",
    "starts_at": "2026-06-02T18:00:00+02:00",
    "ends_at": "2026-06-02T18:00:00Z",
    "limit": 30,
    "leader": {"group": "church"},
    "partners": ["abf"],
    "other_partners": ["Orkestern"],
    "areas": [KEY],
}
CAMPAIGN: dict[str, Any] = {
    "id": KEY,
    "unit": "SE",
    "name": "Höstens samtal",
    "method": "listen",
    "starts_on": "2026-09-01",
    "topics": ["skola"],
}
WHEEL: dict[str, Any] = {
    "id": KEY,
    "unit": "SE",
    "title": "Årshjul",
    "starts_on": "2027-01-01",
    "ends_on": "2030-12-31",
    "phases": [{"name": "Lyssna", "from": "2027-01-01", "to": "2027-12-31"}],
}


def test_request_digests_match_earlier_releases(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(clock, "today", lambda: date(2026, 11, 23))
    with opened(tmp_path) as session:
        known = tree(session)
        area, _ = create_area(session, known, load(AreaRequest, AREA))
        activity, _ = plan_activity(session, known, load(ActivityRequest, ACTIVITY))
        campaign, _ = create_campaign(session, known, load(CampaignRequest, CAMPAIGN))
        wheel, _ = plan_wheel(session, known, load(WheelRequest, WHEEL))
        later = load(NextWheelRequest, {"title": "Nästa", "years": 4})
        copy, _ = copy_wheel(session, known, wheel.id, later)
        digests = [each.digest.hex() for each in (area, activity, campaign, wheel, copy)]

    assert digests == [
        "6f0e358abdc52f4509ae62b938d186b83ef61d30248e07f3f1bdb9c213bda314",
        "1ec405b0152fa9d831284ccaa46acc77e12ca1fe50b178570891af11da4d883d",
        "bb28299b539c1c9aef55df2840c8b8899ccf451564a1e7b46a03424193eef416",
        "e5d181a873736656ff2d583684a83d38d36f49912e544ac82dc95c985f9c8c09",
        "26b13c7d7c1a61a3e0d4c4db2630713dbe8840890da846f850544a38ede21168",
    ]
