"""HTTP tests for calendar feeds, as calendar apps request them."""

from datetime import UTC, timedelta
from typing import Any
from uuid import uuid4

import pytest
import requests
from icalendar import Calendar

from infra.localisation import clock
from tests.campaign.client import Client

SOON = clock.now().replace(microsecond=0) + timedelta(days=30)


def address(campaign: Client, unit: str) -> str:
    """Create a calendar token for the unit and return the feed's URL path."""
    created = campaign.send("POST", f"/units/{unit}/calendar", {})
    assert created.status_code == 201, created.text
    return str(created.json()["address"])


def ask(campaign: Client, path: str, **headers: str) -> requests.Response:
    """Send a GET request without a token, as a calendar app does."""
    path = path.removeprefix("/campaign")  # As the gateway does.
    return requests.get(campaign.url + path, headers=headers, timeout=90)


def plan(campaign: Client, **changes: Any) -> str:
    """Create an activity and return its id."""
    body = {
        "unit": "1280",
        "kind": "theme_meeting",
        "title": "Skolan på torget",
        "mode": "remote",
        "link": "https://mote.example.se/hemligt",
        "starts_at": f"{SOON:%Y-%m-%dT%H:%M:%SZ}",
        "ends_at": f"{SOON + timedelta(hours=2):%Y-%m-%dT%H:%M:%SZ}",
        **changes,
    }
    created = campaign.send("POST", "/activities", body)
    assert created.status_code == 201, created.text
    return str(created.json()["id"])


def test_calendar_shows_activity_and_its_cancellation(campaign: Client) -> None:
    path = address(campaign, "1280")
    activity = plan(campaign)
    plan(campaign, unit="0180", title="Någon annanstans")

    response = ask(campaign, path)
    (before,) = Calendar.from_ical(response.content).events
    reason = {"reason": "weather"}
    campaign.send("POST", f"/activities/{activity}/cancel", reason)
    (after,) = Calendar.from_ical(ask(campaign, path).content).events

    assert response.status_code == 200
    assert response.headers["Content-Type"] == "text/calendar; charset=utf-8"
    assert before.decoded("DTSTART").astimezone(UTC) == SOON
    assert "hemligt" not in response.text
    assert str(before["STATUS"]) == "CONFIRMED"
    assert str(after["STATUS"]) == "CANCELLED"
    assert before["UID"] == after["UID"]
    assert int(str(after["SEQUENCE"])) > int(str(before["SEQUENCE"]))


def test_unchanged_calendar_returns_304_for_matching_etag(campaign: Client) -> None:
    path = address(campaign, "1281")
    tag = ask(campaign, path).headers["ETag"]

    same = ask(campaign, path, **{"If-None-Match": tag})
    plan(campaign, unit="1281")
    other = ask(campaign, path, **{"If-None-Match": tag})

    assert same.status_code == 304
    assert same.content == b""
    assert same.headers["ETag"] == tag
    assert other.status_code == 200
    assert other.headers["ETag"] != tag


def test_token_gives_access_to_one_calendar_until_revoked(campaign: Client) -> None:
    body = {"id": str(uuid4())}
    created, replayed = (
        campaign.send("POST", "/units/1280-rosengard/calendar", body) for _ in range(2)
    )
    path = created.json()["address"]
    elsewhere = path.replace("1280-rosengard", "1281")
    listed = campaign.send("GET", "/calendars?unit=1280-rosengard").json()["items"]

    assert created.status_code == 201
    assert replayed.status_code == 200
    assert replayed.json()["address"] is None
    assert [row["id"] for row in listed] == [body["id"]]
    assert "address" not in listed[0]
    assert ask(campaign, path).status_code == 200
    assert ask(campaign, elsewhere).status_code == 401
    assert campaign.send("POST", "/units/1281/calendar", body).status_code == 409
    # The token gives no access to other routes.
    token = path.split("=")[1]
    assert ask(campaign, f"/calendars?token={token}").status_code == 401
    assert ask(campaign, "/activities", Authorization=f"Bearer {token}").status_code == 401

    revoke = f"/calendars/{body['id']}/revoke"
    revoked = [campaign.send("POST", revoke, {}) for _ in range(2)]

    assert [response.status_code for response in revoked] == [200, 200]
    assert revoked[0].json() == revoked[1].json()
    assert ask(campaign, path).status_code == 401


@pytest.mark.parametrize(
    ("query", "status"),
    [
        ("", 401),
        ("?token=" + "x" * 32, 401),
        ("?token=", 422),
        ("?token=x", 422),
        ("?token=" + "x" * 101, 422),
        ("?token=" + "x" * 31 + "%00", 422),
        (f"?token={'x' * 32}&token={'x' * 32}", 422),
        (f"?token={'x' * 32}&x=1", 422),
        ("?key=" + "x" * 32, 401),
    ],
)
def test_calendar_request_without_valid_token_is_refused(
    campaign: Client, query: str, status: int
) -> None:
    response = ask(campaign, f"/units/1280/calendar.ics{query}")
    assert response.status_code == status
    assert response.headers["Content-Type"] == "application/problem+json"


def test_token_never_appears_in_logs_or_metrics(campaign: Client) -> None:
    path = address(campaign, "0180")
    token = path.split("=")[1]
    for url in (path, path.replace("0180", "1280"), f"/nowhere?token={token}", f"{path}&x=1"):
        ask(campaign, url)
    series = ask(campaign, "/prometheus").text

    log = campaign.process.log.read_text(encoding="utf-8")
    assert "/units/<code>/calendar.ics" in log
    assert token not in log + series
