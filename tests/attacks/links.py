"""Links and petitions, which people use without signing in."""

from datetime import timedelta
from typing import Any
from uuid import uuid4

from infra.localisation import clock
from tests.access.client import Device, ok
from tests.attacks.officers import BRANCH, OTHER_BRANCH
from tests.conftest import System
from tests.contract.seeded_data import SeededData
from tests.support.answer_links import consultation_link_token
from tests.support.secret_mail import signature_code_sent_to


def token_of_a_link(seeded: SeededData, consultation_id: str, member_id: str) -> str:
    """Create a consultation link, and return the link's token."""
    token = consultation_link_token(seeded.api.system.running["access"], consultation_id, member_id)
    call = seeded.api.system.call
    return str(
        call("POST", "access", "/consultation-links/token", {"token": token}).json()["token"]
    )


def link_request(unit: str = BRANCH) -> dict[str, object]:
    return {"unit": unit, "until": (clock.now() + timedelta(days=1)).isoformat(), "devices": 50}


class Phone(Device):
    """A phone that has opened a new link, which the operator or the token's owner created."""

    def __init__(self, system: System, unit: str = BRANCH, token: str | None = None) -> None:
        super().__init__(system)
        self.system = system
        self.link: dict[str, Any] = ok(
            system.call("POST", "access", "/canvass-links", link_request(unit), token)
        )
        ok(self.open(self.link["token"]))

    def path_to_withdraw(self, kind: str) -> str:
        """`kind` is `canvass-links` or `sessions`."""
        listed = ok(self.system.call("GET", "access", f"/sessions?link_id={self.link['id']}"))
        revoked = self.link if kind == "canvass-links" else listed["items"][-1]
        return f"/{kind}/{revoked['id']}/revoke"


def sign_elsewhere(embedded: System, title: str, person: dict[str, str]) -> str:
    """Sign a new petition of the other branch, and return its id."""
    wording = dict.fromkeys(("title", "text", "recipient"), title)
    body = {"unit": OTHER_BRANCH, **wording, "last_day": str(clock.today())}
    petition_id = ok(embedded.call("POST", "membership", "/petitions", body))["id"]
    form = {"token": uuid4().hex, "petition_id": petition_id, "revision": 1, **person}
    ok(embedded.call("POST", "membership", "/signatures", form))
    code = {"token": form["token"], "code": signature_code_sent_to(embedded, person["email"])}
    ok(embedded.call("POST", "membership", "/signatures/confirm", code))
    return str(petition_id)
