"""A valid request for each route of access, and the data that it needs."""

from __future__ import annotations

from datetime import timedelta
from functools import cached_property, partial
from typing import TYPE_CHECKING
from uuid import uuid4

from infra.config.secrets import Secrets
from infra.programme.tree import ROOT
from infra.security.auth import Tokens
from infra.security.caller import Person
from tests.access.authenticator import Authenticator
from tests.access.client import Device, Member, ok, signed_in
from tests.attacks.officers import other_browser
from tests.contract.api import HEADERS
from tests.contract.seeded_data.base import Example, Factory, PathValues, empty
from tests.contract.seeded_data.petitions import petition
from tests.contract.seeded_data.values import TODAY, Body
from tests.support.answer_links import consultation_link_token
from tests.support.process import TOKEN_KEY
from tests.support.secret_mail import code_sent_to

if TYPE_CHECKING:
    from tests.contract.seeded_data import SeededData


class AccessFactory(Factory):
    service = "access"

    @cached_property
    def canvass_id(self) -> str:
        return str(self.link()["id"])

    def link(self) -> Body:
        """Create a volunteer link and return it, including its token."""
        return self.write("POST", "/canvass-links", _link(self.seeded))

    def answer_link_token(self) -> str:
        """Create a link that lets `seeded.member_id` answer a consultation. Return its token."""
        access = self.api.system.running["access"]
        return consultation_link_token(
            access, self.seeded.campaign.consultation(), self.seeded.member_id
        )

    def cookie(self) -> str:
        """Sign in with a new volunteer link and return the session cookie."""
        body = {"token": self.link()["token"], "id": str(uuid4())}
        response = self.api.system.call("POST", "access", "/sessions", body)
        return str(response.headers["Set-Cookie"].partition(";")[0])

    def device(self) -> str:
        """Sign in with a new volunteer link and return the id of a sign-in session."""
        self.cookie()
        devices = self.api.system.call("GET", "access", f"/sessions?unit={self.seeded.home}").json()
        return str(devices["items"][0]["id"])

    def holder(self) -> Member:
        """Return a new study organiser in `seeded.home`, who has signed in with a passkey."""
        return signed_in(self.api.system, "study_organiser", self.seeded.home)

    def setup_token(self) -> str:
        """Return the token of a new member's invitation."""
        body = {"member_id": self.seeded.membership.member()}
        return str(self.write("POST", "/invitations/setup", body)["token"])

    def party_connection(self) -> str:
        body = {**_connection(self.seeded), "unit": ROOT}
        return str(self.write("POST", "/connections", body)["name"])

    @cached_property
    def receiver(self) -> str:
        return self.party_connection()

    def report_all_well(self) -> None:
        """Report as `samtal watch` does. Without a recent report, the installation is not well."""
        response = self.api.system.call("PUT", "access", "/status", {"parts": []})
        assert response.ok, response.text

    def webhook(self) -> str:
        """Return the name of a connection with a webhook. It is shared, since each one polls."""
        path = f"/connections/{self.receiver}/webhook"
        response = self.api.system.call("POST", "access", path, _webhook(self.seeded))
        assert response.status_code in (200, 409), response.text
        return self.receiver

    def connection(self) -> str:
        """Connect a system, and return its name."""
        return str(self.write("POST", "/connections", _connection(self.seeded))["name"])

    def other_session(self) -> str:
        """Sign the officer in from another browser, and return the session's id."""
        browser = other_browser(self.seeded.officer)
        ok(browser.use_passkey())
        return str(person_of(browser).session_id)

    def other_passkey(self) -> str:
        """Register another passkey for the officer, and return its id."""
        op = self.api.operation("access POST /me/passkeys")
        return str(self.api.send(op, body=self.seeded.body(op)).json()["id"])


def _link(seeded: SeededData) -> Body:
    until = f"{TODAY + timedelta(days=30)}T20:00:00Z"
    about = {"unit": seeded.home, "until": until, "devices": 3}
    return {"id": str(uuid4()), **about}


def _connection(seeded: SeededData) -> Body:
    rights = {"scopes": ["metrics:read"], "unit": seeded.home}
    return {"name": f"system_{uuid4().hex}", "secret": uuid4().hex, **rights}


def _own_canvass(seeded: SeededData) -> Body:
    """A member can add only a few phones, so this is always the same one."""
    return {"link_id": seeded.access.canvass_id, "device_id": seeded.campaign.campaign_id}


def _signed_in(path: str, seeded: SeededData) -> Body:
    HEADERS[f"access POST {path}"] = {"Cookie": seeded.access.cookie()}
    return {}


def person_of(member: Member) -> Person:
    tokens = Tokens(Secrets(token_key=TOKEN_KEY))
    return tokens.caller(f"Bearer {member.session()['token']}").require_person()


def _send_cookies(path: str, browser: Device) -> None:
    cookies = "; ".join(f"{cookie.name}={cookie.value}" for cookie in browser.http.cookies)
    HEADERS[f"access POST {path}"] = {"Cookie": cookies}


def _person_token(seeded: SeededData) -> Body:
    _send_cookies("/me/token", seeded.officer)
    return {"unit": seeded.home, "is_active": True}


def _mailed_code(seeded: SeededData) -> Body:
    member = Member(seeded.api.system, seeded.home)
    ok(member.post("/access/sign-in/code", {"email": member.email}))
    _send_cookies("/sign-in/code/verify", member)
    code = code_sent_to(member.system, member.email)
    return {"email": member.email, "code": code, "member_id": member.member_id}


def _joined(seeded: SeededData) -> Body:
    confirmation = seeded.membership.joining_code()
    seeded.membership.write("POST", "/joining/confirm", confirmation)
    return {"token": confirmation["token"]}


def _passkey_answer(seeded: SeededData) -> Body:
    options = ok(seeded.officer.post("/access/sign-in/passkey/options"))["options"]
    return {"credential": seeded.officer.authenticator.get(options), "is_own_device": True}


def _new_passkey(seeded: SeededData, path: str, body: Body) -> Body:
    options = seeded.api.send(seeded.api.operation(f"access POST {path}"), body=body).json()
    authenticator = Authenticator(seeded.officer.authenticator.origin)
    return {**body, "credential": authenticator.create(options["options"])}


def _acceptance(seeded: SeededData) -> Body:
    invitation = {"token": seeded.access.setup_token()}
    return {**_new_passkey(seeded, "/invitations/preview", invitation), "is_own_device": True}


IN_PATHS: PathValues = {
    "connection": lambda seeded: seeded.access.webhook(),
    "link_id": lambda seeded: seeded.access.link()["id"],
    "passkey_id": lambda seeded: seeded.access.other_passkey(),
}


def _webhook(_: SeededData) -> Body:
    header = {"name": "X-Api-Key", "value": "sesame"}
    return {
        "url": "https://atlas.invalid/hooks",
        "events": ["training.course_completed.v1"],
        "header": header,
        "content_type": "application/cloudevents+json",
    }


_WEBHOOK: PathValues = {"name": lambda seeded: seeded.access.webhook()}
_CONNECTION: PathValues = {"name": lambda seeded: seeded.access.connection()}

EXAMPLES = {
    "access POST /connections": Example(_connection, conflict={"scopes": []}),
    "access PATCH /connections/{name}": Example(
        lambda seeded: {"scopes": ["campaign:read"], "unit": seeded.home, "secret": uuid4().hex},
        path=_CONNECTION,
        replay="harmless",
    ),
    "access POST /connections/{name}/webhook": Example(
        lambda seeded: {**_webhook(seeded), "from_start": False, "secret_id": str(uuid4())},
        path={"name": lambda seeded: seeded.access.party_connection()},
        replay="harmless",
    ),
    "access PUT /connections/{name}/webhook": Example(
        _webhook,
        path=_WEBHOOK,
        samples={
            "earlier": {
                "url": "https://atlas.invalid/old",
                "events": ["training.course_completed.v1"],
            }
        },
        replay="harmless",
    ),
    "access DELETE /connections/{name}/webhook": Example(path=_WEBHOOK, replay="differs"),
    "access POST /connections/{name}/webhook/replay": Example(
        lambda _: {"source": "training", "after": 0},
        path=_WEBHOOK,
        samples={"since": "2026-05-01"},
        replay="harmless",
    ),
    "access POST /webhooks/{connection}/retry": Example(lambda _: {}, replay="harmless"),
    "access POST /connections/{name}/webhook/test": Example(
        lambda _: {}, path=_WEBHOOK, replay="harmless"
    ),
    "access POST /connections/{name}/webhook/secret": Example(
        lambda _: {"id": str(uuid4()), "overlap_seconds": 60}, path=_WEBHOOK, replay="harmless"
    ),
    "access POST /connections/{name}/secret": Example(
        lambda _: {"id": str(uuid4())}, path=_CONNECTION, replay="harmless"
    ),
    "access DELETE /connections/{name}": Example(path=_CONNECTION, replay="differs"),
    "access POST /codes": Example(partial(_signed_in, "/codes"), replay="differs"),
    "access POST /consultation-links/token": Example(
        lambda seeded: {"token": seeded.access.answer_link_token()}, replay="differs"
    ),
    "access POST /invitations": Example(
        lambda seeded: {"id": str(uuid4()), "member_id": seeded.access.holder().member_id},
        replay="harmless",
    ),
    "access POST /invitations/accept": Example(_acceptance, replay="differs"),
    "access POST /invitations/preview": Example(
        lambda seeded: {"token": seeded.access.setup_token()}, replay="differs"
    ),
    "access POST /invitations/setup": Example(
        lambda seeded: {"member_id": seeded.membership.member()},
        extra_scope="membership:appoint",
        replay="differs",
    ),
    "access POST /oauth/token": Example(replay="differs"),
    "access POST /leave": Example(empty, replay="harmless"),
    "access POST /canvass-links": Example(_link, extra_scope="campaign:report", replay="differs"),
    "access POST /canvass-links/preview": Example(
        lambda seeded: {"token": seeded.access.link()["token"], "id": str(uuid4())},
        replay="harmless",
    ),
    "access POST /canvass-links/{link_id}/end-canvass": Example(empty, replay="harmless"),
    "access POST /canvass-links/{link_id}/revoke": Example(empty, replay="harmless"),
    "access POST /me/canvasses/join": Example(_own_canvass, replay="differs"),
    "access POST /me/passkeys": Example(
        lambda seeded: _new_passkey(seeded, "/me/passkeys/options", {}), replay="harmless"
    ),
    "access POST /me/passkeys/options": Example(empty, replay="differs"),
    "access DELETE /me/passkeys/{passkey_id}": Example(replay="differs"),
    "access DELETE /me/sessions/{session_id}": Example(
        path={"session_id": lambda seeded: seeded.access.other_session()}, replay="differs"
    ),
    "access POST /me/token": Example(_person_token, replay="differs"),
    "access PUT /status": Example(
        lambda _: {
            "parts": [
                {
                    "name": "backup",
                    "state": "well",
                    "time": "2026-03-03T02:00:00Z",
                    "problems": [{"check": "backup", "text": "Free some space."}],
                }
            ]
        },
        replay="differs",
    ),
    "access PATCH /organisation": Example(
        lambda _: {
            "name": "Partiet",
            "colour": "#0d6b7a",
            "logo": "data:image/jpeg;base64,/9j/4AAQ",
        },
        replay="harmless",
    ),
    "access POST /sessions": Example(
        lambda seeded: {"token": seeded.access.link()["token"], "id": str(uuid4())},
        replay="differs",
    ),
    "access POST /sessions/{session_id}/revoke": Example(
        empty, path={"session_id": lambda seeded: seeded.access.device()}, replay="harmless"
    ),
    "access POST /sign-in/begin": Example(lambda _: {"is_own_device": True}, replay="differs"),
    "access POST /sign-in/code": Example(
        lambda _: {"email": f"{uuid4().hex}@example.se"}, replay="differs"
    ),
    "access POST /sign-in/code/verify": Example(_mailed_code, replay="differs"),
    "access POST /sign-in/joining": Example(_joined, replay="differs"),
    "access POST /sign-in/passkey": Example(_passkey_answer, replay="differs"),
    "access POST /sign-in/passkey/options": Example(empty, replay="differs"),
    "access POST /sign-out": Example(empty, replay="harmless"),
    "access POST /token": Example(partial(_signed_in, "/token"), replay="differs"),
    "access POST /demo-roles/sign-in": Example(
        lambda _: {"role": "volunteer", "unit": "1082"}, replay="differs"
    ),
    "access POST /demo-token": Example(empty, replay="differs"),
    "access GET /unit-tree/{code}": Example(path={"code": lambda seeded: seeded.district}),
    "access GET /covers/{name}": Example(path={"name": lambda _: "b5122e/users/tile-0.svg"}),
    "access GET /mot-oss/{name}": Example(path={"name": lambda _: "1280"}),
    "access GET /bli-medlem/{name}": Example(path={"name": lambda _: "1280"}),
    "access GET /upprop/{name}": Example(path={"name": petition}),
    "access GET /web/{name}": Example(path={"name": lambda _: "routes.js"}),
}
