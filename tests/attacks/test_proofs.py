"""Somebody misuses a proof that was left on a shared device, or a form in another person's name."""

from typing import Any
from uuid import uuid4

from infra.localisation import clock
from services.mail.texts.phrases import PHRASES
from tests.access.client import Device, ok
from tests.attacks.officers import OTHER_BRANCH, new_address
from tests.conftest import System
from tests.support.process import eventually
from tests.support.secret_mail import form_link_sent_to, texts_sent_to


def post(system: System, path: str, body: dict[str, Any]) -> Any:
    return system.call("POST", "membership", path, body)


def start_signing(system: System, person: dict[str, str]) -> dict[str, Any]:
    """Send the form for a new petition, and return the form."""
    wording = dict.fromkeys(("title", "text", "recipient"), "Bussen")
    petition = {"unit": OTHER_BRANCH, **wording, "last_day": str(clock.today())}
    petition_id = ok(post(system, "/petitions", petition))["id"]
    form = {"token": uuid4().hex, "petition_id": petition_id, "revision": 1, **person}
    assert ok(post(system, "/signatures", form)) == {"is_confirmed": False}
    return form


def joining(person: dict[str, str]) -> dict[str, Any]:
    form = {"token": uuid4().hex, "unit": OTHER_BRANCH, "birth_date": "1990-05-17"}
    return {**form, "consent": True, "language": "en", **person}


def test_sender_of_a_signature_gains_nothing_from_the_link(embedded: System) -> None:
    victim = {"name": "Siv Sen", "email": new_address()}
    form = start_signing(embedded, victim)
    link = form_link_sent_to(embedded, victim["email"])
    assert "proof" not in ok(post(embedded, "/signatures/preview", link))
    tapped = ok(post(embedded, "/signatures/confirm", {**link, "token": uuid4().hex}))
    assert tapped["confirmed"]["email"] == victim["email"]

    guess = {"token": form["token"], "code": "0" * 12}
    assert post(embedded, "/signatures/confirm", guess).status_code == 422
    assert ok(post(embedded, "/signatures", form)) == {"is_confirmed": False}


def test_sender_of_an_application_gains_nothing_from_the_link(embedded: System) -> None:
    email = new_address()
    form = joining({"name": "Tove Tredje", "email": email})
    ok(post(embedded, "/joining", form))
    link = form_link_sent_to(embedded, email)
    assert ok(post(embedded, "/joining/preview", link))["name"] == form["name"]
    own = {"token": uuid4().hex}
    assert ok(post(embedded, "/joining/confirm", {**link, **own, "email": email}))["confirmed"]

    started = {"token": form["token"]}
    guess = {**started, "email": email, "code": "0" * 12}
    assert post(embedded, "/joining/confirm", guess).status_code == 422
    assert Device(embedded).post("/access/sign-in/joining", started).status_code == 422
    ok(Device(embedded).post("/access/sign-in/joining", own))


def test_left_proof_signs_nobody_in_and_reveals_no_member(embedded: System) -> None:
    email = new_address()
    start_signing(embedded, {"name": "Unni Utan", "email": email})
    link = form_link_sent_to(embedded, email)
    left = ok(post(embedded, "/signatures/confirm", {**link, "token": uuid4().hex}))["confirmed"]
    for_another = joining(left | {"email": new_address()})
    assert not ok(post(embedded, "/joining", for_another))["is_confirmed"]

    for changes, result in (
        ({}, PHRASES["en"].unwanted_membership),
        ({}, "You are already a member"),
        ({"name": "Vera Utan"}, "We have your application"),
    ):
        form = joining(left | changes)
        assert ok(post(embedded, "/joining", form)) == {"is_confirmed": True}
        token = {"token": form["token"]}
        status = post(embedded, "/joining/confirm", {**token, "email": email, "code": link["code"]})
        assert status.status_code == 422
        assert Device(embedded).post("/access/sign-in/joining", token).status_code == 422
        wait_for_mail(embedded, email, result)


def wait_for_mail(system: System, email: str, words: str) -> None:
    eventually(lambda: words in "".join(texts_sent_to(system, email)), f"a mail with {words!r}")
