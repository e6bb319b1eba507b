"""A volunteer's phone, as the routes see it."""

from datetime import datetime, timedelta
from typing import Any
from uuid import UUID, uuid4

import requests

from infra.localisation import clock
from infra.security.caller import LinkSession
from tests.conftest import System
from tests.support.door_reports import phone_report

Body = dict[str, Any]


class Phone:
    """A simulated phone whose volunteer link is valid for five hours.

    Each phone belongs to a new unit, so that tests do not affect each other.
    """

    def __init__(self, system: System) -> None:
        self.system = system
        self.subject = str(uuid4())
        self.unit = f"2418-{uuid4().hex[:8]}"
        unit = {"code": self.unit, "name": "Byn", "kind": "association", "parent": "2418"}
        response = system.call("POST", "membership", "/units", {**unit, "on": "2020-01-01"})
        assert response.ok, response.text
        system.settle()
        self.open_link(clock.now(), clock.now() + timedelta(hours=5))

    def open_link(
        self, opened_at: datetime, until: datetime, campaign_id: UUID | None = None
    ) -> None:
        self.until = until
        self._session = LinkSession(uuid4(), opened_at, until, campaign_id)
        self._sign_token()

    def renew_token(self) -> None:
        self._sign_token()

    def _sign_token(self) -> None:
        self.token = self.system.token(
            "campaign:report", self.unit, subject=self.subject, session=self._session
        )

    def post(self, path: str, body: object) -> requests.Response:
        return self.system.call("POST", "campaign", path, body, self.token)

    def as_officer(self, path: str, body: object) -> Body:
        response = self.system.call("POST", "campaign", path, body)
        assert response.ok, response.text
        return dict(response.json())

    def report(self, count: int, days_ago: int = 0) -> Body:
        day = str(clock.today() - timedelta(days=days_ago))
        return {
            "id": str(uuid4()),
            "unit": self.unit,
            "arena": "door",
            "held_on": day,
            "count": count,
        }

    def add_area(self, mode: str = "tally") -> str:
        entrances = [{"label": "A", "floors": 40, "doors": 10}]
        area = {"unit": self.unit, "name": "Byn", "entrances": entrances, "mode": mode}
        return str(self.as_officer("/areas", area)["id"])

    def hand_out(self, **changes: object) -> requests.Response:
        body = {"unit": self.unit, "assignee": self.subject, "until": self.until.isoformat()}
        return self.post("/areas/hand-out", {**body, **changes})

    def take_area(self, mode: str = "tally") -> str:
        self.add_area(mode)
        return str(self.hand_out().json()["area_id"])

    def door(
        self, area_id: str, number: int | None, outcome: str = "conversation", **changes: object
    ) -> Body:
        """Return an item that reports a door. Without a `number`, it is a tally of one door."""
        door = None if number is None else f"1.1.{number}"
        return phone_report(self.unit, area_id=area_id, door=door, outcome=outcome, **changes)

    def send(self, *items: Body) -> list[Body]:
        """Send a queue, and return its results."""
        response = self.post("/phone-reports", {"items": items})
        assert response.ok, response.text
        return list(response.json()["results"])

    def causes(self, *items: Body) -> list[str | None]:
        """Send a queue, and return why each item was refused, or None if it was not."""
        return [result.get("cause") for result in self.send(*items)]

    def conversations(self) -> int:
        """Return the conversation count that the metrics service has for the phone's unit."""
        self.system.settle()
        path = f"/goals/conversations?unit={self.unit}"
        return int(self.system.call("GET", "metrics", path).json()["value"])
