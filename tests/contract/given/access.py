"""A valid request for each route of access, and the data that it needs."""

from __future__ import annotations

from datetime import timedelta
from functools import cached_property, partial
from typing import TYPE_CHECKING
from uuid import uuid4

from infra.domain.tree import ROOT
from infra.secrets import Secrets
from infra.security.auth import Tokens
from infra.security.caller import Person
from tests.access.authenticator import Authenticator
from tests.access.client import Device, Member, ok, signed_in
from tests.attacks.officers import other_browser
from tests.contract.api import HEADERS
from tests.contract.given.base import Example, Factory, PathValues, empty
from tests.contract.given.petitions import petition
from tests.contract.given.values import TODAY, Body
from tests.support.answer_links import consultation_link_token
from tests.support.process import TOKEN_KEY
from tests.support.secret_mail import code_sent_to

if TYPE_CHECKING:
    from tests.contract.given import Given


class AccessFactory(Factory):
    service = "access"

    @cached_property
    def canvass_id(self) -> str:
        return str(self.link()["id"])

    def link(self) -> Body:
        """Create a volunteer link and return it, including its token."""
        return self.write("POST", "/canvass-links", _link(self.given))

    def answer_link_token(self) -> str:
        """Create a link that lets `given.member_id` answer a consultation. Return its token."""
        access = self.api.system.running["access"]
        return consultation_link_token(
            access, self.given.campaign.consultation(), self.given.member_id
        )

    def cookie(self) -> str:
        """Sign in with a new volunteer link and return the session cookie."""
        body = {"token": self.link()["token"], "id": str(uuid4())}
        response = self.api.system.call("POST", "access", "/sessions", body)
        return str(response.headers["Set-Cookie"].partition(";")[0])

    def device(self) -> str:
        """Sign in with a new volunteer link and return the id of a sign-in session."""
        self.cookie()
        devices = self.api.system.call("GET", "access", f"/sessions?unit={self.given.home}").json()
        return str(devices["items"][0]["id"])

    def holder(self) -> Member:
        """Return a new study organiser in `given.home`, who has signed in with a passkey."""
        return signed_in(self.api.system, "study_organiser", self.given.home)

    def setup_token(self) -> str:
        """Return the token of a new member's invitation."""
        body = {"member_id": self.given.membership.member()}
        return str(self.write("POST", "/invitations/setup", body)["token"])

    def party_connection(self) -> str:
        body = {**_connection(self.given), "unit": ROOT}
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
        response = self.api.system.call("POST", "access", path, _webhook(self.given))
        assert response.status_code in (200, 409), response.text
        return self.receiver

    def connection(self) -> str:
        """Connect a system, and return its name."""
        return str(self.write("POST", "/connections", _connection(self.given))["name"])

    def other_session(self) -> str:
        """Sign the officer in from another browser, and return the session's id."""
        browser = other_browser(self.given.officer)
        ok(browser.use_passkey())
        return str(person_of(browser).session_id)

    def other_passkey(self) -> str:
        """Register another passkey for the officer, and return its id."""
        op = self.api.operation("access POST /me/passkeys")
        return str(self.api.send(op, body=self.given.body(op)).json()["id"])


def _link(given: Given) -> Body:
    until = f"{TODAY + timedelta(days=30)}T20:00:00Z"
    about = {"unit": given.home, "until": until, "devices": 3}
    return {"id": str(uuid4()), **about}


def _connection(given: Given) -> Body:
    rights = {"scopes": ["metrics:read"], "unit": given.home}
    return {"name": f"system_{uuid4().hex}", "secret": uuid4().hex, **rights}


def _own_canvass(given: Given) -> Body:
    """A member can add only a few phones, so this is always the same one."""
    return {"link_id": given.access.canvass_id, "device_id": given.campaign.campaign_id}


def _signed_in(path: str, given: Given) -> Body:
    HEADERS[f"access POST {path}"] = {"Cookie": given.access.cookie()}
    return {}


def person_of(member: Member) -> Person:
    tokens = Tokens(Secrets(token_key=TOKEN_KEY))
    return tokens.caller(f"Bearer {member.session()['token']}").require_person()


def _send_cookies(path: str, browser: Device) -> None:
    cookies = "; ".join(f"{each.name}={each.value}" for each in browser.http.cookies)
    HEADERS[f"access POST {path}"] = {"Cookie": cookies}


def _person_token(given: Given) -> Body:
    _send_cookies("/me/token", given.officer)
    return {"unit": given.home, "is_active": True}


def _mailed_code(given: Given) -> Body:
    member = Member(given.api.system, given.home)
    ok(member.post("/access/sign-in/code", {"email": member.email}))
    _send_cookies("/sign-in/code/verify", member)
    code = code_sent_to(member.system, member.email)
    return {"email": member.email, "code": code, "member_id": member.member_id}


def _joined(given: Given) -> Body:
    confirmation = given.membership.joining_code()
    given.membership.write("POST", "/joining/confirm", confirmation)
    return {"token": confirmation["token"]}


def _passkey_answer(given: Given) -> Body:
    options = ok(given.officer.post("/access/sign-in/passkey/options"))["options"]
    return {"credential": given.officer.authenticator.get(options), "is_own_device": True}


def _new_passkey(given: Given, path: str, body: Body) -> Body:
    options = given.api.send(given.api.operation(f"access POST {path}"), body=body).json()
    authenticator = Authenticator(given.officer.authenticator.origin)
    return {**body, "credential": authenticator.create(options["options"])}


def _acceptance(given: Given) -> Body:
    invitation = {"token": given.access.setup_token()}
    return {**_new_passkey(given, "/invitations/preview", invitation), "is_own_device": True}


IN_PATHS: PathValues = {
    "link_id": lambda given: given.access.link()["id"],
    "passkey_id": lambda given: given.access.other_passkey(),
}


def _webhook(_: Given) -> Body:
    header = {"name": "X-Api-Key", "value": "sesame"}
    return {
        "url": "https://atlas.invalid/hooks",
        "events": ["training.course_completed.v1"],
        "header": header,
    }


_WEBHOOK: PathValues = {"name": lambda given: given.access.webhook()}
_CONNECTION: PathValues = {"name": lambda given: given.access.connection()}

EXAMPLES = {
    "access POST /connections": Example(_connection, conflict={"scopes": []}),
    "access PATCH /connections/{name}": Example(
        lambda given: {"scopes": ["campaign:read"], "unit": given.home, "secret": uuid4().hex},
        path=_CONNECTION,
        replay="harmless",
    ),
    "access POST /connections/{name}/webhook": Example(
        lambda given: {**_webhook(given), "from_start": False},
        path={"name": lambda given: given.access.party_connection()},
        replay="differs",
    ),
    "access PUT /connections/{name}/webhook": Example(_webhook, path=_WEBHOOK, replay="harmless"),
    "access DELETE /connections/{name}/webhook": Example(path=_WEBHOOK, replay="differs"),
    "access POST /connections/{name}/webhook/replay": Example(
        lambda _: {"source": "training", "after": 0}, path=_WEBHOOK, replay="harmless"
    ),
    "access POST /connections/{name}/webhook/test": Example(
        lambda _: {}, path=_WEBHOOK, replay="harmless"
    ),
    "access POST /connections/{name}/webhook/secret": Example(
        lambda _: {"overlap_seconds": 60}, path=_WEBHOOK, replay="differs"
    ),
    "access POST /connections/{name}/secret": Example(
        lambda _: {}, path=_CONNECTION, replay="differs"
    ),
    "access DELETE /connections/{name}": Example(path=_CONNECTION, replay="differs"),
    "access POST /codes": Example(partial(_signed_in, "/codes"), replay="differs"),
    "access POST /consultation-links/token": Example(
        lambda given: {"token": given.access.answer_link_token()}, replay="differs"
    ),
    "access POST /invitations": Example(
        lambda given: {"member_id": given.access.holder().member_id}, replay="differs"
    ),
    "access POST /invitations/accept": Example(_acceptance, replay="differs"),
    "access POST /invitations/preview": Example(
        lambda given: {"token": given.access.setup_token()}, replay="differs"
    ),
    "access POST /invitations/setup": Example(
        lambda given: {"member_id": given.membership.member()},
        extra_scope="membership:appoint",
        replay="differs",
    ),
    "access POST /oauth/token": Example(replay="differs"),
    "access POST /leave": Example(empty, replay="harmless"),
    "access POST /canvass-links": Example(_link, extra_scope="campaign:report", replay="differs"),
    "access POST /canvass-links/preview": Example(
        lambda given: {"token": given.access.link()["token"], "id": str(uuid4())}, replay="harmless"
    ),
    "access POST /canvass-links/{link_id}/revoke": Example(empty, replay="harmless"),
    "access POST /me/canvasses/join": Example(_own_canvass, replay="differs"),
    "access POST /me/passkeys": Example(
        lambda given: _new_passkey(given, "/me/passkeys/options", {}), replay="differs"
    ),
    "access POST /me/passkeys/options": Example(empty, replay="differs"),
    "access POST /me/passkeys/{passkey_id}/remove": Example(empty, replay="differs"),
    "access POST /me/sessions/{session_id}/end": Example(
        empty, path={"session_id": lambda given: given.access.other_session()}, replay="differs"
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
    "access PUT /organisation": Example(
        lambda _: {
            "name": "Partiet",
            "colour": "#0d6b7a",
            "logo": "data:image/jpeg;base64,/9j/4AAQ",
        },
        replay="harmless",
    ),
    "access POST /sessions": Example(
        lambda given: {"token": given.access.link()["token"], "id": str(uuid4())}, replay="differs"
    ),
    "access POST /sessions/{session_id}/revoke": Example(
        empty, path={"session_id": lambda given: given.access.device()}, replay="harmless"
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
    "access GET /unit-tree/{code}": Example(path={"code": lambda given: given.district}),
    "access GET /covers/{name}": Example(path={"name": lambda _: "b5122e/users/tile-0.svg"}),
    "access GET /mot-oss/{name}": Example(path={"name": lambda _: "1280"}),
    "access GET /bli-medlem/{name}": Example(path={"name": lambda _: "1280"}),
    "access GET /upprop/{name}": Example(path={"name": petition}),
    "access GET /web/{name}": Example(path={"name": lambda _: "routes.js"}),
}
