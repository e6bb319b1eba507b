"""Applications that the party's own website passes on, with only the scope `membership:join`."""

from datetime import date
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy.orm import Session
from stdnum import luhn
from structlog.testing import capture_logs

from infra.core.errors import Conflict
from infra.localisation import clock
from infra.security.context import Context, use_context
from infra.validation.query_strings import UnitPageQuery
from services.membership.joining.applications import limits
from services.membership.joining.applications.queries import list_waiting
from services.membership.joining.applications.schemas import Applicant
from services.membership.member_details import attempts
from services.membership.member_details.matches import Duplicate
from services.membership.member_details.schemas import MemberPatch
from services.membership.member_details.vault import Vault
from services.membership.register.updates import update_member
from tests.membership.client import Client
from tests.membership.joining.applicants import (
    ASA,
    BORN,
    Form,
    WebsiteForm,
    leave,
    members,
    register,
    requested_mails,
)


def number_for(born: date) -> str:
    digits = f"{born:%Y%m%d}238"
    return digits + luhn.calc_check_digit(digits[2:])


NUMBER = number_for(BORN)
BODY = ASA | {"unit": "1280", "consent": True, "birth_date": str(BORN)}


def waiting_applicant(form: WebsiteForm) -> Applicant:
    waiting = list_waiting(form.session, form.tree, form.vault, UnitPageQuery(unit="1280"))
    [application] = waiting.items
    return application.applicant


def test_newcomer_joins_with_interests_after_following_link(session: Session, vault: Vault) -> None:
    form = WebsiteForm(session, vault, interests=["skola"])
    assert members(session) == []
    assert form.mail().code is not None

    assert form.follow_link() == "joined"

    [member] = members(session)
    assert member.interests == ["skola"]
    assert member.confirmed_at is None


def test_present_member_is_mailed_no_code(session: Session, vault: Vault) -> None:
    register(session, vault)
    assert WebsiteForm(session, vault).mail().code is None


def test_former_member_waits_and_rejoins_with_old_record(session: Session, vault: Vault) -> None:
    former = register(session, vault, birth_date=BORN, interests=["klimat"])
    leave(session, former.id)
    assert WebsiteForm(session, vault).follow_link() == "waiting"
    form = WebsiteForm(session, vault, personal_number=NUMBER, interests=["skola"])
    form.follow_link()

    form.approve()

    assert members(session) == [former]
    assert former.status == "member"
    assert former.interests == ["klimat", "skola"]
    assert vault.decrypt(former.personal)["personal_number"] == NUMBER


@pytest.mark.parametrize("is_in_use", [False, True])
def test_applicant_cannot_tell_whether_number_is_in_use(
    session: Session, vault: Vault, is_in_use: bool
) -> None:
    if is_in_use:
        register(session, vault, email="other@example.se", personal_number=NUMBER)
    form = WebsiteForm(session, vault, personal_number=NUMBER)

    mail = form.mail()
    assert mail.code is not None
    assert not mail.is_shared
    assert form.follow_link() == "waiting"


def test_confirmation_and_approval_are_logged_with_the_forms_request(
    session: Session, vault: Vault
) -> None:
    with use_context(Context("website")):
        form = WebsiteForm(session, vault, personal_number=NUMBER)
    with capture_logs() as lines:
        form.follow_link()
        form.approve()
        assert lines == [], "nothing is logged before the commit"
        session.commit()

    links = [line for line in lines if line["event"] == "application_processed"]
    logged = [(line["status"], line["form_request_id"]) for line in links]
    assert logged == [("waiting", "website"), ("joined", "website")]


def test_approval_stores_number_and_its_birth_date(session: Session, vault: Vault) -> None:
    form = WebsiteForm(session, vault, personal_number=NUMBER, birth_date=None)
    form.follow_link()
    assert waiting_applicant(form).known is None

    form.approve()

    [member] = members(session)
    personal = vault.decrypt(member.personal)
    assert personal["personal_number"] == NUMBER
    assert personal["birth_date"] == str(BORN)


def test_number_in_use_is_approved_only_after_record_is_corrected(
    session: Session, vault: Vault
) -> None:
    former = register(session, vault, email="old@example.se", personal_number=NUMBER)
    leave(session, former.id)
    form = WebsiteForm(session, vault, personal_number=NUMBER)
    form.follow_link()
    known = waiting_applicant(form).known
    assert known.relation == "same_number"
    assert known.member_id == former.id
    with pytest.raises(Duplicate):
        form.approve()

    update_member(session, former, MemberPatch(email=ASA["email"]), vault)
    assert waiting_applicant(form).known.relation == "former_member"
    form.approve()

    assert members(session) == [former]
    assert former.status == "member"


def test_repeat_sends_no_second_mail_even_after_joining(session: Session, vault: Vault) -> None:
    form_id = uuid4()
    form = WebsiteForm(session, vault, retry_id=form_id)
    WebsiteForm(session, vault, retry_id=form_id)
    form.follow_link()
    WebsiteForm(session, vault, retry_id=form_id)

    assert requested_mails(session, "joining") == 1
    # With the member's id, the website could learn from `POST /members` whether they were new.
    assert members(session)[0].id != form_id
    with pytest.raises(Conflict, match="id is taken"):
        WebsiteForm(session, vault, retry_id=form_id, city="Lund")


def test_limits_by_ip_address_do_not_refuse_website(
    session: Session, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(attempts, "MAX_DAILY_FORMS_PER_CLIENT", 1)
    monkeypatch.setattr(limits, "MAX_UNCONFIRMED_PER_CLIENT", 1)
    for number in range(3):
        assert WebsiteForm(session, vault, email=f"visitor{number}@example.se").is_mailed


def test_website_cannot_flood_mailbox_or_use_up_its_limit(session: Session, vault: Vault) -> None:
    for _ in range(limits.MAX_DAILY_MAILS):
        WebsiteForm(session, vault)
    assert requested_mails(session, "joining") == limits.MAX_DAILY_MAILS_PER_CLIENT
    assert Form(session, vault).is_mailed


def test_response_is_same_for_everybody(membership: Client) -> None:
    joined = {"unit": "1280", "joined_on": "2020-01-01", "source": "digital"}
    present = {"name": "Per Ek", "email": "per@example.se"}
    former = {"name": "Fia Ek", "email": "fia@example.se"}
    departure = {"left_on": "2021-01-01", "reason": "own_request"}
    assert membership.post("/members", joined | present | {"personal_number": NUMBER})[0] == 201
    assert membership.post("/members", joined | former | departure)[0] == 201
    token = membership.token("membership:join")

    for person in ({}, present, former, {"personal_number": NUMBER}):
        response = membership.send("POST", "/applications", BODY | person, token)
        assert response.status_code == 200
        assert response.json() == {}


@pytest.mark.parametrize(
    ("path", "status"),
    [
        ("/units?kind=branch", 200),
        ("/vocabulary", 200),
        ("/members", 403),
        ("/applications", 403),
        ("/prospects", 403),
        ("/roles", 403),
    ],
)
def test_scope_reads_choices_but_no_people(membership: Client, path: str, status: int) -> None:
    token = membership.token("membership:join")
    assert membership.send("GET", path, None, token).status_code == status


def test_scope_registers_nobody_and_refusal_names_the_step(membership: Client) -> None:
    person = {"unit": "1280", "joined_on": str(clock.today()), "source": "digital", "name": "Bo Al"}
    website = membership.token("membership:join connection")
    status, problem = membership.post("/members", person, token=website)
    assert status == 403
    assert "membership:register" in problem["detail"]
    assert "add it to the connection" in problem["detail"]
    office = membership.token("membership:register connection")
    assert membership.post("/members", person, token=office)[0] == 201


@pytest.mark.parametrize("field", ["birth_date", "personal_number"])
def test_child_is_refused(membership: Client, field: str) -> None:
    born = date(clock.today().year - 5, 1, 1)
    value = str(born) if field == "birth_date" else number_for(born)
    status, problem = membership.post("/applications", BODY | {"birth_date": None, field: value})
    assert status == 422
    assert problem["type"] == "too_young"


@pytest.mark.parametrize(
    ("changes", "field"),
    [
        ({"birth_date": None}, "birth_date"),
        ({"birth_date": "1970-01-01", "personal_number": NUMBER}, "birth_date"),
        ({"interests": ["no-such-word"]}, "interests"),
        ({"consent": False}, "consent"),
        ({"unit": "skane"}, "unit"),
    ],
)
def test_wrong_field_is_named(membership: Client, changes: dict[str, Any], field: str) -> None:
    status, problem = membership.post("/applications", BODY | changes)
    assert status == 422
    assert list(problem["errors"]) == [field]


def test_connection_applies_only_to_its_own_units(membership: Client) -> None:
    token = membership.token("membership:join", "1281")
    assert membership.send("POST", "/applications", BODY, token).status_code == 403
