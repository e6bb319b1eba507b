"""An activity's picture. The routes of units and petitions share its implementation."""

from datetime import timedelta
from io import BytesIO
from typing import Any
from uuid import uuid4

import eventlet
import pytest
import requests
from PIL import Image
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import Database
from infra.domain.pictures import MAX_IMAGE_LENGTH, Owner, Picture, PictureRequest, store_picture
from infra.localisation import clock
from infra.service import pictures
from services.campaign.activities.pictures.retention import delete_expired_pictures
from tests.campaign.activities.planning import body, create_planned_activity
from tests.campaign.client import Client
from tests.campaign.factories.activities import make_activity
from tests.support.images import SVG, plain_file, upload_body


def upload(campaign: Client, path: str, content: Any = None) -> Any:
    status, response = campaign.call("PUT", f"{path}/picture", content or upload_body())
    assert status == 200, response
    return response["picture"]


def visit(campaign: Client, path: str) -> requests.Response:
    return requests.get(campaign.url + path.removeprefix("/campaign"), timeout=60)


def test_picture_is_uploaded_described_replaced_and_removed(campaign: Client) -> None:
    path = create_planned_activity(campaign)
    first = upload(campaign, path)
    files = [visit(campaign, first[name]).content for name in ("url", "small_url")]
    assert [Image.open(BytesIO(file)).size for file in files] == [(1200, 630), (600, 315)]

    assert upload(campaign, path, {"alt": "En tom buss"}) == {**first, "alt": "En tom buss"}
    second = upload(campaign, path, upload_body(plain_file("blue")))
    assert second["url"] != first["url"]
    assert visit(campaign, first["url"]).content != files[0]

    status, removed = campaign.call("DELETE", f"{path}/picture")
    assert status == 200
    assert removed == {"picture": None}
    assert visit(campaign, second["url"]).status_code == 404


@pytest.mark.parametrize("changes", [upload_body(SVG), {"image": "å!"}, {"image": None}])
def test_upload_without_a_picture_names_the_field(campaign: Client, changes: Any) -> None:
    path = f"{create_planned_activity(campaign)}/picture"
    status, problem = campaign.call("PUT", path, upload_body() | changes)
    assert status == 422
    assert list(problem["errors"]) == ["image"]


@pytest.mark.parametrize("excess", [4, 1_000_000])
def test_picture_that_is_too_large_is_refused_in_plain_words(campaign: Client, excess: int) -> None:
    path = f"{create_planned_activity(campaign)}/picture"
    image = "A" * (MAX_IMAGE_LENGTH + excess)
    _, problem = campaign.call("PUT", path, upload_body() | {"image": image})
    assert "The picture is larger than 3 MB." in str(problem)


@pytest.mark.parametrize(
    ("method", "action", "change", "is_public"),
    [
        ("POST", "/cancel", {"reason": "weather"}, True),
        ("POST", "/cancel", {"reason": "mistake"}, False),
        ("PATCH", "", {"open": False, "closed_reason": "Internt"}, False),
    ],
)
def test_non_public_activity_and_its_picture_look_like_unknown_ones(
    campaign: Client, method: str, action: str, change: Any, is_public: bool
) -> None:
    activity_id = campaign.create("/activities", body())
    upload(campaign, f"/activities/{activity_id}")
    assert campaign.call(method, f"/activities/{activity_id}{action}", change)[0] == 200
    for path in ("/activities/open/{}", "/activities/{}/picture/large.jpg"):
        known, unknown = (
            visit(campaign, path.format(requested_id)) for requested_id in (activity_id, uuid4())
        )
        assert known.status_code == (200 if is_public else 404)
        assert (known.content == unknown.content) != is_public


def test_series_shares_a_picture_until_a_year_after_its_last_date(session: Session) -> None:
    first, last, single = (make_activity(session) for _ in range(3))
    first.series_id = first.id
    last.series_id = first.id
    for activity in (first, single):
        store_picture(session, activity.picture_owner, "En buss", b"large", b"small")
        activity.held_on = clock.today() - timedelta(days=366)
    assert last.picture_owner.key == first.picture_owner.key
    for days, kept in ((365, [first.id]), (366, [])):
        last.held_on = clock.today() - timedelta(days=days)
        session.flush()
        delete_expired_pictures(session)
        assert list(session.scalars(select(Picture.id))) == kept


def test_conversion_lets_other_requests_run(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    has_run = eventlet.patcher.original("threading").Event()

    def convert_image(*_: object) -> list[bytes]:
        assert has_run.wait(10), "The conversion blocks the event loop."
        return [b"large", b"small"]

    monkeypatch.setattr(pictures, "convert_image", convert_image)
    eventlet.spawn_after(0.01, has_run.set)
    owner = Owner("activity", uuid4(), "")
    assert pictures.upload_picture(database, owner, PictureRequest(**upload_body())).picture
