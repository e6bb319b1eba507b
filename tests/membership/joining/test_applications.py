"""Joining by the public form, with a plain session."""

from datetime import timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock, context
from infra.correspondence.recipients import ApplicantLetter
from infra.errors import Conflict, NotFound, TooManyRequests
from infra.events.outbox import OutboxRow
from infra.security.caller import Person
from infra.validation.query_strings import UnitPageQuery
from services.membership.importing.rows.matching import find_members
from services.membership.importing.rows.schemas import RegisterRow
from services.membership.joining import applications
from services.membership.joining.applications import (
    Application,
    ConfirmationRequest,
    JoiningRequest,
    code_of,
    letter_to,
    list_waiting,
)
from services.membership.joining.interest_form import InterestRequest, register_interest
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.member import Member, MemberPatch
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.posts.assignments import AssignmentRequest, start_assignment
from services.membership.privacy.erasure import erase_member, erase_prospect
from services.membership.privacy.take_out import take_out
from services.membership.register import admissions
from services.membership.register.joins import join
from services.membership.register.memberships import LeaveRequest, end_membership
from services.membership.register.updates import update_member
from tests.membership.concurrency import locked
from tests.membership.factories.members import join_request
from tests.support.secret_mail import other_than

ASA: dict[str, Any] = {"name": "Åsa Öberg", "email": "asa@example.se", "phone": "+46701740605"}


class Form:
    """A form that has been sent."""

    def __init__(self, session: Session, vault: Vault, client: str = "", **changes: Any) -> None:
        self.session, self.vault, self.tree = session, vault, lock_tree(session)
        values = {"key": uuid4().hex, "unit": "1280", "consent": True, **ASA, **changes}
        self.request = JoiningRequest(**values)
        applications.submit_form(session, self.tree, vault, self.request, client)
        self.row = session.scalars(select(Application).order_by(Application.id.desc())).all()[0]
        self.code = code_of(vault, self.row.id)

    def confirm(self, code: str | None = None) -> str | int:
        """Return the status, or the attempts that are left."""
        request = ConfirmationRequest(key=self.request.key, code=code or self.code)
        row, attempts_left = admissions.confirm_form(self.session, self.tree, self.vault, request)
        return row.status if row else attempts_left

    def letter(self) -> ApplicantLetter:
        return letter_to(self.session, self.tree, self.vault, self.row.id)

    def approve(self) -> None:
        admissions.approve(self.session, self.tree, self.vault, self.row)


def members(session: Session) -> list[Member]:
    return list(session.scalars(select(Member)))


def published(session: Session, name: str) -> int:
    session.flush()
    return len(session.scalars(select(OutboxRow.id).where(OutboxRow.name.contains(name))).all())


def register(session: Session, vault: Vault, **changes: Any) -> Member:
    member, _ = join(session, lock_tree(session), join_request(**ASA | changes), vault)
    return session.get_one(Member, member.id)


def leave(session: Session, member_id: UUID) -> None:
    end_membership(
        session,
        locked(session, Member, member_id),
        LeaveRequest(left_on=clock.today(), reason="own_request"),
    )


def show_interest(session: Session, vault: Vault, **changes: Any) -> str:
    values = {"key": uuid4().hex, "unit": "1281", "wish": "come", "consent": True, **ASA, **changes}
    register_interest(session, lock_tree(session), InterestRequest(**values), vault)
    return str(values["key"])


def test_code_makes_a_member_once(session: Session, vault: Vault) -> None:
    form = Form(session, vault, language="en")
    applications.submit_form(session, form.tree, vault, form.request, "")
    assert (members(session), published(session, "application_submitted")) == ([], 1)
    letter = form.letter()
    assert (letter.recipient.first_name, letter.recipient.language) == (None, "en")
    assert [form.confirm(letter.code), form.confirm(letter.code)] == ["joined", "joined"]
    (member,) = members(session)
    assert (member.unit, member.joined_on) == ("1280", clock.today())
    assert (form.row.personal, published(session, "member_joined")) == (None, 1)


def test_key_of_another_form_is_refused(session: Session, vault: Vault) -> None:
    with pytest.raises(Conflict):
        Form(session, vault, key=Form(session, vault).request.key, email="bo@example.se")


def test_five_wrong_codes_end_the_form(session: Session, vault: Vault) -> None:
    form = Form(session, vault)
    wrong = other_than(form.code)
    assert [form.confirm(wrong) for _ in range(5)] == [4, 3, 2, 1, 0]
    assert (form.confirm(), members(session)) == (0, [])


def test_unconfirmed_form_expires_and_is_deleted(
    session: Session, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    applications.set_approval(session, True)
    form, waiting = Form(session, vault), Form(session, vault, email="bo@example.se")
    assert waiting.confirm() == "waiting"
    now = clock.now()
    monkeypatch.setattr(clock, "now", lambda: now + timedelta(minutes=31))
    assert form.confirm() == 0
    with pytest.raises(NotFound):
        form.letter()
    monkeypatch.setattr(clock, "now", lambda: now + timedelta(days=1, minutes=1))
    applications.delete_expired(session)
    kept = session.execute(select(Application.id, Application.client_mark))
    assert [tuple(each) for each in kept] == [(waiting.row.id, None)]


def test_mailbox_gets_three_mails_however_it_is_spelled(session: Session, vault: Vault) -> None:
    names = ("asa", "ASA", "a.sa", "asa+1", "asa+2")
    forms = [Form(session, vault, client=name, email=f"{name}@example.se") for name in names]
    assert published(session, "application_submitted") == 3
    assert forms[-1].confirm() == 4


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
    monkeypatch.setattr(applications, limit, 1)
    monkeypatch.setattr(applications, "MAX_PER_CLIENT_IN_FULL_UNIT", 1)
    Form(session, vault).confirm()
    Form(session, vault, email="bo@example.se")
    with pytest.raises(TooManyRequests):
        Form(session, vault, email="cia@example.se")
    Form(session, vault, email="cia@example.se", **other)


def test_many_joins_from_one_client_wait_for_a_registrar(
    session: Session, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(applications, "MAX_DAILY_JOINS_PER_CLIENT", 1)
    forms = [Form(session, vault, client, email=f"{uuid4()}@example.se") for client in "aab"]
    assert [form.confirm() for form in forms] == ["joined", "waiting", "joined"]


def test_form_added_to_a_strangers_record_does_not_take_it(session: Session, vault: Vault) -> None:
    show_interest(session, vault)
    form = Form(session, vault, email="spy@example.se", interest_key=show_interest(session, vault))
    assert form.confirm() == "joined"
    assert session.get_one(Member, form.row.id).prospect_id is None


def test_member_gets_a_mail_without_a_code(session: Session, vault: Vault) -> None:
    earlier = Form(session, vault)
    member = register(session, vault)
    assert Form(session, vault, name="åsa  öberg", email="ASA@example.se").letter().code is None
    assert (earlier.confirm(), members(session)) == ("joined", [member])


def test_strangers_name_and_number_reveal_nothing(session: Session, vault: Vault) -> None:
    register(session, vault)
    show_interest(session, vault, email=None)
    form = Form(session, vault, email="spy@example.se")
    assert form.confirm(form.letter().code) == "joined"
    member = session.get_one(Member, form.row.id)
    assert (member.prospect_id, member.name_phone_mark) == (None, None)
    assert vault.decrypt(member.personal)["phone"] == ASA["phone"]
    own = Person(member_id=member.id, session_id=uuid4())
    with context.working_on(context.NOTHING.of("member", "1280", own)):
        update_member(session, locked(session, Member, member.id), MemberPatch(city="Malmö"), vault)
    assert member.name_phone_mark is None


@pytest.mark.parametrize("proof", ["address", "key"])
def test_prospect_keeps_history_and_relative_does_not(
    session: Session, vault: Vault, proof: str
) -> None:
    key = show_interest(session, vault, email=ASA["email"] if proof == "address" else None)
    sent: dict[str, Any] = {"interest_key": key if proof == "key" else None}
    relative, form = Form(session, vault, name="Bo Öberg", **sent), Form(session, vault, **sent)
    assert [relative.confirm(), form.confirm()] == ["joined", "waiting"]
    form.approve()
    prospect = session.scalars(select(Prospect).execution_options(populate_existing=True)).one()
    assert (prospect.status, prospect.member_id) == ("joined", form.row.id)


def test_former_member_rejoins_with_old_record_after_approval(
    session: Session, vault: Vault
) -> None:
    member = register(session, vault)
    leave(session, member.id)
    form = Form(session, vault, unit="1281", phone="+46701740606")
    assert (form.confirm(), member.status) == ("waiting", "left")
    form.approve()
    assert (members(session), member.status, member.unit) == ([member], "member", "1281")
    assert vault.decrypt(member.personal)["phone"] == "+46701740606"


def test_person_erased_on_their_first_day_waits(session: Session, vault: Vault) -> None:
    member = register(session, vault, joined_on=clock.today())
    leave(session, member.id)
    erase_member(session, locked(session, Member, member.id), lambda _: True)
    assert Form(session, vault).confirm() == "waiting"


@pytest.mark.parametrize("is_member", [True, False])
def test_erasure_empties_own_applications_within_reach(
    session: Session, vault: Vault, is_member: bool
) -> None:
    applications.set_approval(session, True)
    erased = Form(session, vault, name="åsa Ek")
    assert erased.confirm() == "waiting"
    kept = {Form(session, vault, name="Bo Öberg").row.id, Form(session, vault, unit="0180").row.id}
    with context.working_on(context.NOTHING.of("registrar", "1280")):
        if is_member:
            member = register(session, vault)
            leave(session, member.id)
            erase_member(session, member, lambda _: True)
        else:
            show_interest(session, vault, unit="1280")
            erase_prospect(session, session.scalars(select(Prospect)).one())
    assert {each.id for each in session.scalars(select(Application)) if each.personal} == kept
    assert erased.confirm() == 0
    # The erased form still counts towards the mailbox's limit.
    Form(session, vault)
    assert published(session, "application_submitted") == 3


@pytest.mark.parametrize("needs_approval", [True, False])
def test_only_approval_confirms(session: Session, vault: Vault, needs_approval: bool) -> None:
    applications.set_approval(session, needs_approval)
    form = Form(session, vault)
    form.confirm()
    form.approve()
    assert [bool(each.confirmed_at) for each in members(session)] == [needs_approval]


def test_appointment_confirms(session: Session, vault: Vault) -> None:
    form = Form(session, vault)
    form.confirm()
    request = AssignmentRequest(
        member_id=form.row.id, unit="1280", role="registrar", started_on=clock.today()
    )
    start_assignment(session, form.tree, request)
    assert published(session, "member_confirmed") == 1


def test_edited_stranger_matches_no_row_by_phone(session: Session, vault: Vault) -> None:
    form = Form(session, vault, email="stranger@example.se")
    form.confirm()
    update_member(session, locked(session, Member, form.row.id), MemberPatch(city="Lund"), vault)
    row = RegisterRow(name=ASA["name"], phone=ASA["phone"], unit="1280")
    assert find_members(session, form.tree, vault, lambda _: True, [row]) == [None]


def test_declined_applicant_is_told_once_and_cannot_be_approved(
    session: Session, vault: Vault
) -> None:
    applications.set_approval(session, True)
    form = Form(session, vault)
    form.confirm()
    for _ in range(2):
        applications.decline(session, form.row)
    assert (published(session, "application_declined"), form.letter().code) == (1, None)
    with pytest.raises(Conflict):
        form.approve()


def test_list_has_confirmed_forms_and_their_relations(session: Session, vault: Vault) -> None:
    applications.set_approval(session, True)
    register(session, vault)
    Form(session, vault, email="bo@example.se").confirm()
    Form(session, vault, email="cia@example.se")
    relative = Form(session, vault, name="Bo Öberg")
    assert relative.letter().is_shared
    relative.confirm()
    with context.working_on(context.NOTHING.of("registrar", "1280")):
        waiting = list_waiting(session, relative.tree, vault, UnitPageQuery(unit="1280"))
    known = [each.applicant.known for each in waiting.items if each.applicant]
    assert [each.relation if each else None for each in known] == [None, "same_address"]
    assert waiting.total == 2


def test_invented_namesake_elsewhere_stops_no_joining(session: Session, vault: Vault) -> None:
    with context.working_on(context.NOTHING.of("registrar", "1281")):
        register(session, vault, unit="1281")
    form = Form(session, vault)
    assert (form.letter().code, form.confirm()) == (form.code, "waiting")
    form.approve()
    assert session.get_one(Member, form.row.id).unit == "1280"


@pytest.mark.parametrize(("unit", "is_kept"), [("1280", False), ("1281", True)])
def test_taking_out_an_invented_member_erases_no_prospect_elsewhere(
    session: Session, vault: Vault, unit: str, is_kept: bool
) -> None:
    show_interest(session, vault, unit=unit)
    with context.working_on(context.NOTHING.of("registrar", "1280")):
        take_out(session, lock_tree(session), vault, register(session, vault, name="Bo Bulvan"))
    assert bool(session.scalar(select(Prospect.personal))) == is_kept
