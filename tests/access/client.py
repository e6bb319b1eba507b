"""Simulated browsers, and members who sign in with them."""

import json
import os
from datetime import timedelta
from ipaddress import IPv4Address
from typing import Any
from uuid import uuid4

import jwt
import requests

from infra.localisation.clock import today
from services.access.demo.roles import DEMO_BRANCH
from tests.access.authenticator import Authenticator
from tests.conftest import System
from tests.support import process
from tests.support.process import eventually
from tests.support.secret_mail import code_sent_to, invitation_sent_to


def ok(response: requests.Response) -> Any:
    assert response.ok, response.text
    return response.json()


def prolonged(token: str) -> str:
    """Return the token with an hour added to its lifetime.

    Unlike a renewed token, it keeps its rights and its time of issue, so a revocation still applies
    to it. A token that the tests' key did not sign is returned unchanged.
    """
    try:
        claims = json.loads(jwt.api_jws.decode(token, process.TOKEN_KEY, ["HS256"]))
    except (jwt.InvalidAlgorithmError, jwt.InvalidSignatureError):
        return token
    return jwt.encode(claims | {"exp": claims["exp"] + 3600}, process.TOKEN_KEY)


class Device:
    """A simulated browser that keeps its own cookies, and has a network address of its own."""

    def __init__(self, system: System) -> None:
        self.address = system.url("access")
        self.is_embedded = system.mode == "embedded"
        self.http = process.session()
        self.http.headers["X-Forwarded-For"] = str(IPv4Address(os.urandom(4)))
        self.id = str(uuid4())
        self.asked_for = ""

    def post(self, path: str, body: object = None, **headers: str) -> requests.Response:
        if not self.is_embedded:
            # There is no gateway here to strip the /access prefix. Send the cookie by hand, because
            # it is restricted to that path and to HTTPS.
            path = path.removeprefix("/access")
            headers["Cookie"] = "; ".join(
                f"{cookie.name}={cookie.value}" for cookie in self.http.cookies
            )
        url = f"{self.address}{path}"
        return self.http.post(url, json=body or {}, headers=headers, timeout=90)

    def open(self, link_token: str) -> requests.Response:
        return self.post("/access/sessions", {"token": link_token, "id": self.id})

    def preview(self, link_token: str) -> requests.Response:
        return self.post("/access/canvass-links/preview", {"token": link_token, "id": self.id})

    def token(self) -> dict[str, Any]:
        response = self.post("/access/token")
        assert response.status_code == 200, response.text
        answer: dict[str, Any] = response.json()
        return answer

    def request_code(self, email: str) -> requests.Response:
        self.asked_for = email
        return self.post("/access/sign-in/code", {"email": email})

    def verify_code(self, code: str, **more: str) -> requests.Response:
        return self.post(
            "/access/sign-in/code/verify", {"email": self.asked_for, "code": code, **more}
        )

    def preview_invitation(self, link_token: str) -> requests.Response:
        return self.post("/access/invitations/preview", {"token": link_token})

    def use_demo_role(self, role: str, **headers: str) -> requests.Response:
        self.http.headers.pop("X-Forwarded-For", None)
        return self.post(
            "/access/demo-roles/sign-in", {"role": role, "unit": DEMO_BRANCH}, **headers
        )


class Member(Device):
    """A new member of a branch, with a browser and an authenticator. They get no welcome."""

    def __init__(self, system: System, unit: str = "1280", **details: object) -> None:
        super().__init__(system)
        self.system = system
        self.member_id = str(uuid4())
        self.details: dict[str, Any] = {
            "id": self.member_id,
            "unit": unit,
            "joined_on": str(today() - timedelta(days=800)),
            "source": "digital",
            "name": "Kim Öst",
            "email": f"{uuid4().hex}@example.se",
            **details,
        }
        self.name = self.details["name"]
        self.email = self.details["email"]
        ok(system.call("POST", "membership", "/members", self.details))
        self.authenticator = Authenticator(ok(system.call("GET", "access", "/sign-in"))["address"])
        self.roles: list[dict[str, Any]] = []

    def appoint(self, role: str, unit: str, token: str | None = None) -> dict[str, Any]:
        """Give the member a role, and wait until access knows it. That mails an invitation."""
        body = {"member_id": self.member_id, "unit": unit, "role": role, "started_on": str(today())}
        self.roles.append(ok(self.system.call("POST", "membership", "/roles", body, token)))
        eventually(lambda: self.holder(self.roles[-1]), "access knows the role")
        return self.roles[-1]

    def holder(self, held_role: dict[str, Any]) -> dict[str, Any] | None:
        path = f"/holders?unit={held_role['unit']}&role={held_role['role']}&own=true&limit=500"
        holders = ok(self.system.call("GET", "access", path))["items"]
        return next(
            (role_holder for role_holder in holders if role_holder["role_id"] == held_role["id"]),
            None,
        )

    def step_down(self, held_role: dict[str, Any] | None = None) -> None:
        """End a role as the operator, by default the latest, and wait until access knows."""
        held_role = held_role or self.roles[-1]
        ended = {"ended_on": str(today())}
        ok(self.system.call("POST", "membership", f"/roles/{held_role['id']}/end", ended))
        eventually(lambda: self.holder(held_role) is None, "access knows that the role has ended")

    def accept(
        self, link_token: str | None = None, *, is_own_device: bool = True
    ) -> requests.Response:
        """Register a new passkey with an invitation, by default the next one in the mailbox."""
        link_token = link_token or invitation_sent_to(self.system, self.email)
        options = ok(self.preview_invitation(link_token))["options"]
        self.authenticator = Authenticator(self.authenticator.origin)
        body = {"credential": self.authenticator.create(options), "is_own_device": is_own_device}
        return self.post("/access/invitations/accept", {"token": link_token, **body})

    def use_passkey(self, *, is_own_device: bool = True) -> requests.Response:
        options = ok(self.post("/access/sign-in/passkey/options"))["options"]
        body = {"credential": self.authenticator.get(options), "is_own_device": is_own_device}
        return self.post("/access/sign-in/passkey", body)

    def use_code(self) -> requests.Response:
        return self.verify_code(self.new_code(), member_id=self.member_id)

    def issued_session(self, unit: str | None = None) -> dict[str, Any]:
        """The session exactly as access returns it, with a new token that lasts for 45 seconds."""
        session: dict[str, Any] = ok(self.post("/access/me/token", {"unit": unit}))
        return session

    def session(self, unit: str | None = None) -> dict[str, Any]:
        """The session, with a new token that does not expire during a test on a busy machine."""
        session = self.issued_session(unit)
        return session | {"token": prolonged(session["token"])}

    def call(
        self, method: str, service: str, path: str, body: object = None, unit: str | None = None
    ) -> requests.Response:
        """Send a request with a new token."""
        return self.system.call(method, service, path, body, self.issued_session(unit)["token"])

    def new_code(self) -> str:
        ok(self.request_code(self.email))
        return code_sent_to(self.system, self.email)

    def change_address(self) -> None:
        url = f"{self.system.url('membership')}/members/{self.member_id}"
        headers = {"Authorization": f"Bearer {self.system.token()}", "X-Purpose": "Ny adress"}
        ok(
            requests.patch(
                url, json={"email": f"{uuid4().hex}@example.se"}, headers=headers, timeout=90
            )
        )

    def holder_state(self) -> str:
        return str((self.holder(self.roles[-1]) or {})["state"])

    def join_canvass(self, link: dict[str, Any], device_id: str | None = None) -> requests.Response:
        body = {"link_id": link["id"], "device_id": device_id or self.id}
        token = self.session()["token"]
        return self.post("/access/me/canvasses/join", body, Authorization=f"Bearer {token}")

    def add_passkey(self, authenticator: Authenticator) -> requests.Response:
        options = ok(self.call("POST", "access", "/me/passkeys/options", {}))["options"]
        body = {"credential": authenticator.create(options)}
        return self.call("POST", "access", "/me/passkeys", body)


def signed_in(
    system: System, role: str = "chair", unit: str = "1280", home: str | None = None, **details: Any
) -> Member:
    """Return a new member who holds a role and has signed in with a passkey, without any mail.

    The passkey opens roles in all units. `home` is the member's branch, by default the role's
    unit, or Malmö for a role in Skåne or the party. The role `member` makes no officer.
    """
    member = Member(system, home or {"SE": "1280", "skane": "1280"}.get(unit, unit), **details)
    if role == "member":
        ok(member.use_code())
        return member
    # Access answers 503 until it has caught up with membership.
    body = {"member_id": member.member_id}
    setup = eventually(
        lambda: system.call("POST", "access", "/invitations/setup", body), "access invites"
    )
    ok(member.accept(ok(setup)["token"]))
    member.appoint(role, unit)
    return member
