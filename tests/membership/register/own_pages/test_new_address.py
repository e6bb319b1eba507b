"""A member changes their address with a code that is mailed to the new one."""

from uuid import UUID, uuid4

import requests

from infra.security.caller import NO_UNIT, Person
from tests.access.client import ok, signed_in
from tests.conftest import System
from tests.support.branches import unused_branch
from tests.support.process import eventually
from tests.support.secret_mail import address_code_sent_to, code_other_than

BRANCH = unused_branch()


class Mover:
    """A member with one token."""

    def __init__(self, system: System, role: str = "member", **details: object) -> None:
        self.member = signed_in(system, role, BRANCH, None, **details)
        self.system = system
        self.token = self.member.session()["token"]

    def post(self, path: str, **body: str) -> requests.Response:
        return self.system.call("POST", "membership", f"/me/address{path}", body, self.token)

    def renew_token(self) -> None:
        """Take a token that is issued after a change of address has revoked the earlier ones."""
        self.system.settle()
        person = Person(UUID(self.member.member_id), uuid4())
        self.token = self.system.token("me", NO_UNIT, subject=self.member.member_id, person=person)

    def ask(self, email: str) -> str:
        ok(self.post("", email=email))
        return address_code_sent_to(self.system, email)


def new_address() -> str:
    return f"{uuid4().hex}@example.se"


def test_earlier_code_changes_to_its_own_address(embedded: System) -> None:
    mover = Mover(embedded)
    other = Mover(embedded)
    email = new_address()
    code = mover.ask(email)
    later = mover.ask(new_address())

    assert other.post("/confirm", code=code).status_code == 422
    assert ok(mover.post("/confirm", code=code))["email"] == email
    eventually(lambda: mover.member.post("/access/me/token").status_code == 401, "the session ends")
    mover.member.email = email
    ok(mover.member.use_code())
    mover.token = mover.member.session()["token"]
    assert mover.post("/confirm", code=later).status_code == 422


def test_used_code_cannot_bring_its_address_back(embedded: System) -> None:
    mover = Mover(embedded)
    email = new_address()
    code = mover.ask(email)
    ok(mover.post("/confirm", code=code))
    mover.renew_token()
    assert ok(mover.post("/confirm", code=code))["email"] == email

    mover.member.change_address()
    mover.renew_token()

    assert mover.post("/confirm", code=code).status_code == 422


def test_retry_id_gives_no_known_code_for_another_address(embedded: System) -> None:
    mover = Mover(embedded)
    retry_id = str(uuid4())
    emails = [new_address(), new_address()]
    for email in emails:
        ok(mover.post("", email=email, retry_id=retry_id))

    assert len({address_code_sent_to(embedded, email) for email in emails}) == 2


def test_change_by_officer_ends_a_waiting_request(embedded: System) -> None:
    mover = Mover(embedded)
    code = mover.ask(new_address())
    mover.member.change_address()
    assert not mover.post("/confirm", code=code).ok


def test_guesses_and_requests_are_limited(embedded: System) -> None:
    mover = Mover(embedded)
    code = mover.ask(new_address())
    wrong = code_other_than(code)
    assert not any(mover.post("/confirm", code=wrong).ok for _ in range(5))

    assert mover.post("/confirm", code=code).status_code == 422
    assert [mover.post("", email=new_address()).status_code for _ in range(5)] == [200] * 4 + [429]


def test_limit_of_a_mailbox_is_reported(embedded: System) -> None:
    movers = [Mover(embedded) for _ in range(3)]
    email = new_address()
    statuses = [mover.post("", email=email).status_code for mover in movers for _ in range(4)]
    assert statuses == [200] * 10 + [429] * 2


def test_holder_needs_a_passkey_to_change_address(embedded: System) -> None:
    holder = Mover(embedded, "study_organiser", name="Hanna Håll")

    ok(holder.post("", email=new_address()))
    ok(holder.member.use_code())
    holder.token = holder.member.session()["token"]
    assert holder.post("", email=new_address()).status_code == 403
