"""Whom a member can reach, and what those people show."""

from datetime import date
from typing import Any
from uuid import UUID

import pytest

from infra.database import Database
from infra.domain.organisation.units import load_tree
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.correspondence.audience import list_senders
from services.membership.register.own_pages.tasks import list_tasks, take_task
from services.membership.roles.tasks import TaskRequest, add_task
from services.membership.welcome.contacts import (
    Visibility,
    list_contacts,
    set_visibility,
)
from tests.membership.factories.changes import Changes
from tests.membership.factories.held_roles import (
    create_mentorship,
    create_role,
    mentorship_request,
    role_request,
)
from tests.membership.factories.members import leave, seed_member

pytestmark = pytest.mark.slow

PHONE = "+46701740605"
OTHER_PHONE = "+46701740606"


def appoint(database: Database, vault: Vault, role: str, unit: str, **details: Any) -> UUID:
    member_id = seed_member(database, vault, **details)
    create_role(database, role_request(member_id, role=role, unit=unit))
    return member_id


def show(database: Database, member_id: UUID, *details: str) -> None:
    choices = {f"shows_{detail}": detail in details for detail in ("name", "phone", "email")}
    with database.transaction() as session:
        set_visibility(session, session.get_one(Member, member_id), Visibility(**choices))


def contacts_of(database: Database, vault: Vault, member_id: UUID) -> list[tuple[str | None, ...]]:
    with database.read_only() as session:
        member = session.get_one(Member, member_id)
        contacts = list_contacts(session, vault, load_tree(session), member)
    return [
        (contact.role or contact.relation, contact.name, contact.phone, contact.email)
        for contact in contacts
    ]


def test_officer_shows_only_the_chosen_details(database: Database, vault: Vault) -> None:
    member = seed_member(database, vault)
    chair = appoint(database, vault, "chair", "1280", name="Sara Berg", phone=PHONE)
    assert contacts_of(database, vault, member) == [("chair", "Sara Berg", None, None)]
    show(database, chair, "name", "phone")
    assert contacts_of(database, vault, member) == [("chair", "Sara Berg", PHONE, None)]
    show(database, chair)
    assert contacts_of(database, vault, member) == []


def test_hidden_name_stays_hidden_after_a_merge(database: Database, vault: Vault) -> None:
    do = Changes(database, vault)
    member = seed_member(database, vault)
    kept = appoint(database, vault, "chair", "1280", name="Sara Berg", phone=PHONE)
    duplicate = seed_member(database, vault, name="Sara Berg")
    show(database, duplicate, "phone")

    do.merge(duplicate, kept)
    assert contacts_of(database, vault, member) == []

    do.void_merge(duplicate)
    assert contacts_of(database, vault, member) == [("chair", "Sara Berg", None, None)]


def test_contacts_are_current_local_welcome_officers_and_chairs(
    database: Database, vault: Vault
) -> None:
    member = seed_member(database, vault)
    appoint(database, vault, "chair", "skane")
    appoint(database, vault, "treasurer", "1280")
    officer = appoint(database, vault, "welcome_officer", "1280", name="Åsa Lind")
    assert contacts_of(database, vault, member) == [("welcome_officer", "Åsa Lind", None, None)]
    leave(database, officer, date(2025, 6, 1))
    assert contacts_of(database, vault, member) == []


def test_mentor_and_mentee_must_both_show_a_way(database: Database, vault: Vault) -> None:
    mentor = appoint(database, vault, "mentor", "1280", name="Mona Van", phone=PHONE)
    mentee = seed_member(database, vault, name="Nils Ny", phone=OTHER_PHONE)
    create_mentorship(database, mentorship_request(mentor, mentee))
    show(database, mentor, "name", "phone")
    assert contacts_of(database, vault, mentee) == [("mentor", "Mona Van", None, None)]
    assert contacts_of(database, vault, mentor) == [("mentee", "Nils Ny", None, None)]
    show(database, mentee, "phone")
    assert contacts_of(database, vault, mentee) == [("mentor", "Mona Van", PHONE, None)]
    assert contacts_of(database, vault, mentor) == [("mentee", None, OTHER_PHONE, None)]


def test_task_keeps_its_description_and_officer_when_held(database: Database, vault: Vault) -> None:
    member_id = seed_member(database, vault)
    appoint(database, vault, "chair", "skane", name="Dan Ek")
    with database.transaction() as session:
        tree = load_tree(session)
        member = session.get_one(Member, member_id)
        request = TaskRequest(unit="skane", title="Fika", description="Tisdagar 18.30.")
        add_task(session, tree, request)
        before = list_tasks(session, vault, tree, member)
        take_task(session, tree, member, request.id)
        after = list_tasks(session, vault, tree, member)

    assert before.open[0].description == after.held[0].description == "Tisdagar 18.30."
    assert [contact.name for contact in after.officers["skane"]] == ["Dan Ek"]


def test_former_member_has_no_senders_of_mailings(database: Database, vault: Vault) -> None:
    member = seed_member(database, vault)
    leaver = seed_member(database, vault)
    leave(database, leaver, date(2025, 6, 1))
    with database.read_only() as session:
        units = [
            list_senders(session, load_tree(session), member_id).units
            for member_id in (member, leaver)
        ]
    assert units == [["1280", "skane", "SE"], []]
