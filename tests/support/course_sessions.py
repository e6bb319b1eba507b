"""Plans course sessions in a running system."""

from datetime import timedelta

from infra.localisation import clock
from tests.conftest import System


def plan_session(system: System, unit: str, kind: str, title: str = "Kurs", days: int = 14) -> str:
    """Plan a session `days` from today, which only the unit sees. Returns its id."""
    course = system.call(
        "POST", "training", "/courses", {"kind": kind, "title": title, "unit": unit}
    )
    assert course.ok, course.text
    when = {"starts_on": str(clock.today() + timedelta(days=days)), "mode": "physical"}
    body = {"course_id": course.json()["id"], "unit": unit, "open": False, **when}
    return str(system.call("POST", "training", "/sessions", body).json()["id"])
