"""Attempts to get a higher role's rights, or to keep those of a role that has ended."""

import time
from collections.abc import Callable, Iterator
from contextlib import closing
from functools import partial
from typing import Any
from uuid import uuid4

import jwt
import pytest

from infra.domain.organisation.roles import OFFICER_ROLES
from infra.localisation import clock
from tests.access.authenticator import Authenticator
from tests.access.client import Device, Member, ok, prolonged
from tests.attacks.links import Phone, link_request
from tests.attacks.officers import (
    BRANCH,
    DISTRICT,
    EMBEDDED,
    OTHER_BRANCH,
    Officers,
    other_browser,
    send,
)
from tests.conftest import System
from tests.support.process import eventually
from tests.support.secret_mail import code_other_than, code_sent_to, invitation_sent_to
from tests.support.uploads import Uploader

pytestmark = EMBEDDED

CHAIR = "chair"
WAYS = ("address", "import", "merge_away", "merge_into", "appoint", "reset", "expel")


@pytest.fixture
def officer(system: System) -> Iterator[Officers]:
    with closing(Officers(system)) as officers:
        yield officers


@pytest.fixture(scope="module")
def attackers(embedded: System) -> Iterator[list[Member]]:
    """A member and each role of the victim's branch, and the chair of another branch."""
    with closing(Officers(embedded)) as officer:
        yield [*map(officer, ("member", *OFFICER_ROLES)), officer(CHAIR, OTHER_BRANCH)]


def token_of(member: Member) -> str:
    return str(member.session()["token"])


def appointment(member: Member, role: str, unit: str) -> dict[str, str]:
    today = str(clock.today())
    return {"member_id": member.member_id, "unit": unit, "role": role, "started_on": today}


def takeover(way: str, victim: Member, accomplice: Member) -> tuple[str, Any]:
    """Return a request that hands the victim's role to the accomplice, or takes it away."""
    theirs, other = (f"/members/{member.member_id}" for member in (victim, accomplice))
    address = {"email": f"{uuid4().hex}@example.se"}
    leaving = {"left_on": str(clock.today()), "reason": "exclusion"}
    return {
        "address": (f"membership PATCH {theirs}", address),
        "merge_away": (f"membership POST {theirs}/merge", {"into": accomplice.member_id}),
        "merge_into": (f"membership POST {other}/merge", {"into": victim.member_id}),
        "appoint": ("membership POST /roles", appointment(accomplice, CHAIR, DISTRICT)),
        "reset": ("access POST /invitations", {"member_id": victim.member_id}),
        "expel": (f"membership POST {theirs}/leave", leaving),
    }[way]


def import_address(system: System, token: Callable[[], str], victim: Member) -> bool:
    """Import a file with a new address for the victim, and return whether it was changed."""
    content = f"id;email\n{victim.member_id};{uuid4().hex}@example.se".encode()
    announcement = {"unit": BRANCH, "name": "adress.csv", "size": len(content)}
    if send(system, token(), "membership POST /imports", announcement).status_code in (401, 403):
        return False
    uploader = Uploader(system.running["membership"], token)
    import_id = uploader.upload(content, BRANCH)
    uploader.preview(import_id)
    return bool(uploader.apply(import_id)["counts"]["changed"])


@pytest.mark.parametrize("way", WAYS)
def test_only_a_peer_can_take_over_a_district_chair(
    system: System, officer: Officers, attackers: list[Member], way: str
) -> None:
    victim = officer(CHAIR, DISTRICT)
    peer = officer("vice_chair", DISTRICT)
    accomplice = Member(system, BRANCH)

    def succeeds(token: Callable[[], str]) -> bool:
        if way == "import":
            return import_address(system, token, victim)
        answer = send(system, token(), *takeover(way, victim, accomplice))
        assert answer.status_code < 500
        return answer.ok

    mailbox_reader = other_browser(victim)
    ok(mailbox_reader.use_code())
    last_token = token_of(peer)
    peer.step_down()
    renewed = [partial(token_of, browser) for browser in (mailbox_reader, *attackers)]
    tokens: list[Callable[[], str]] = [lambda: "stranger", lambda: last_token, *renewed]
    assert [succeeds(token) for token in tokens] == [False] * len(tokens)
    assert victim.session()["unit"] == DISTRICT
    assert ok(victim.call("GET", "membership", "/me"))["email"] == victim.email
    peer.appoint("vice_chair", DISTRICT)
    assert succeeds(partial(token_of, peer))


def test_local_role_gives_its_chair_no_hold_on_higher(system: System, officer: Officers) -> None:
    chair = officer(CHAIR)
    victim = officer("registrar", DISTRICT)
    local = victim.appoint("programme_officer", BRANCH, token_of(chair))
    for way in ("reset", "address"):
        assert send(system, token_of(chair), *takeover(way, victim, chair)).status_code == 403
    ok(chair.call("POST", "membership", f"/roles/{local['id']}/void", {}))
    eventually(lambda: victim.holder(local) is None, "access knows that the role is void")
    assert victim.session()["unit"] == DISTRICT


def test_passkey_planted_by_branch_chair_opens_no_later_role(
    system: System, officer: Officers
) -> None:
    chair = officer(CHAIR)
    higher = officer(CHAIR, DISTRICT)
    victim = officer("member")
    planted = other_browser(victim)
    path = f"/members/{victim.member_id}"
    planted.email = f"{uuid4().hex}@example.se"
    ok(send(system, token_of(chair), f"membership PATCH {path}", {"email": planted.email}))
    victim.appoint("registrar", BRANCH, token_of(chair))
    ok(planted.accept())

    address = ok(send(system, token_of(higher), f"membership GET {path}/address"))
    assert address["set_by"] == "person"
    assert address["set_by_name"] == chair.name
    ok(send(system, token_of(higher), f"membership PATCH {path}", {"email": victim.email}))
    victim.appoint(CHAIR, DISTRICT, token_of(higher))
    token = invitation_sent_to(system, victim.email)

    ok(planted.use_passkey())
    session = planted.session(DISTRICT)
    assert [held_role["is_open"] for held_role in session["roles"]] == [False, True]
    assert session["unit"] == BRANCH
    back = {"email": planted.email}
    assert send(system, session["token"], f"membership PATCH {path}", back).status_code == 403
    options = ok(planted.call("POST", "access", "/me/passkeys/options", {}))["options"]
    credential = {"credential": Authenticator(planted.authenticator.origin).create(options)}
    assert ok(planted.call("POST", "access", "/me/passkeys", credential))["reach"] == BRANCH

    ok(victim.accept(token))
    assert planted.post("/access/me/token").status_code == 401
    assert planted.use_passkey().status_code == 404


def test_reader_of_a_chairs_mailbox_gets_no_role(system: System, officer: Officers) -> None:
    victim = officer("member")
    victim.appoint(CHAIR, BRANCH)
    token = invitation_sent_to(system, victim.email)
    reader = other_browser(victim)
    ok(victim.accept(token))
    assert reader.post("/access/invitations/preview", {"token": token}).status_code == 404
    ok(reader.use_code())
    assert reader.session(BRANCH)["unit"] is None
    (passkey,) = ok(reader.call("GET", "access", "/me/passkeys"))["items"]
    adding = reader.call("POST", "access", "/me/passkeys/options", {})
    removing = reader.call("DELETE", "access", f"/me/passkeys/{passkey['id']}")
    assert adding.json()["type"] == removing.json()["type"] == "confirmation_needed"


def test_own_code_signs_nobody_else_in(system: System) -> None:
    attacker = Member(system, BRANCH)
    victim = Member(system, BRANCH)
    for member in (victim, attacker):
        ok(attacker.post("/access/sign-in/code", {"email": member.email}))
    body = {"code": code_sent_to(system, attacker.email), "member_id": victim.member_id}
    assert attacker.verify_code(**body, email=victim.email).status_code == 422
    body["email"] = attacker.email
    assert list(attacker.post("/access/sign-in/code/verify", body).json()["errors"]) == [
        "member_id"
    ]
    assert attacker.post("/access/me/token").status_code == 401


def test_guesses_end_after_five_and_reveal_no_member(system: System) -> None:
    member = Member(system, BRANCH)
    stranger = Device(system)
    sent = [
        browser.request_code(address)
        for browser, address in ((member, member.email), (stranger, f"{uuid4().hex}@example.se"))
    ]
    assert (
        len({(response.status_code, response.text, *sorted(response.headers)) for response in sent})
        == 1
    )
    code = code_sent_to(system, member.email)
    for guess in [code_other_than(code)] * 5 + [code]:
        first, second = (browser.verify_code(guess) for browser in (member, stranger))
        assert first.status_code == 422
        assert first.text == second.text


def test_former_chair_cannot_create_links_or_tokens_or_change_roles(
    system: System, officer: Officers
) -> None:
    chair = officer(CHAIR)
    colleague = officer(CHAIR)
    phone = Phone(system)
    token = chair.issued_session()["token"]
    chair.step_down()
    for request in (
        ("access POST /canvass-links", link_request()),
        (f"access POST {phone.path_to_withdraw('canvass-links')}", {}),
        (f"access POST {phone.path_to_withdraw('sessions')}", {}),
        ("access POST /me/passkeys/options", {}),
        ("access POST /invitations", {"member_id": colleague.member_id}),
        ("membership POST /roles", appointment(chair, CHAIR, BRANCH)),
        (f"membership POST /roles/{chair.roles[0]['id']}/void", {}),
        (f"membership POST /roles/{colleague.roles[0]['id']}/void", {}),
    ):
        assert send(system, prolonged(token), *request).status_code == 403, request[0]
    assert chair.session()["unit"] is None
    assert jwt.decode(token, options={"verify_signature": False})["exp"] < time.time() + 60


def test_reset_ends_all_that_a_stolen_passkey_made(system: System, officer: Officers) -> None:
    chair = officer(CHAIR)
    thief = officer("programme_officer")
    token = token_of(thief)
    browser = other_browser(thief)
    phone = Phone(system, token=token)
    ok(browser.use_passkey())
    ok(chair.call("POST", "access", "/invitations", {"member_id": thief.member_id}))
    assert [device.post("/access/me/token").status_code for device in (thief, browser)] == [
        401,
        401,
    ]
    assert thief.use_passkey().status_code == 404
    assert send(system, token, "access POST /canvass-links", link_request()).status_code == 403
    assert phone.token()["ended"]


@pytest.mark.parametrize("kind", ["canvass-links", "sessions"])
def test_withdrawing_a_volunteer_leaves_their_role_alone(
    system: System, officer: Officers, kind: str
) -> None:
    chair = officer(CHAIR, DISTRICT)
    local = officer("programme_officer")
    invited = Phone(system, OTHER_BRANCH, token_of(chair))
    own = Phone(system, token=token_of(local))
    chair.id = own.id
    ok(chair.open(own.link["token"]))
    ok(local.call("POST", "access", own.path_to_withdraw(kind), {}))
    assert chair.post("/access/token").status_code == 403
    assert chair.session()["unit"] == DISTRICT
    assert not invited.token()["ended"]


def test_member_sees_who_read_their_details(system: System, officer: Officers) -> None:
    reader = officer("welcome_officer", OTHER_BRANCH)
    member = officer("member", OTHER_BRANCH)
    search = ("membership POST /members/search", {"email": member.email})
    assert member.email in send(system, token_of(reader), *search).text
    entry = ok(member.call("GET", "membership", "/me/access-log"))["items"][0]
    assert entry["who"] == reader.member_id
    assert entry["reader"]["name"] == reader.name
    ok(reader.post("/access/sign-out"))
    assert reader.post("/access/me/token").status_code == 401
    ok(reader.use_code())
    assert send(system, token_of(reader), *search).status_code == 403
