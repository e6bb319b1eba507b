"""Joining by the public form, with a plain session."""

from datetime import date, timedelta
from typing import Any
from uuid import uuid4

import pytest
from marshmallow import ValidationError
from prometheus_client import REGISTRY
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid, NotFound, TooManyRequests
from infra.localisation import clock
from infra.programme.retention import RETENTION
from infra.security import context
from infra.security.caller import Person
from infra.validation.query_strings import UnitPageQuery
from infra.validation.schema import schema_of
from services.membership.importing.register_row import RegisterRow
from services.membership.importing.rows.matching import match_members
from services.membership.importing.rows.working_row import Run, WorkingRow
from services.membership.joining.applications import codes, decisions, forms, limits
from services.membership.joining.applications.models import Application
from services.membership.joining.applications.queries import list_waiting
from services.membership.joining.applications.schemas import ConfirmationRequest
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details import attempts
from services.membership.member_details.bounces import BouncedAddress, is_flagged
from services.membership.member_details.confirmation import confirm_member
from services.membership.member_details.member import Member
from services.membership.member_details.schemas import MemberPatch
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.privacy.erasure import erase_member, erase_prospect
from services.membership.privacy.expiry import erase_expired_members
from services.membership.privacy.pseudonymise import pseudonymise
from services.membership.register.updates import update_member
from services.membership.roles.held_roles import start_role
from services.membership.roles.schemas import RoleRequest
from tests.membership.concurrency import locked
from tests.membership.joining.applicants import (
    ASA,
    BORN,
    Form,
    leave,
    members,
    published,
    register,
    requested_mails,
    require_approval,
    show_interest,
)
from tests.support.secret_mail import code_other_than

pytestmark = pytest.mark.slow

OTHER_TOKEN = "k" * 32


def test_code_makes_a_member_once(session: Session, vault: Vault) -> None:
    form = Form(session, vault, language="en")
    forms.submit_form(session, form.tree, vault, form.request, "")
    assert members(session) == []
    assert requested_mails(session, "joining") == 1
    mail = form.mail()
    assert mail.recipient.first_name is None
    assert mail.recipient.language == "en"
    assert form.confirm(mail.code) == "joined"
    assert form.confirm(mail.code) == "joined"
    (member,) = members(session)
    assert member.unit == "1280"
    assert member.joined_on == clock.today()
    assert form.row.personal is None
    assert published(session, "member_joined") == 1


def test_token_of_another_form_is_refused(session: Session, vault: Vault) -> None:
    with pytest.raises(Conflict):
        Form(session, vault, token=Form(session, vault).request.token, email="bo@example.se")


@pytest.mark.parametrize(
    ("guesses", "token", "status"),
    [(4, None, "joined"), (5, None, None), (3, OTHER_TOKEN, "joined"), (4, OTHER_TOKEN, None)],
)
def test_only_the_sender_has_a_fifth_attempt(
    session: Session, vault: Vault, guesses: int, token: str | None, status: str | None
) -> None:
    form = Form(session, vault)
    assert not any(form.confirm(code_other_than(form.code), token) for _ in range(guesses))
    assert form.confirm(token=token) == status


def test_wrong_guess_counts_once_for_each_open_code(session: Session, vault: Vault) -> None:
    first = Form(session, vault)
    second = Form(session, vault)
    before = REGISTRY.get_sample_value("samtal_wrong_codes_total") or 0
    assert second.confirm(code_other_than(second.code)) is None
    assert first.row.attempts == 1
    assert second.row.attempts == 1
    assert REGISTRY.get_sample_value("samtal_wrong_codes_total") == before + 2


def test_code_in_another_browser_confirms_its_own_form(session: Session, vault: Vault) -> None:
    form = Form(session, vault, city="Lund")
    strangers = Form(session, vault, city="Falsk")
    assert form.confirm(token=OTHER_TOKEN) == "joined"
    assert [vault.decrypt(member.personal)["city"] for member in members(session)] == ["Lund"]
    for sent_form in (form, strangers):
        with pytest.raises(Invalid):
            codes.redeem_sign_in_token(session, sent_form.request.token)
    assert codes.redeem_sign_in_token(session, OTHER_TOKEN) == form.row.id


def test_code_confirms_no_form_with_another_address(session: Session, vault: Vault) -> None:
    victims = Form(session, vault)
    own = Form(session, vault, email="spy@example.se")
    assert own.confirm(token=victims.request.token) is None


def test_confirmation_ends_own_codes_but_not_a_relatives(session: Session, vault: Vault) -> None:
    require_approval(session)
    first, second, relative = (Form(session, vault, name=n) for n in ("Åsa Ö", "Åsa Ö", "Bo Ö"))
    assert second.confirm(first.code) == "waiting"
    assert first.confirm() is None
    assert relative.confirm() == "waiting"


def test_form_cleans_a_pasted_address() -> None:
    body = {
        "token": OTHER_TOKEN,
        "email": " a\u2011b@example. se\ufeff",
        "code": "1234-5678\t9012\u200b",
    }
    request = schema_of(ConfirmationRequest).load(body)
    assert request.email == "a-b@example.se"
    assert request.code == "123456789012"


def test_unconfirmed_form_expires_and_is_deleted(
    session: Session, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    require_approval(session)
    form = Form(session, vault)
    waiting = Form(session, vault, email="bo@example.se")
    assert waiting.confirm() == "waiting"
    now = clock.now()
    monkeypatch.setattr(clock, "now", lambda: now + timedelta(minutes=31))
    assert form.confirm() is None
    with pytest.raises(NotFound):
        form.mail()
    monkeypatch.setattr(clock, "now", lambda: now + timedelta(days=1, minutes=1))
    forms.delete_expired(session)
    kept = session.execute(select(Application.id, Application.client_index))
    assert [tuple(row) for row in kept] == [(waiting.row.id, None)]


def test_mailbox_has_limits_however_it_is_spelled(session: Session, vault: Vault) -> None:
    names = ("asa", "ASA", "a.sa", "asa+1")
    sent = [Form(session, vault, one, email=f"{name}@gmail.com") for one in "abc" for name in names]
    assert [form.is_mailed for form in sent] == [True, True, True, False] * 2 + [False] * 4
    assert requested_mails(session, "joining") == 6
    assert sent[-1].confirm() is None


@pytest.mark.parametrize(
    ("limit", "other"),
    [
        ("MAX_UNCONFIRMED_PER_CLIENT", {"client": "b"}),
        ("MAX_UNCONFIRMED_PER_UNIT", {"unit": "1281"}),
        ("MAX_UNCONFIRMED_PER_UNIT", {"client": "b"}),
    ],
)
def test_only_unconfirmed_forms_fill_a_limit(
    session: Session,
    vault: Vault,
    monkeypatch: pytest.MonkeyPatch,
    limit: str,
    other: dict[str, Any],
) -> None:
    monkeypatch.setattr(limits, limit, 1)
    monkeypatch.setattr(limits, "MAX_PER_CLIENT_IN_FULL_UNIT", 1)
    Form(session, vault).confirm()
    Form(session, vault, email="bo@example.se")
    with pytest.raises(TooManyRequests):
        Form(session, vault, email="cia@example.se")
    Form(session, vault, email="cia@example.se", **other)


def test_many_new_memberships_from_one_client_wait_for_a_registrar(
    session: Session, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(limits, "MAX_DAILY_NEW_MEMBERSHIPS_PER_CLIENT", 1)
    sent = [Form(session, vault, client, email=f"{uuid4()}@example.se") for client in "aab"]
    assert [form.confirm() for form in sent] == ["joined", "waiting", "joined"]


def test_form_added_to_a_strangers_record_does_not_take_it(session: Session, vault: Vault) -> None:
    show_interest(session, vault)
    form = Form(
        session, vault, email="spy@example.se", interest_token=show_interest(session, vault)
    )
    assert form.confirm() == "joined"
    assert session.get_one(Member, form.row.id).prospect_id is None


def test_member_gets_a_mail_without_a_code(session: Session, vault: Vault) -> None:
    earlier = Form(session, vault)
    member = register(session, vault)
    assert Form(session, vault, name="åsa  öberg", email="ASA@example.se").mail().code is None
    assert earlier.confirm() == "joined"
    assert members(session) == [member]


def test_strangers_name_and_number_reveal_nothing(session: Session, vault: Vault) -> None:
    register(session, vault)
    show_interest(session, vault, email=None)
    form = Form(session, vault, email="spy@example.se")
    assert form.confirm(form.mail().code) == "joined"
    member = session.get_one(Member, form.row.id)
    assert member.prospect_id is None
    assert member.name_phone_index is None
    assert vault.decrypt(member.personal)["phone"] == ASA["phone"]
    own = Person(member_id=member.id, session_id=uuid4())
    with context.use_context(context.NOTHING.of("member", "1280", own)):
        update_member(session, locked(session, Member, member.id), MemberPatch(city="Malmö"), vault)
    assert member.name_phone_index is None


def test_token_gives_prospect_to_sender_and_not_to_relative(session: Session, vault: Vault) -> None:
    token = show_interest(session, vault, email=None)
    relative = Form(session, vault, name="Bo Öberg", interest_token=token)
    form = Form(session, vault, interest_token=token)
    assert relative.confirm() == "joined"
    assert form.confirm() == "waiting"
    form.approve()
    prospect = session.scalars(select(Prospect).execution_options(populate_existing=True)).one()
    assert prospect.status == "joined"
    assert prospect.member_id == form.row.id


@pytest.mark.parametrize("is_former", [False, True])
def test_own_prospects_follow_the_member_but_a_relatives_stays(
    session: Session, vault: Vault, is_former: bool
) -> None:
    if is_former:
        leave(session, register(session, vault).id)
    for changes in ({}, {"name": "Bo Öberg"}, {"unit": "0180"}, {"name": "Åsa", "unit": "1280"}):
        show_interest(session, vault, **changes)
    show_interest(session, vault, email="other@example.se")
    form = Form(session, vault)
    form.confirm()
    form.approve()
    (member,) = members(session)
    assert published(session, "prospect_linked") == (3 if is_former else 2)
    prospects = session.execute(select(Prospect.member_id, Prospect.personal.is_(None))).all()
    assert [*map(tuple, prospects)].count((member.id, True)) == len(prospects) - 2


def test_form_stores_birth_date_address_gender_and_union(session: Session, vault: Vault) -> None:
    details = {"street": "Storgatan 1", "postal_code": "211 20", "city": "Malmö", "gender": "woman"}
    form = Form(session, vault, "", union="Kommunal", union_consent=True, **details)
    form.confirm()
    personal = vault.decrypt(members(session)[0].personal)
    assert personal.items() >= {**details, "birth_date": str(BORN)}.items()
    consent_at = clock.rfc3339(form.row.sent_at)
    union = {"organisation": "Kommunal", "official": False, "consent_at": consent_at}
    assert personal["union"] == union


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"union": "Kommunal"}, "union_consent"),
        ({"birth_date": date(2999, 1, 1)}, "birth_date"),
        ({"birth_date": date(80, 5, 17)}, "birth_date"),
    ],
)
def test_form_is_refused_before_any_mail(
    session: Session, vault: Vault, changes: dict[str, Any], field: str
) -> None:
    with pytest.raises(ValidationError) as refusal:
        Form(session, vault, **changes)
    assert refusal.value.field_name == field


@pytest.mark.parametrize("index", [0, 2])
def test_every_mailed_code_confirms_the_latest_form(
    session: Session, vault: Vault, index: int
) -> None:
    sent = [Form(session, vault, city=city) for city in ("Ett", "Två", "Tre", "Fyra")]
    assert sent[-1].confirm(sent[index].code) == "joined"
    assert [vault.decrypt(member.personal)["city"] for member in members(session)] == ["Fyra"]


def test_old_code_or_another_spellings_code_confirms_nothing(
    session: Session, vault: Vault
) -> None:
    old = Form(session, vault)
    other = Form(session, vault, email="a.sa@example.se")
    old.row.sent_at -= timedelta(minutes=31)
    form = Form(session, vault)
    assert form.confirm(old.code) is None
    assert form.confirm(other.code) is None


def test_token_signs_in_once_after_the_code(session: Session, vault: Vault) -> None:
    form = Form(session, vault)
    with pytest.raises(Invalid):
        codes.redeem_sign_in_token(session, form.request.token)
    form.confirm()
    assert codes.redeem_sign_in_token(session, form.request.token) == form.row.id
    form.confirm()
    with pytest.raises(Invalid):
        codes.redeem_sign_in_token(session, form.request.token)


@pytest.mark.parametrize("case", ["member", "approved", "confirmed", "new_address", "late"])
def test_token_signs_in_only_the_new_unconfirmed_member(
    session: Session, vault: Vault, case: str
) -> None:
    require_approval(session, case == "approved")
    form = Form(session, vault)
    if case == "member":
        register(session, vault)
    form.confirm()
    form.approve()
    (member,) = members(session)
    if case == "confirmed":
        confirm_member(session, member)
    if case == "new_address":
        update_member(session, member, MemberPatch(email="ny@example.se"), vault)
    if case == "late":
        form.row.sent_at -= timedelta(minutes=36)
    with pytest.raises(Invalid):
        codes.redeem_sign_in_token(session, form.request.token)


def test_former_member_rejoins_with_old_record_after_approval(
    session: Session, vault: Vault
) -> None:
    member = register(session, vault)
    leave(session, member.id)
    form = Form(session, vault, phone="+46701740606")
    assert form.confirm() == "waiting"
    assert member.status == "left"
    form.approve()
    assert members(session) == [member]
    assert member.status == "member"
    assert member.unit == "1280"
    assert vault.decrypt(member.personal)["phone"] == "+46701740606"


@pytest.mark.parametrize(
    ("name", "is_confirmed", "status"),
    [("Åsa Öberg", True, "left"), ("Åsa Öberg", False, "erased"), ("Bo Öberg", True, "erased")],
)
def test_erasure_waits_only_for_the_persons_own_application_to_rejoin(
    session: Session, vault: Vault, name: str, is_confirmed: bool, status: str
) -> None:
    member = register(session, vault)
    leave(session, member.id)
    member.erasure_unit = "1280"
    member.departure_recorded_on = clock.today() - RETENTION.requested_erasures
    form = Form(session, vault, name=name)
    if is_confirmed:
        assert form.confirm() == "waiting"

    erase_expired_members(session, vault)

    assert member.status == status
    assert (form.row.status == "waiting") == is_confirmed


def test_joining_code_removes_the_flag(session: Session, vault: Vault) -> None:
    member = register(session, vault)
    session.add(BouncedAddress(person_id=member.id, email_index=member.email_index))
    leave(session, member.id)
    form = Form(session, vault)
    assert is_flagged(session, member)
    form.confirm()
    assert not is_flagged(session, member)


@pytest.mark.parametrize(("unit", "status"), [("1280", "waiting"), ("1281", "joined")])
def test_person_erased_on_their_first_day_waits_only_in_that_unit(
    session: Session, vault: Vault, unit: str, status: str
) -> None:
    member = register(session, vault, joined_on=clock.today())
    leave(session, member.id)
    erase_member(session, vault, locked(session, Member, member.id), lambda _: True)
    assert Form(session, vault, unit=unit).confirm() == status


@pytest.mark.parametrize("is_member", [True, False])
def test_erasure_empties_own_applications_within_reach(
    session: Session, vault: Vault, is_member: bool
) -> None:
    require_approval(session)
    erased = Form(session, vault, name="åsa Ek")
    assert erased.confirm() == "waiting"
    kept = {Form(session, vault, name="Bo Öberg").row.id, Form(session, vault, unit="0180").row.id}
    with context.use_context(context.NOTHING.of("registrar", "1280")):
        if is_member:
            member = register(session, vault)
            leave(session, member.id)
            erase_member(session, vault, member, lambda _: True)
        else:
            show_interest(session, vault, unit="1280")
            erase_prospect(session, session.scalars(select(Prospect)).one())
    assert {
        application.id
        for application in session.scalars(select(Application))
        if application.personal
    } == kept
    assert erased.confirm() is None
    # The erased form still counts towards the mailbox's limit.
    Form(session, vault)
    assert requested_mails(session, "joining") == 3


@pytest.mark.parametrize("needs_approval", [True, False])
def test_only_approval_confirms(session: Session, vault: Vault, needs_approval: bool) -> None:
    require_approval(session, needs_approval)
    form = Form(session, vault)
    form.confirm()
    form.approve()
    assert [bool(member.confirmed_at) for member in members(session)] == [needs_approval]


def test_appointment_confirms(session: Session, vault: Vault) -> None:
    form = Form(session, vault)
    form.confirm()
    request = RoleRequest(
        member_id=form.row.id, unit="1280", role="registrar", started_on=clock.today()
    )
    start_role(session, form.tree, request)
    assert published(session, "member_confirmed") == 1


def test_edited_stranger_matches_no_row_by_phone(session: Session, vault: Vault) -> None:
    form = Form(session, vault, email="stranger@example.se")
    form.confirm()
    update_member(session, locked(session, Member, form.row.id), MemberPatch(city="Lund"), vault)
    row = WorkingRow(2, RegisterRow(name=ASA["name"], phone=ASA["phone"], unit="1280"))
    match_members(Run(session, form.tree, vault, lambda _: True), [row])
    assert row.member_id is None
    assert row.problem is None


def test_declined_applicant_is_told_once_and_cannot_be_approved(
    session: Session, vault: Vault
) -> None:
    require_approval(session)
    form = Form(session, vault)
    form.confirm()
    for _ in range(2):
        decisions.decline(session, form.row)
    assert requested_mails(session, "joining_declined") == 1
    assert form.mail().code is None
    with pytest.raises(Conflict):
        form.approve()


def test_list_has_confirmed_forms_and_their_relations(session: Session, vault: Vault) -> None:
    require_approval(session)
    register(session, vault)
    Form(session, vault, email="bo@example.se").confirm()
    Form(session, vault, email="cia@example.se")
    relative = Form(session, vault, name="Bo Öberg")
    assert relative.mail().is_shared
    relative.confirm()
    with context.use_context(context.NOTHING.of("registrar", "1280")):
        waiting = list_waiting(session, relative.tree, vault, UnitPageQuery(unit="1280"))
    known = [application.applicant.known for application in waiting.items if application.applicant]
    assert [known_person.relation if known_person else None for known_person in known] == [
        None,
        "same_address",
    ]
    assert waiting.total == 2


def test_invented_namesake_elsewhere_stops_no_joining(session: Session, vault: Vault) -> None:
    with context.use_context(context.NOTHING.of("registrar", "1281")):
        register(session, vault, unit="1281")
    form = Form(session, vault)
    assert form.mail().code == form.code
    assert form.confirm() == "joined"
    form.approve()
    assert session.get_one(Member, form.row.id).unit == "1280"


@pytest.mark.parametrize(("unit", "is_kept"), [("1280", False), ("1281", True)])
def test_pseudonymising_an_invented_member_erases_no_prospect_elsewhere(
    session: Session, vault: Vault, unit: str, is_kept: bool
) -> None:
    show_interest(session, vault, unit=unit)
    with context.use_context(context.NOTHING.of("registrar", "1280")):
        pseudonymise(
            session, lock_tree(session), vault, register(session, vault, name="Åsa Bulvan")
        )
    assert bool(session.scalar(select(Prospect.personal))) == is_kept


def test_confirmed_forms_count_towards_the_daily_limit_of_a_client(
    session: Session, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(attempts, "MAX_DAILY_FORMS_PER_CLIENT", 1)
    Form(session, vault).confirm()

    with pytest.raises(TooManyRequests):
        Form(session, vault, email="bo@example.se", unit="1281")
    Form(session, vault, email="bo@example.se", client="b")
