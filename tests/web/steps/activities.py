"""Plans activities, through the API or on the screen."""

from datetime import timedelta
from typing import Any

from playwright.sync_api import Page

from infra.localisation.clock import now, rfc3339, today
from tests.conftest import System
from tests.web.controls import field, press


def call(system: System, path: str, body: object = None, method: str = "POST") -> Any:
    response = system.call("GET" if body is None else method, "campaign", path, body)
    assert response.ok, response.text
    return response.json()


def just_ended() -> dict[str, str]:
    """The times of an activity that ended a minute ago."""
    starts_at, ends_at = (now() - timedelta(minutes=minutes) for minutes in (2, 1))
    return {"starts_at": rfc3339(starts_at), "ends_at": rfc3339(ends_at)}


def create_activity(system: System, unit: str, title: str, day: str) -> str:
    """Plan an activity, and return its path in the API."""
    times = {"starts_at": f"{day}T17:00:00Z", "ends_at": f"{day}T19:00:00Z"}
    activity = {"unit": unit, "kind": "social", "title": title, "mode": "physical", **times}
    return f"/activities/{call(system, '/activities', activity)['id']}"


def plan_activity(
    system: System, unit: str, title: str, place: str = "Biblioteket", **series: Any
) -> str:
    tomorrow = today() + timedelta(days=1)
    times = {"starts_at": f"{tomorrow}T17:00:00Z", "ends_at": f"{tomorrow}T19:00:00Z"}
    activity = {"unit": unit, "kind": "theme_meeting", "title": title, "mode": "physical"}
    path = "/activities/series" if series else "/activities"
    response = system.call(
        "POST", "campaign", path, {**activity, **times, "place": place, **series}
    )
    assert response.ok, response.text
    return str(response.json()["id"])


def begin_planning(chair: Page, title: str, query: str = "") -> None:
    chair.goto(f"/activities{query}")
    press(chair, "Planera ett möte")
    field(chair, "Vad händer?").fill(title)
    field(chair, "Plats").fill("Folkets hus")
