"""Members who have been invited to a role or to a consultation."""

from datetime import timedelta
from typing import Any

import requests

from infra.localisation import clock
from infra.localisation.clock import today
from tests.access.client import Member
from tests.conftest import System
from tests.support.answer_links import consultation_link_token
from tests.support.secret_mail import invitation_sent_to

UNIT = "1287"
"""The branch Trelleborg. No other test sends consultations to its members."""

ELSEWHERE = "1214"
"""The branch Svalöv. No other test sends consultations to its members."""

HOUR = timedelta(hours=1)


class Respondent:
    """Creates a member, a consultation and the member's personal link for answering it."""

    def __init__(self, system: System, **changes: Any) -> None:
        self.system = system
        member = {"unit": UNIT, "joined_on": str(today()), "source": "digital", "name": "Kim Öst"}
        self.member_id = system.call("POST", "membership", "/members", member).json()["id"]
        now = clock.now()
        times = {"opens_at": clock.rfc3339(now - HOUR), "closes_at": clock.rfc3339(now + HOUR)}
        question = {"unit": "SE", "question": "Vilket?", "options": ["A", "B"], **times, **changes}
        response = system.call("POST", "campaign", "/consultations", question)
        assert response.status_code == 201, response.text
        self.consultation_id = response.json()["id"]
        self.link_token = self.new_link()
        system.settle()

    def new_link(self) -> str:
        access = self.system.running["access"]
        return consultation_link_token(access, self.consultation_id, self.member_id)

    def open(self) -> requests.Response:
        address = f"{self.system.url('access')}/access/consultation-links/token"
        return requests.post(address, json={"token": self.link_token}, timeout=90)

    def token(self) -> str:
        return str(self.open().json()["token"])

    def read(self) -> dict[str, Any]:
        path = f"/consultations/{self.consultation_id}/question"
        question: dict[str, Any] = self.system.call(
            "GET", "campaign", path, token=self.token()
        ).json()
        return question

    def answer(self, option: int = 0, **changes: Any) -> requests.Response:
        path = f"/consultations/{self.consultation_id}/answers"
        body = {"option": option, **changes}
        return self.system.call("POST", "campaign", path, body, self.token())


def invited_member(
    system: System, role: str = "registrar", unit: str = "1280"
) -> tuple[Member, str]:
    member = Member(system)
    member.appoint(role, unit)
    return member, invitation_sent_to(system, member.email)
