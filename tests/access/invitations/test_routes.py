"""Invitations, with which the holder of a role gets a passkey."""

from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from uuid import uuid4

from infra.localisation.clock import now, rfc3339
from tests.access.authenticator import PRESENT, Authenticator
from tests.access.client import Member, ok, signed_in
from tests.access.factories import invited_member
from tests.conftest import System
from tests.support.process import eventually


def test_appointment_mails_invitation_that_works_once(system: System) -> None:
    member, token = invited_member(system)
    shown = [ok(member.preview_invitation(token)) for _ in range(4)]
    assert [shown[0][name] for name in ("name", "role", "unit_name")] == [
        member.name,
        "registrar",
        "Malmö",
    ]
    eventually(lambda: member.holder_state() == "invited", "the chair sees the invitation")
    origin = member.authenticator.origin
    bodies = [
        {"token": token, "credential": Authenticator(origin).create(e["options"])} for e in shown
    ]
    with ThreadPoolExecutor(4) as pool:
        responses = pool.map(lambda body: member.post("/access/invitations/accept", body), bodies)
    assert sorted(response.status_code for response in responses) == [200, 404, 404, 404]
    assert member.session()["unit"] == "1280"
    assert member.holder_state() == "passkey"


def test_refused_passkey_leaves_invitation_open(embedded: System) -> None:
    member, token = invited_member(embedded)
    member.authenticator.flags = PRESENT
    credential = member.authenticator.create(ok(member.preview_invitation(token))["options"])
    refused = member.post("/access/invitations/accept", {"token": token, "credential": credential})
    assert refused.status_code == 422
    assert member.accept(token).status_code == 200


def test_higher_role_needs_a_new_invitation(embedded: System) -> None:
    member, token = invited_member(embedded)
    ok(member.accept(token))
    member.appoint("study_organiser", "1280")
    assert member.holder_state() == "passkey"
    member.appoint("registrar", "skane")
    assert member.session("skane")["unit"] == "1280"
    lower = member.authenticator
    ok(member.accept())
    assert [member.session(unit)["unit"] for unit in ("skane", "1280")] == ["skane", "1280"]
    member.authenticator = lower
    assert member.use_passkey().status_code == 404


def test_invitation_ends_with_its_role(embedded: System) -> None:
    member, token = invited_member(embedded, unit="skane")
    member.appoint("registrar", "1280")
    member.step_down(member.roles[0])
    assert member.preview_invitation(token).status_code == 404
    assert member.holder_state() == "uninvited"


def test_invitation_ends_with_its_address(embedded: System) -> None:
    member, token = invited_member(embedded)
    member.change_address()
    assert member.preview_invitation(token).status_code == 404


def test_holder_without_address_is_neither_shown_nor_logged_as_invited(embedded: System) -> None:
    member = Member(embedded, email=None)
    member.appoint("registrar", "1280")
    eventually(lambda: member.holder_state() == "no_address", "the invitation is given up")
    embedded.settle()

    entries = ok(embedded.call("GET", "membership", "/audit?unit=1280"))["items"]
    kinds = [entry["kind"] for entry in entries if entry["member_id"] == member.member_id]
    assert "role_started" in kinds
    assert "invitation_issued" not in kinds


def test_holder_who_shares_address_is_not_invited(embedded: System) -> None:
    chair = signed_in(embedded)
    member = Member(embedded)
    Member(embedded, name="Ulf Make", email=member.email)
    member.appoint("registrar", "1280")
    body = {"member_id": member.member_id}

    assert chair.call("POST", "access", "/invitations", body).status_code == 409
    assert member.holder_state() == "uninvited"


def test_new_invitation_ends_passkeys_sessions_and_links(embedded: System) -> None:
    chair = signed_in(embedded)
    officer = signed_in(embedded, "programme_officer")
    canvass = {"unit": "1280", "until": rfc3339(now() + timedelta(hours=5))}
    link = ok(officer.call("POST", "access", "/canvass-links", canvass))
    response = chair.call("POST", "access", "/invitations", {"member_id": officer.member_id})
    assert set(ok(response)) == {"member_id", "unit", "expires_at"}
    refused = (officer.post("/access/me/token"), officer.use_passkey(), officer.open(link["token"]))
    assert [refusal.status_code for refusal in refused] == [401, 404, 409]
    ok(officer.accept())
    assert officer.session()["unit"] == "1280"


def test_chair_cannot_reset_holder_of_higher_role(embedded: System) -> None:
    chair = signed_in(embedded)
    officer = signed_in(embedded, "registrar", "skane")
    body = {"member_id": officer.member_id}
    assert chair.call("POST", "access", "/invitations", body).status_code == 422
    officer.appoint("registrar", "1280")
    assert chair.call("POST", "access", "/invitations", body).status_code == 403
    assert officer.session()["unit"] == "skane"


def test_repeated_invitation_is_the_same_invitation(embedded: System) -> None:
    chair = signed_in(embedded)
    officer = signed_in(embedded, "registrar")
    other = signed_in(embedded, "registrar")
    body = {"id": str(uuid4()), "member_id": officer.member_id}
    first, second = (ok(chair.call("POST", "access", "/invitations", body)) for _ in range(2))
    assert first == second
    for_other = chair.call("POST", "access", "/invitations", body | {"member_id": other.member_id})
    assert for_other.status_code == 409
