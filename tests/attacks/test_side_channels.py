"""Attempts to learn from logs who is a member, and to block a member."""

import re
from collections.abc import Iterator
from contextlib import closing
from typing import Any
from uuid import uuid4

import pytest

from tests.access.client import Device, Member, ok
from tests.attacks.officers import BRANCH, EMBEDDED, OTHER_BRANCH, Officers, send
from tests.conftest import System
from tests.support.secret_mail import code_sent_to

pytestmark = EMBEDDED


@pytest.fixture(scope="module")
def registrar(embedded: System) -> Iterator[Member]:
    with closing(Officers(embedded)) as officer:
        yield officer("registrar")


def settled_member(system: System) -> Member:
    """An imported member is owed no course, so no job marks one as overdue during a test."""
    return Member(system, BRANCH, source="import")


def ask(caller: Member, request: str, body: object = None) -> Any:
    return ok(send(caller.system, caller.session()["token"], f"membership {request}", body))


def invent(registrar: Member, email: str, **details: str) -> str:
    body = {**registrar.details, "id": str(uuid4()), "email": email, **details}
    return str(ask(registrar, "POST /members", body)["id"])


def test_invented_members_own_export_hides_other_owners(system: System, registrar: Member) -> None:
    def traces(email: str) -> object:
        dummy_id = invent(registrar, email, id=f"ffffffff{str(uuid4())[8:]}")
        browser = Device(system)
        own = f"{uuid4().hex}@example.se"
        ok(browser.request_code(email))
        # The mailbox's owner happens to sign in, and is offered the names.
        ok(browser.verify_code(code_sent_to(system, email)))
        ask(registrar, f"PATCH /members/{dummy_id}", {"email": own})
        system.settle_mail()
        ok(browser.request_code(own))
        ok(browser.verify_code(code_sent_to(system, own)))
        token = ok(browser.post("/access/me/token"))["token"]
        export = ok(send(system, token, "membership GET /me/export"))
        mail = export["mail"]["deliveries"] + export["mail"]["notices"]
        return [entry["purpose"] for entry in export["access_log"]], [
            message["kind"] for message in mail
        ]

    assert traces(Member(system, OTHER_BRANCH).email) == traces(f"{uuid4().hex}@example.se")


def test_invented_members_block_no_code_or_appointment(system: System, registrar: Member) -> None:
    victim = Member(system, OTHER_BRANCH)
    ids = [invent(registrar, victim.email, name=f"Bo {letter}son") for letter in "ABCDEFGHI"]

    assert victim.verify_code(victim.new_code(), member_id=ids[0]).status_code == 422
    assert ok(victim.use_code())["is_signed_in"]
    held_role = victim.appoint("registrar", OTHER_BRANCH)
    ok(system.call("POST", "membership", f"/roles/{held_role['id']}/void", {}))


def test_code_never_goes_to_a_similar_mailbox(system: System, registrar: Member) -> None:
    victim = Member(system, OTHER_BRANCH, email=f"{uuid4().hex}@jonsson.se")
    similar = victim.email.replace("ss", "ß")

    ok(Device(system).request_code(similar))

    assert code_sent_to(system, victim.email)
    body = {**registrar.details, "id": str(uuid4()), "email": similar}
    assert registrar.call("POST", "membership", "/members", body).status_code == 422


def test_officers_export_hides_signing_in(system: System, registrar: Member) -> None:
    member = settled_member(system)
    officer = settled_member(system)
    officer.appoint("welcome_officer", BRANCH)
    ok(officer.accept())

    def exports() -> list[Any]:
        system.settle_mail()
        both = [ask(registrar, f"GET /members/{m.member_id}/export") for m in (member, officer)]
        for export in both:
            assert not re.search(r"\dT\d\d:", str({**export, "member": None}))
            assert {entry["who"] for entry in export.pop("access_log")} == {registrar.member_id}
            export["audit"] = [e for e in export["audit"] if e["kind"] != "member_exported"]
        return both

    before = exports()
    ok(member.use_code())
    ask(member, "GET /me/export")
    ok(officer.use_passkey())

    assert exports() == before
