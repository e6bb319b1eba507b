"""Proofs of a confirmed e-mail address, and the links that fill in a code, with a plain session."""

from dataclasses import replace
from datetime import timedelta
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid, NotFound
from infra.localisation import clock
from services.membership.joining.applications import codes, erasure, limits
from services.membership.joining.applications.schemas import ConfirmationRequest
from services.membership.joining.mailed_links import SubscriptionRequest, confirm_subscription
from services.membership.joining.petitions.schemas import SignatureCodeRequest
from services.membership.joining.petitions.signing.codes import preview_form, try_signature_code
from services.membership.joining.petitions.signing.confirming import confirm_form
from services.membership.joining.petitions.signing.forms import MAX_DAILY_MAILS_PER_CLIENT
from services.membership.joining.petitions.signing.mails import mails_to
from services.membership.joining.proofs import (
    ConfirmedPerson,
    MailedLinkRequest,
    create_proof,
    is_valid_proof,
)
from services.membership.joining.prospects.corrections import change_prospect
from services.membership.joining.prospects.models import Prospect
from services.membership.joining.prospects.schemas import ProspectPatch
from services.membership.member_details.schemas import MemberPatch
from services.membership.member_details.vault import Vault
from services.membership.register import admissions
from services.membership.register.updates import update_member
from tests.membership.factories.petitions import PetitionDrive
from tests.membership.joining.applicants import (
    ASA,
    Form,
    leave,
    members,
    register,
    requested_mails,
    show_interest,
)
from tests.membership.joining.prospects.mail_list import listed, recipients
from tests.support.secret_mail import code_other_than

EMAIL = ASA["email"]


@pytest.fixture
def proof(vault: Vault) -> str:
    return create_proof(vault, ASA["name"], EMAIL).proof


def wait(monkeypatch: pytest.MonkeyPatch, minutes: int) -> None:
    later = clock.now() + timedelta(minutes=minutes)
    monkeypatch.setattr(clock, "now", lambda: later)


def test_proof_lasts_thirty_minutes(
    vault: Vault, proof: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    wait(monkeypatch, 29)
    assert is_valid_proof(vault, proof, EMAIL)
    wait(monkeypatch, 1)
    assert not is_valid_proof(vault, proof, EMAIL)


@pytest.mark.parametrize(
    "email", ["bo@example.se", "asa+1@example.se", "a\u017fa@example.se", None]
)
def test_proof_is_for_exactly_one_address(vault: Vault, proof: str, email: str | None) -> None:
    assert not is_valid_proof(vault, proof, email)


def test_changed_proof_is_invalid(vault: Vault, proof: str) -> None:
    expires, _, signature = proof.partition(".")
    for forged in (f"{int(expires) + 1}.{signature}", proof[:-1], expires, ".", "å.ä", "", None):
        assert not is_valid_proof(vault, forged, EMAIL)


def test_signing_code_yields_one_proof_for_the_mailed_spelling(
    session: Session, vault: Vault
) -> None:
    drive = PetitionDrive(session, vault)
    _, code = drive.submit(email="straße@example.se")
    token, _ = drive.submit(email="strasse@example.se")
    request = SignatureCodeRequest(token=token, code=code)
    first = try_signature_code(session, vault, request)
    assert first
    assert first.person
    assert is_valid_proof(vault, first.person.proof, "straße@example.se")
    assert not is_valid_proof(vault, first.person.proof, "strasse@example.se")
    confirm_form(session, drive.tree, vault, first.form_id, token)
    assert try_signature_code(session, vault, request) == (first.form_id, None)


def test_joining_code_yields_one_proof_for_the_mailed_spelling(
    session: Session, vault: Vault
) -> None:
    code = Form(session, vault, email="straße@example.se").code
    form = Form(session, vault, email="strasse@example.se")
    request = ConfirmationRequest(token=form.request.token, email=form.request.email, code=code)
    first = codes.try_joining_code(session, vault, request)
    assert first
    assert first.person
    assert first.person.email == "straße@example.se"
    assert form.confirm(code) == "joined"
    assert codes.try_joining_code(session, vault, request) == (form.row.id, None)


def test_proof_signs_at_once_and_mails_a_receipt(
    session: Session, vault: Vault, proof: str
) -> None:
    drive = PetitionDrive(session, vault)
    token = uuid4().hex
    assert [drive.send(token=token, proof=proof) for _ in range(2)] == [True, True]
    assert not drive.send(email="bo@example.se", proof=proof)
    assert drive.names() == [ASA["name"]]
    assert requested_mails(session, "signature_code") == 2
    [mail] = mails_to(session, vault, [drive.rows()[0].id])
    assert mail.code is None


def test_proof_is_ignored_when_no_mail_can_be_sent(
    session: Session, vault: Vault, proof: str
) -> None:
    drive = PetitionDrive(session, vault)
    signed = [drive.send(proof=proof) for _ in range(MAX_DAILY_MAILS_PER_CLIENT + 1)]
    assert signed == [True] * 4 + [False]
    assert drive.petition.online == 1
    assert requested_mails(session, "signature_code") == 4
    for _ in range(limits.MAX_DAILY_MAILS_PER_CLIENT):
        Form(session, vault)
    response = Form(session, vault, proof=proof).response
    assert requested_mails(session, "code_limit") == 2
    assert response.is_confirmed is False
    assert members(session) == []


@pytest.mark.parametrize("known_as", ["stranger", "member", "former_member"])
def test_only_the_mail_tells_the_result_of_joining_with_a_proof(
    session: Session, vault: Vault, proof: str, known_as: str
) -> None:
    if known_as != "stranger":
        member = register(session, vault, unit="1280")
    if known_as == "former_member":
        leave(session, member.id)
    form = Form(session, vault, proof=proof)
    again = admissions.apply_to_join(session, form.tree, vault, form.request, "")

    assert vars(form.response) == vars(again) == {"is_confirmed": True}
    assert form.confirm() is None
    with pytest.raises(Invalid):
        codes.redeem_sign_in_token(session, form.request.token)
    with pytest.raises(Conflict):
        admissions.apply_to_join(session, form.tree, vault, replace(form.request, city="Lund"), "")
    assert len(members(session)) == 1
    assert requested_mails(session, "joining") == 1
    mail = form.mail()
    assert mail.code is None
    assert mail.has_joined == (known_as == "stranger")
    assert mail.is_waiting == (known_as == "former_member")


def test_proof_for_another_address_joins_nobody(session: Session, vault: Vault, proof: str) -> None:
    form = Form(session, vault, email="bo@example.se", proof=proof)
    assert form.response.is_confirmed is False
    assert members(session) == []
    assert form.mail().code == form.code


def test_erasure_finds_the_form_that_was_kept_for_the_mail(
    session: Session, vault: Vault, proof: str
) -> None:
    form = Form(session, vault, proof=proof)
    [member] = members(session)
    update_member(session, member, MemberPatch(name="Siv Öberg"), vault)
    assert form.row.personal
    erasure.erase_applications(session, member)
    assert form.row.personal is None


def test_petition_link_signs_only_its_own_form_in_any_browser(
    session: Session, vault: Vault
) -> None:
    """Field case 119: the tab was closed while the signer read the mail."""
    drive = PetitionDrive(session, vault)
    (token, code) = drive.submit()
    (other_token, other_code) = drive.submit(name="Bo Öberg")
    form_id = drive.rows()[0].id
    preview = preview_form(session, vault, MailedLinkRequest(form_id=form_id, code=code))
    assert preview
    assert preview.name == ASA["name"]
    assert preview.email == EMAIL
    assert drive.names() == []
    assert not drive.confirm(uuid4().hex, other_code, form_id)
    assert not drive.confirm(other_token, code, form_id)

    assert drive.confirm(uuid4().hex, code, form_id)

    assert drive.names() == [ASA["name"]]
    assert not drive.confirm(uuid4().hex, code, form_id)
    assert not drive.confirm(token, code)


def test_joining_link_confirms_only_its_own_form(session: Session, vault: Vault) -> None:
    form = Form(session, vault)
    other = Form(session, vault, name="Bo Öberg")
    link = MailedLinkRequest(form_id=form.row.id, code=form.code)
    preview = codes.preview_form(session, form.tree, vault, link)
    assert preview
    assert preview.name == ASA["name"]
    assert preview.unit == "1280"
    assert members(session) == []
    assert form.confirm(other.code, uuid4().hex, form.row.id) is None
    assert other.confirm(form.code, form_id=form.row.id) is None

    assert form.confirm(token=uuid4().hex, form_id=form.row.id) == "joined"

    assert [member.id for member in members(session)] == [form.row.id]
    assert form.confirm() is None
    assert codes.preview_form(session, form.tree, vault, link) is None


@pytest.mark.parametrize("guesses", [4, 5])
def test_previews_share_the_five_attempts(session: Session, vault: Vault, guesses: int) -> None:
    form = Form(session, vault)
    wrong = MailedLinkRequest(form_id=form.row.id, code=code_other_than(form.code))
    for _ in range(guesses):
        assert codes.preview_form(session, form.tree, vault, wrong) is None
    status = form.confirm(token=uuid4().hex, form_id=form.row.id)
    assert status == ("joined" if guesses == 4 else None)


def test_proof_starts_mailings_without_a_link(session: Session, vault: Vault, proof: str) -> None:
    show_interest(session, vault, proof=proof, activity_id=uuid4())
    show_interest(session, vault, proof=proof, email="bo@example.se")
    assert listed(session) == []
    assert requested_mails(session, "subscription") == 1
    show_interest(session, vault, proof=proof)
    assert len(listed(session)) == 1
    assert requested_mails(session, "subscription") == 1


def correct(session: Session, vault: Vault, **changes: Any) -> None:
    change_prospect(
        session, vault, session.scalars(select(Prospect)).one(), ProspectPatch(**changes)
    )


def test_proof_does_not_subscribe_an_address_that_an_officer_entered(
    session: Session, vault: Vault, proof: str
) -> None:
    show_interest(session, vault)
    correct(session, vault, email="bo@example.se")
    show_interest(session, vault, proof=proof)
    assert listed(session) == []


def link_of(session: Session, vault: Vault) -> SubscriptionRequest:
    [recipient] = recipients(session, vault)
    return SubscriptionRequest(subscription_token=recipient.subscription_token or "")


@pytest.mark.parametrize("minutes", [29, 30])
def test_link_for_mailings_yields_a_proof_once_and_only_while_new(
    session: Session, vault: Vault, monkeypatch: pytest.MonkeyPatch, minutes: int
) -> None:
    show_interest(session, vault)
    link = link_of(session, vault)
    wait(monkeypatch, minutes)
    proofs: list[ConfirmedPerson | None] = []
    for _ in range(2):
        show_interest(session, vault)
        proofs.append(confirm_subscription(session, vault, link))
    assert [yielded_proof and yielded_proof.email for yielded_proof in proofs] == [
        EMAIL if minutes == 29 else None,
        None,
    ]


def test_link_for_mailings_proves_no_other_spelling(session: Session, vault: Vault) -> None:
    show_interest(session, vault, email="asa@straße.se")
    link = link_of(session, vault)
    correct(session, vault, email="asa@strasse.se")
    with pytest.raises(NotFound):
        confirm_subscription(session, vault, link)
