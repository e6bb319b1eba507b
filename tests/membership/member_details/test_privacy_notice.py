"""The privacy notice's versions, the consents that refer to them, and the minimum age."""

import tomllib
from dataclasses import replace
from datetime import date, timedelta
from typing import Any
from uuid import uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Invalid, NotFound
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.retention import RETENTION
from infra.validation.schema import load
from services.membership.joining.applications.models import Application
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details import privacy_notice
from services.membership.member_details.member import Member
from services.membership.member_details.privacy_notice import (
    NoticeRequest,
    publish_notice,
    read_notice,
    read_source,
)
from services.membership.member_details.schemas import MemberPatch, UnionRequest
from services.membership.member_details.vault import Vault
from services.membership.privacy.export import export_member, export_prospect
from services.membership.register.own_pages.details import MePatch, change_self
from services.membership.register.updates import update_member
from tests.access.client import ok, signed_in
from tests.conftest import System
from tests.membership.factories.petitions import PetitionDrive
from tests.membership.joining.applicants import Form, leave, register, show_interest
from tests.support.process import PROJECT
from tests.support.secret_mail import subscription_token_sent_to

OWN = dict.fromkeys(PROGRAMME.languages, "From {minimum_age}.\n{retention_periods}")


@pytest.fixture
def two_versions(session: Session) -> None:
    publish_notice(session)
    publish_notice(session, OWN)


def test_draft_is_published_with_every_period_filled_in(session: Session) -> None:
    publish_notice(session)
    publish_notice(session)
    notice = read_notice(session)
    assert notice.version == 1
    assert notice.is_reviewed is False
    assert "{" not in "".join(notice.texts.values())
    assert "for 2 years after it has ended" in notice.texts["en"]
    assert "An application that was declined: 7 days." in notice.texts["en"]


def test_every_language_has_a_sentence_for_every_period() -> None:
    for file in (PROJECT / "infra/localisation/texts").glob("*.toml"):
        sentences = tomllib.loads(file.read_text("utf-8"))["retention_periods"]
        assert sentences.keys() == vars(RETENTION).keys()
        assert all("{period}" in sentence for sentence in sentences.values())


def test_saving_the_unchanged_draft_counts_as_a_review(session: Session) -> None:
    publish_notice(session)
    for _ in range(2):
        publish_notice(session, read_source(session).texts)
    assert read_notice(session).version == 2
    assert read_notice(session).is_reviewed is True


@pytest.mark.usefixtures("two_versions")
def test_changed_period_gives_the_edited_text_a_new_version(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    shorter = replace(RETENTION, former_members=timedelta(days=100))
    monkeypatch.setattr(privacy_notice, "RETENTION", shorter)
    publish_notice(session)
    current = read_notice(session)
    earlier = read_notice(session, 2)
    assert current.version == 3
    assert current.is_reviewed is True
    assert earlier.current_version == 3
    assert current.texts["en"].startswith("From 13.")
    assert "for 100 days after" in current.texts["en"]
    assert "for 2 years after" in earlier.texts["en"]
    with pytest.raises(NotFound):
        read_notice(session, 4)


@pytest.mark.parametrize("text", ["Two years.", "{retention_periods} {minimum_ages}"])
def test_text_needs_the_periods_and_no_unknown_placeholder(text: str) -> None:
    with pytest.raises(Invalid) as error:
        load(NoticeRequest, {"texts": OWN | {"en": text}})
    assert list(error.value.errors) == ["texts.en"]


@pytest.mark.usefixtures("two_versions")
@pytest.mark.parametrize(("shown", "stored"), [(1, 1), (None, 2)])
def test_joining_stores_the_version_that_was_shown(
    session: Session, vault: Vault, shown: int | None, stored: int
) -> None:
    show_interest(session, vault, notice_version=shown)
    form = Form(session, vault, notice_version=shown, union="Kommunal", union_consent=True)
    assert form.confirm() == "joined"
    export: Any = export_member(session, vault, form.row.id)
    member = export["member"]
    consents = [member, member["personal"]["union"], *export["applications"], *export["prospects"]]
    assert [consent["notice_version"] for consent in consents] == [stored] * 4


@pytest.mark.usefixtures("two_versions")
def test_rejoining_stores_the_new_version(session: Session, vault: Vault) -> None:
    member = register(session, vault)
    assert member.notice_version is None
    leave(session, member.id)
    form = Form(session, vault)
    form.confirm()
    form.approve()
    assert member.notice_version == 2


@pytest.mark.usefixtures("two_versions")
def test_signature_and_its_prospect_store_the_version(session: Session, vault: Vault) -> None:
    drive = PetitionDrive(session, vault)
    drive.confirm(*drive.submit(may_contact=True, notice_version=1))
    export: Any = export_prospect(session, vault, session.scalars(select(Prospect)).one())
    assert [record["notice_version"] for record in (export["prospect"], *export["signatures"])] == [
        1,
        1,
    ]


@pytest.mark.usefixtures("two_versions")
def test_forms_refuse_an_unknown_version(session: Session, vault: Vault) -> None:
    drive = PetitionDrive(session, vault)
    for send in (
        lambda: Form(session, vault, notice_version=3),
        lambda: show_interest(session, vault, notice_version=3),
        lambda: drive.submit(notice_version=3),
    ):
        with pytest.raises(Invalid) as error:
            send()
        assert list(error.value.errors) == ["notice_version"]


@pytest.mark.usefixtures("two_versions")
def test_union_keeps_its_version_until_an_officer_replaces_it(
    session: Session, vault: Vault
) -> None:
    member = register(session, vault)
    union = UnionRequest(organisation="Kommunal", consent_at=clock.now())
    change_self(session, vault, member, MePatch(union=union))
    for sent, version in ((union, 2), (replace(union, organisation="Vision"), None)):
        update_member(session, member, MemberPatch(union=sent), vault)
        stored = vault.decrypt(member.personal)["union"]
        assert stored is not None
        assert stored.get("notice_version") == version


def test_own_choices_are_exported_with_the_current_version(embedded: System) -> None:
    version = ok(embedded.call("GET", "membership", "/privacy-notice", token="x"))["version"]
    token = signed_in(embedded, "member", "2481", None).session()["token"]
    union = {"organisation": "Kommunal", "official": False, "consent_at": "2020-01-01T00:00:00Z"}
    me = ok(embedded.call("PATCH", "membership", "/me", {"union": union}, token))
    assert me["union"].keys() == union.keys()
    ok(embedded.call("PATCH", "membership", "/me/willingness", {"tasks": True}, token))
    ok(embedded.call("PUT", "membership", "/me/union-contact", {"agreed": True}, token))
    ok(embedded.call("PATCH", "membership", "/me/visibility", {"shows_phone": True}, token))

    export = ok(embedded.call("GET", "membership", "/me/export", token=token))

    consents = [export[name][0] for name in ("willingness", "union_contact", "visibility")]
    consents.append(export["member"]["personal"]["union"])
    assert [consent["notice_version"] for consent in consents] == [version] * 4


def test_interest_form_mails_a_link_that_confirms_mailings(embedded: System) -> None:
    email = f"{uuid4().hex}@example.se"
    form = {"token": uuid4().hex, "unit": "2481", "wish": "know_more", "consent": True}
    ok(embedded.call("POST", "membership", "/interest", form | {"name": "Kim", "email": email}))
    link = {"subscription_token": subscription_token_sent_to(embedded, email)}
    response = ok(embedded.call("POST", "membership", "/interest/confirm", link, token="x"))
    assert response["confirmed"]["email"] == email


def birthday(age: int) -> date:
    """Return the latest date of birth of somebody who is `age` years old today."""
    today = clock.today()
    return date(
        today.year - age, today.month, 28 if (today.month, today.day) == (2, 29) else today.day
    )


def test_joining_is_possible_from_the_birthday_of_the_minimum_age(
    session: Session, vault: Vault
) -> None:
    with pytest.raises(Invalid) as error:
        Form(session, vault, birth_date=birthday(PROGRAMME.minimum_age) + timedelta(days=1))
    assert error.value.code == "too_young"
    assert list(error.value.errors) == ["birth_date"]
    assert session.scalars(select(Application)).all() == []
    assert Form(session, vault, birth_date=birthday(PROGRAMME.minimum_age)).confirm() == "joined"


def test_only_an_officer_can_record_that_a_member_is_a_child(
    session: Session, vault: Vault
) -> None:
    member: Member = register(session, vault, joined_on=clock.today())
    for born in (birthday(6), str(birthday(6).year)):
        with pytest.raises(Invalid) as error:
            change_self(session, vault, member, MePatch(birth_date=born))
        assert error.value.code == "too_young"
    update_member(session, member, MemberPatch(birth_date=birthday(6)), vault)
    change_self(session, vault, member, MePatch(birth_date=birthday(6), city="Lund"))
    assert vault.decrypt(member.personal)["city"] == "Lund"
