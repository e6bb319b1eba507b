"""A branch's registrar uses merges to get into an account, and tries to leave no trace."""

from collections.abc import Iterator
from contextlib import closing
from typing import Any
from uuid import uuid4

import pytest

from infra.localisation import clock
from tests.access.client import Device, Member, ok
from tests.attacks.officers import BRANCH, DISTRICT, Officers, new_address, send
from tests.conftest import System
from tests.support.process import eventually
from tests.support.secret_mail import code_sent_to, notices_sent_to, texts_sent_to


@pytest.fixture(scope="module")
def registrar(embedded: System) -> Iterator[Member]:
    with closing(Officers(embedded)) as officer:
        yield officer("registrar")


@pytest.fixture(scope="module")
def chair(embedded: System) -> Iterator[Member]:
    with closing(Officers(embedded)) as officer:
        yield officer("chair", DISTRICT)


def call(member: Member, request: str, body: object = None) -> Any:
    return ok(send(member.system, member.session()["token"], f"membership {request}", body))


def invent(registrar: Member, name: str, email: str) -> str:
    body = registrar.details | {"id": str(uuid4()), "name": name, "email": email}
    return str(call(registrar, "POST /members", body)["id"])


def audited(chair: Member, actor: Member, member_id: str) -> list[str]:
    entries = call(chair, f"GET /audit?unit={BRANCH}")["items"][::-1]
    return [
        e["kind"] for e in entries if (e["who"], e["member_id"]) == (actor.member_id, member_id)
    ]


def wait_for_notices(system: System, email: str, *words: str) -> None:
    eventually(lambda: sorted(notices_sent_to(system, email)) == sorted(words), "the notices")


def test_undone_merge_stays_in_audit_log_and_mail(
    embedded: System, registrar: Member, chair: Member
) -> None:
    victim = Member(embedded, BRANCH)
    browser = Device(embedded)
    email = new_address()
    dummy = invent(registrar, "Bulvan", email)
    ok(victim.use_code())
    proposal = {"topic": "skola", "text": "Ett hemligt förslag."}
    ok(victim.call("POST", "campaign", "/me/proposals", proposal))
    assert proposal["text"] in str(call(victim, "GET /me/export"))

    call(registrar, f"POST /members/{victim.member_id}/merge", {"into": dummy})
    ok(browser.request_code(email))
    ok(browser.verify_code(code_sent_to(embedded, email)))
    embedded.settle()
    token = ok(browser.post("/access/me/token"))["token"]
    reads = "membership GET /me/export", "membership GET /me/access-log"
    seen = {
        request: str(ok(send(embedded, token, request)))
        for request in (*reads, "campaign GET /me/proposals")
    }
    secrets = proposal["text"], f"'who': '{victim.member_id}'"
    assert [
        (request, secret) for request in seen for secret in secrets if secret in seen[request]
    ] == []
    call(registrar, f"POST /members/{victim.member_id}/merge/void", {})

    for member_id, address in ((victim.member_id, victim.email), (dummy, email)):
        assert audited(chair, registrar, member_id) == ["member_merged", "merge_voided"]
        wait_for_notices(embedded, address, "slogs ihop", "ångrades")
    eventually(lambda: browser.post("/access/me/token").status_code == 401, "the session ends")
    ok(victim.use_code())
    log = call(victim, "GET /me/access-log")["items"]
    assert [entry["who"] for entry in log if entry["what"] == "patch"] == [registrar.member_id] * 2


@pytest.mark.parametrize("is_author_kept", [True, False])
def test_authors_own_export_has_her_secrets_after_a_merge(
    embedded: System, registrar: Member, is_author_kept: bool
) -> None:
    author = Member(embedded, BRANCH)
    imported = Member(embedded, BRANCH, email=None)
    ok(author.use_code())
    proposal = {"topic": "skola", "text": f"Fler bussar, förslag {int(is_author_kept)}."}
    ok(author.call("POST", "campaign", "/me/proposals", proposal))
    kept, duplicate = (author, imported) if is_author_kept else (imported, author)
    call(registrar, f"POST /members/{duplicate.member_id}/merge", {"into": kept.member_id})
    embedded.settle()
    browser = Device(embedded)
    ok(browser.request_code(author.email))
    ok(browser.verify_code(code_sent_to(embedded, author.email)))
    token = ok(browser.post("/access/me/token"))["token"]

    export = ok(send(embedded, token, "membership GET /me/export"))

    assert [row["text"] for row in export["campaign"]["proposals"]] == [proposal["text"]]
    assert export["access"]["sign_ins"] != []
    assert ("confidential_until" in export["merged"][0]) == is_author_kept


def test_chain_of_merges_warns_nominee_and_appointing_chair(
    embedded: System, registrar: Member, chair: Member
) -> None:
    nora = Member(embedded, BRANCH, name="Nora Nominerad")
    false = new_address()
    first = invent(registrar, "Bulvan", false)
    spare = invent(registrar, "Reserv", new_address())

    for member_id in (nora.member_id, spare):
        call(registrar, f"POST /members/{member_id}/merge", {"into": first})
    call(registrar, f"POST /members/{spare}/merge/void", {})
    last = invent(registrar, nora.name, false)
    call(registrar, f"POST /members/{first}/merge", {"into": last})

    wait_for_notices(embedded, nora.email, "slogs ihop")
    assert audited(chair, registrar, nora.member_id) == ["member_merged"]
    warnings = call(chair, f"GET /members/{last}/address")["warnings"]
    assert [(warning["cause"], warning["by_name"]) for warning in warnings] == [
        (cause, registrar.name) for cause in ("registration", "merge", "merge_void")
    ]


def test_erasing_merged_record_removes_no_warning(
    embedded: System, registrar: Member, chair: Member
) -> None:
    nora = Member(embedded, BRANCH, email=None)
    twin = invent(registrar, nora.name, new_address())
    call(chair, f"POST /members/{twin}/merge", {"into": nora.member_id})

    assert registrar.call("POST", "membership", f"/members/{twin}/erase", {}).status_code == 409
    assert call(chair, f"GET /members/{nora.member_id}/address")["warnings"]


def test_erasure_cancels_no_notice(embedded: System, registrar: Member) -> None:
    victim = Member(embedded, BRANCH)
    path = f"/members/{victim.member_id}"

    call(registrar, f"POST {path}/leave", {"left_on": str(clock.today()), "reason": "unpaid"})
    call(registrar, f"PATCH {path}", {"email": new_address()})
    call(registrar, f"POST {path}/erase", {})

    wait_for_notices(embedded, victim.email, "togs bort")


def test_registrar_cannot_destroy_member_in_one_sitting(
    embedded: System, registrar: Member, chair: Member
) -> None:
    victim = Member(embedded, BRANCH)
    path = f"/members/{victim.member_id}"
    left = call(registrar, f"POST {path}/leave", {"left_on": str(clock.today()), "reason": "death"})

    first, again = (call(registrar, f"POST {path}/erase", {}) for _ in "12")

    assert first["status"] == "left"
    assert first == again
    assert first["erases_on"] == call(chair, f"GET {path}/profile")["erases_on"] > left["left_on"]
    entries = call(chair, f"GET /audit?unit={BRANCH}")["items"]
    [entry] = [
        audit_entry
        for audit_entry in entries
        if (audit_entry["kind"], audit_entry["member_id"])
        == ("erasure_requested", victim.member_id)
    ]
    assert entry["member_name"] == victim.name
    assert entry["who"] == registrar.member_id


def test_exported_list_is_mailed_to_the_chair(embedded: System, registrar: Member) -> None:
    with closing(Officers(embedded)) as officer:
        email = officer("chair").email
        request = f"membership GET /member-list.xlsx?unit={BRANCH}"
        assert send(embedded, registrar.session()["token"], request).ok
        eventually(lambda: "laddade ner" in str(texts_sent_to(embedded, email)), "the report")
