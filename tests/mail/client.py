"""Drives a running Samtal that sends to a real mail server."""

from contextlib import closing
from dataclasses import dataclass
from datetime import timedelta
from typing import Any, NamedTuple
from uuid import UUID, uuid4

import requests
from sqlalchemy import update

from infra.localisation import clock
from services.mail.messages.deliveries import Delivery
from tests.conftest import System
from tests.servers.smtp import Received, SmtpServer
from tests.support.answer_links import database_of
from tests.support.people import fake_person
from tests.support.process import eventually


class Person(NamedTuple):
    id: str
    email: str | None


@dataclass
class MailSystem(System):
    smtp: SmtpServer

    def post(self, service: str, path: str, body: object = None, token: str | None = None) -> Any:
        response = self.call("POST", service, path, body or {}, token)
        assert response.ok, response.text
        return response.json()

    def join(self, unit: str = "1280", prefix: str = "", **changes: object) -> Person:
        """Register a member who joined long ago. `prefix` chooses the mail server's reply."""
        address = f"{prefix}{uuid4().hex}@example.se"
        body = {**fake_person(), "email": address, "unit": unit, "joined_on": "2020-01-01"}
        body = {"source": "digital", **body, **changes}
        return Person(self.post("membership", "/members", body)["id"], body["email"])

    def wait_for_mail(self, person: Person, subject: str) -> Received:
        """Wait for a message whose subject contains `subject`, and return the newest."""

        def matching() -> list[Received]:
            self.run_jobs("mail")
            return [
                message
                for message in self.smtp.received(person.email)
                if subject in message.subject
            ]

        return eventually(matching, f"a message about {subject}")[-1]

    def send_mailing(self, unit: str, token: str | None = None, **changes: object) -> Any:
        body = {"unit": unit, "subject": "Nytt från oss", "text": "Kom på torsdag.", **changes}
        return self.post("mail", "/mailings", body, token)

    def result(self, message_id: str) -> dict[tuple[str, str | None], int]:
        """Wait until nothing of a message waits, and return its counts by state and reason."""

        def finished() -> Any:
            self._make_retries_due(message_id)
            self.run_jobs("mail")
            message = self.call("GET", "mail", f"/messages/{message_id}").json()
            return message["is_finished"] and message

        counts = eventually(finished, "the message is finished")["deliveries"]
        return {(count["state"], count["reason"]): count["count"] for count in counts}

    def _make_retries_due(self, message_id: str) -> None:
        """Skip the delay after a failed attempt, which is ten seconds or more."""
        retries = update(Delivery).where(
            Delivery.message_id == UUID(message_id), Delivery.reason == "deferred"
        )
        database = database_of(self.running["mail"], "mail")
        with closing(database), database.transaction() as session:
            session.execute(retries.values(due_at=clock.now()))

    def count_audience(self, unit: str, token: str | None = None, names: str = "all") -> dict:
        body = {"unit": unit, "member_list": names}
        return self.call("POST", "mail", "/audience", body, token=token).json()

    def plan_activity(self, unit: str, **changes: object) -> str:
        start = clock.now() + timedelta(days=5)
        body = {
            "unit": unit,
            "kind": "theme_meeting",
            "title": "Skolan",
            "mode": "physical",
            "place": "Folkets hus",
            "starts_at": clock.rfc3339(start),
            "ends_at": clock.rfc3339(start + timedelta(hours=2)),
        }
        return self.post("campaign", "/activities", body | changes)["id"]


def call_without_token(system: System, method: str, path: str, **options: Any) -> requests.Response:
    """Send a request to the public address, without a token."""
    url = f"{system.url('access')}/mail{path}"
    return requests.request(method, url, allow_redirects=False, timeout=90, **options)
