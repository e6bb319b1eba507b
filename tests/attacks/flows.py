"""Sends marked personal data along each way by which it can enter Samtal."""

import secrets
from datetime import timedelta
from uuid import UUID, uuid4

import requests

from infra.localisation import clock
from infra.security.caller import Person as Reporter
from infra.security.caller import Person as SignedIn
from tests.access.client import Member, ok
from tests.attacks.marks import Person
from tests.attacks.sites import Site
from tests.support.secret_mail import (
    address_code_sent_to,
    code_other_than,
    code_sent_to,
    invitation_sent_to,
    signature_code_sent_to,
    signature_link_sent_to,
)

WHY = {"X-Purpose": "Granskning"}


def ask_a_prospect(site: Site, person: Person) -> None:
    """Register a prospect, read their details, ask them to join, and record their refusal."""
    personal = person.personal()
    consent_at = clock.rfc3339(clock.now())
    body = {name: personal[name] for name in ("name", "email", "phone", "union")} | {
        "id": str(uuid4()),
        "unit": site.unit,
        "consent_at": consent_at,
        "source": "conversation",
    }
    statuses = [site.tell("POST", "membership", "/prospects", body).status_code for _ in "12"]
    assert statuses == [201, 200]
    for wrong in ({"source": "union"}, {"consent_at": person.name}, {person.email: 1}):
        site.tell("POST", "membership", "/prospects", {**body, **wrong})
    path = f"/prospects/{body['id']}"
    today = str(clock.today())
    assert person.name in site.ask("GET", "membership", f"{path}/profile", **WHY).text
    site.tell("GET", "membership", f"/prospects?unit={site.unit}")
    for answer in ("later", "declined"):
        ask = {"asked_on": today, "by": "1", "answer": answer}
        assert site.tell("POST", "membership", f"{path}/asks", ask).status_code == 201


def write_texts(site: Site, person: Person, text: str) -> None:
    """Submit free text through the proposal and support agreement routes."""
    heard = {"unit": site.unit, "topic": "skola", "text": text}
    assert site.ask("POST", "campaign", "/door-proposals", heard).status_code == 201
    for secret in (person.phone, person.email, person.number):
        wrong = {**heard, "text": f"Ring {secret}"}
        assert site.tell("POST", "campaign", "/door-proposals", wrong).status_code == 422
    days = {"agreed_on": str(clock.today()), "until": str(clock.today())}
    agreed = {"unit": site.unit, **days, "text": f"Stöd till {person.name}"}
    assert site.ask("POST", "membership", "/support-agreements", agreed).status_code == 201


def use_public_form(site: Site, person: Person) -> str:
    """Submit the public interest form, withdraw the submission, and send the form for joining.

    Returns the secret token that identifies the submission.
    """
    personal = person.personal()
    token = secrets.token_urlsafe(24)
    body = {name: personal[name] for name in ("name", "email", "phone")}
    body |= {"token": token, "unit": site.unit, "wish": "join", "consent": True}
    for wrong, status in (({"wish": person.name}, 422), ({}, 200)):
        assert site.tell("POST", "membership", "/interest", body | wrong).status_code == status
    assert site.tell("POST", "membership", "/interest/withdraw", {"token": token}).ok
    del body["wish"]
    body["birth_date"] = "1990-05-17"
    for wrong, status in (({"language": person.name}, 422), ({}, 200)):
        assert site.tell("POST", "membership", "/joining", body | wrong).status_code == status
    return token


def sign_petition(site: Site, person: Person) -> list[str]:
    """Sign, read the list, and mail the outcome. Returns the secrets that the signer holds."""
    wording = dict.fromkeys(("title", "text", "recipient"), "Bussen")
    body = {"unit": site.unit, **wording, "last_day": str(clock.today() + timedelta(days=1))}
    petition_id = site.tell("POST", "membership", "/petitions", body).json()["id"]
    token = secrets.token_urlsafe(24)
    path = f"/petitions/{petition_id}"
    form = {"token": token, "petition_id": petition_id, "revision": 1, "may_contact": True}
    form |= {"name": person.name, "email": person.email}
    for wrong, status in (({"email": person.name}, 422), ({}, 200)):
        assert site.tell("POST", "membership", "/signatures", form | wrong).status_code == status
    code = signature_code_sent_to(site.system, person.email)
    # Only the first confirmation returns the signer's own details, for the browser's next form.
    confirmation = ("POST", "membership", "/signatures/confirm", {"token": token, "code": code})
    confirmed = site.ask(*confirmation).json()["confirmed"]
    assert confirmed["name"] == person.name
    assert confirmed["email"] == person.email
    assert site.tell(*confirmation).ok
    assert site.tell("GET", "membership", path).json()["online"] == 1
    assert person.name in site.ask("GET", "membership", f"{path}/signatures", **WHY).text
    assert site.tell("POST", "membership", f"{path}/close", {}).ok
    assert site.tell("POST", "membership", f"{path}/outcome", {"outcome": "Den blir kvar."}).ok
    link_token = signature_link_sent_to(site.system, person.email).partition("#s=")[2]
    return [token, link_token, confirmed["proof"]]


def search_and_nominate(site: Site, person: Person, member_id: str) -> None:
    """Search for a member by each personal field, then nominate them with name and phone."""
    for field in ("name", "email", "phone", "personal_number"):
        search = {field: person.personal()[field]}
        assert member_id in site.ask("POST", "membership", "/members/search", search, **WHY).text
        assert site.tell("POST", "membership", "/members/search", search).status_code == 422
    reporter = Reporter(UUID(member_id), uuid4())
    token = site.system.token("me", "", subject=member_id, person=reporter)
    own = {"Authorization": f"Bearer {token}"}
    nomination = {"unit": "SE", "name": person.name, "role": "Revisor", "reason": person.phone}
    assert site.tell("POST", "membership", "/me/nominees", nomination, **own).status_code == 201


def sign_in(site: Site, person: Person, moved: Person) -> list[str]:
    """Sign in by code and by passkey, then change the address. Returns the secrets."""
    member = Member(site.system, site.unit, **person.personal())
    member.http.hooks["response"].append(lambda answer, **_: record_refusal(site, answer))
    for address in (person.name, moved.email, person.email):
        member.request_code(address)
    code = code_sent_to(site.system, person.email)
    for tried, status in ((person.email, 422), (code_other_than(code), 422), (code, 200)):
        assert member.verify_code(tried).status_code == status
    cookies = [str(cookie.value) for cookie in member.http.cookies]
    member.appoint("registrar", site.unit)
    token = invitation_sent_to(site.system, person.email)
    for path in ("/invitations/accept", "/sign-in/passkey"):
        for body in ({"credential": person.name}, {"credential": person.name, "token": token}):
            assert member.post(f"/access{path}", body).status_code == 422
    ok(member.accept(token))
    ok(member.use_passkey())
    cookies += [str(cookie.value) for cookie in member.http.cookies]
    own = {"Authorization": f"Bearer {member.session()['token']}"}
    for path in ("/me/sessions", "/me/passkeys"):
        assert site.tell("GET", "access", path, **own).ok
    assert site.tell("PATCH", "membership", "/me", {"phone": moved.name}, **own).status_code == 422
    assert site.tell("POST", "membership", "/me/address", {"email": moved.email}, **own).ok
    address_code = address_code_sent_to(site.system, moved.email)
    assert site.tell("GET", "access", "/holders").ok
    path = f"/members/{member.member_id}"
    assert site.tell("PATCH", "membership", path, {"email": moved.email}, **own, **WHY).ok
    assert site.tell("POST", "access", "/invitations", {"member_id": member.member_id}).ok
    tokens = [token, invitation_sent_to(site.system, moved.email), *cookies]
    return [*tokens, code, address_code]


def record_refusal(site: Site, answer: requests.Response) -> None:
    if not answer.ok:
        site.said.append(answer.text)


def send_mail(site: Site, person: Person, text: str) -> None:
    """Have a new member welcomed, then send a test, a mailing, a consultation and a panel wave."""
    today = str(clock.today())
    now = clock.now()
    joined = site.tell("POST", "membership", "/members", person.joining(site.unit, joined_on=today))
    draft = {"unit": site.unit, "subject": text, "text": text}
    signed_in = SignedIn(UUID(joined.json()["id"]), uuid4())
    token = site.system.token(subject=str(signed_in.member_id), person=signed_in)
    assert site.tell("POST", "mail", "/mailings/test", draft, Authorization=f"Bearer {token}").ok
    broken = draft | {"subject": f"{text}\n{person.email}"}
    assert site.tell("POST", "mail", "/mailings", broken).status_code == 422
    assert site.tell("POST", "mail", "/audience", {"unit": site.unit}).ok
    assert site.ask("POST", "mail", "/mailings", draft).ok
    question = {"unit": site.unit, "question": "Ses vi?", "options": ["Ja", "Nej"]}
    question |= {"opens_at": clock.rfc3339(now), "closes_at": clock.rfc3339(now + timedelta(1))}
    about_id = site.ask("POST", "campaign", "/consultations", question).json()["id"]
    invitation = {"kind": "consultation", "about_id": about_id, "unit": site.unit, "text": text}
    assert site.ask("POST", "mail", "/invitations", invitation).ok
    wave = {"name": "Hösten", "opens_on": today, "closes_on": today}
    path = f"/panel/waves/{site.ask('POST', 'membership', '/panel/waves', wave).json()['id']}"
    assert site.tell("POST", "membership", f"{path}/invitations", {"seed": 1, "size": 50}).ok
