"""Tests what the audit records, and whose names a chair sees in it."""

from datetime import date
from uuid import UUID, uuid4

import pytest
from sqlalchemy import text
from sqlalchemy.exc import DBAPIError

from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.events.event import Event
from infra.localisation import clock
from services.membership.member_details.actor_names import OfficerResponse
from services.membership.member_details.audit_log import (
    InvitationData,
    PasskeyData,
    record,
    record_invitation,
    record_passkey,
)
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.privacy.erasure import erase_member
from services.membership.privacy.export import export_member
from services.membership.register.merging.merge_undo import void_merge
from services.membership.register.merging.merges import merge_members
from services.membership.roles.corrections import void_role
from services.membership.roles.endings import end_role
from services.membership.roles.member_changes import resume_roles
from services.membership.roles.models import HeldRole
from tests.membership.concurrency import locked
from tests.membership.factories.held_roles import create_role, role_request
from tests.membership.factories.members import create_member, leave, transfer
from tests.membership.factories.officers import acting_as, officer
from tests.membership.privacy.audit_reading import audit

pytestmark = pytest.mark.slow

LATER = date(2025, 1, 1)


def test_branch_chair_sees_who_above_appointed_in_the_branch(
    database: Database, vault: Vault
) -> None:
    chair = officer(database, vault, "chair", "skane", home="1281", name="Dora Distrikt")
    with acting_as(chair, "skane", "chair"):
        member_id = officer(database, vault, "registrar", "1280", name="Rut Register")
        officer(database, vault, "registrar", "1281", home="1281")
        create_role(database, role_request(member_id, role="mentor"))

    (entry,) = audit(database, vault)

    assert entry.kind == "role_started"
    assert entry.role == "registrar"
    assert entry.unit == "1280"
    assert entry.member_id == member_id
    assert entry.member_name == "Rut Register"
    assert entry.actor is not None
    assert entry.actor == OfficerResponse(
        name="Dora Distrikt", roles=["chair"], unit="skane", unit_name=entry.actor.unit_name
    )
    assert "Skåne" in str(entry.actor.unit_name)
    assert len(audit(database, vault, "skane")) == 3
    (bare,) = audit(database, vault, scope="membership:appoint")
    assert bare.member_name is None
    assert (bare.actor and bare.actor.name) is None


def test_every_way_to_end_a_role_is_recorded_once(database: Database, vault: Vault) -> None:
    ids = [create_member(database, vault).id for _ in range(4)]
    requests = [role_request(member_id, role="registrar") for member_id in ids]
    for request in requests * 2:
        create_role(database, request)
    for _ in range(2):
        with database.transaction() as session:
            end_role(session, locked(session, HeldRole, requests[0].id), LATER)
            void_role(session, locked(session, HeldRole, requests[1].id))
    transfer(database, ids[2], "0180", LATER)
    leave(database, ids[3], LATER)
    with database.transaction() as session:
        resume_roles(session, load_tree(session), ids[3], "1280", LATER)

    entries = audit(database, vault)

    assert [(entry.kind, entry.member_id) for entry in entries] == [
        *(("role_started", member_id) for member_id in ids),
        ("role_ended", ids[0]),
        ("role_voided", ids[1]),
        ("role_ended", ids[2]),
        ("role_ended", ids[3]),
        ("role_resumed", ids[3]),
    ]
    assert all(entry.member_name for entry in entries)


@pytest.mark.parametrize("kind", ["member_exported", "member_confirmed"])
def test_member_who_moved_away_is_not_named(database: Database, vault: Vault, kind: str) -> None:
    member_id = create_member(database, vault, name="Eva Export").id
    with database.transaction() as session:
        record(session, kind, "1280", [member_id])
    transfer(database, member_id, "0180", LATER)

    assert [audit(database, vault, unit)[0].member_name for unit in ("1280", "SE")] == [
        None,
        "Eva Export",
    ]


def test_actor_is_named_through_a_merge_until_erased(database: Database, vault: Vault) -> None:
    double, kept = (create_member(database, vault, name=name).id for name in ("Bo A", "Bo B"))
    with acting_as(double, "1280", "chair"):
        other = officer(database, vault, "registrar", "1280")
    with database.transaction() as session:
        merge_members(session, vault, double, kept, lambda _: None)
        exported = export_member(session, vault, kept)["audit"]
    assert [entry.actor.name for entry in audit(database, vault) if entry.actor] == ["Bo B"]
    assert "role_started" in str(exported)
    assert str(other) not in str(exported)

    leave(database, kept, LATER)
    for _ in range(2):
        with database.transaction() as session:
            erase_member(session, vault, locked(session, Member, kept), lambda _: True)

    appointment, *_, erasure = audit(database, vault)
    assert appointment.who == str(double)
    assert (appointment.actor and appointment.actor.name) is None
    assert erasure.kind == "member_erased"
    assert erasure.member_id == kept
    assert erasure.member_name is None


def test_role_that_a_merge_moves_is_recorded(database: Database, vault: Vault) -> None:
    holder = officer(database, vault, "chair", "1280")
    other = create_member(database, vault).id
    with database.transaction() as session:
        merge_members(session, vault, holder, other, lambda _: None)
    with database.transaction() as session:
        void_merge(session, load_tree(session), vault, holder, lambda _: None)

    entries = [(entry.kind, entry.member_id) for entry in audit(database, vault) if entry.role]
    assert entries == [
        ("role_started", holder),
        ("role_ended", holder),
        ("role_started", other),
        ("role_ended", other),
        ("role_started", holder),
    ]


def test_invitations_and_passkeys_are_recorded_once(database: Database, vault: Vault) -> None:
    member_id, sender_id = (create_member(database, vault, name=n).id for n in ("Ny N", "Ord O"))
    senders: dict[str, UUID | None] = {"appointment": None, "reset": sender_id, "setup": None}
    invitations = [
        InvitationData(
            invitation_id=uuid4(), member_id=member_id, unit="1280", cause=cause, sender_id=sender
        )
        for cause, sender in senders.items()
    ]
    passkey = PasskeyData(passkey_id=uuid4(), member_id=member_id, unit="1280")
    time = "2026-01-02T03:04:05Z"
    for _ in range(2):
        with database.transaction() as session:
            for data in invitations:
                record_invitation(session, Event(uuid4(), "access", "", time, data, 1, ""))
            record_passkey(session, Event(uuid4(), "access", "", time, passkey, 1, ""))

    entries = audit(database, vault)

    assert sorted((entry.kind, entry.actor and entry.actor.name) for entry in entries) == [
        ("invitation_issued", None),
        ("passkey_registered", "Ny N"),
        ("passkeys_reset", "Ord O"),
        ("setup_link_issued", None),
    ]
    assert {(clock.day_of(entry.at), entry.member_name) for entry in entries} == {
        (date(2026, 1, 2), "Ny N")
    }


def test_audit_cannot_be_deleted(database: Database, vault: Vault) -> None:
    officer(database, vault, "chair", "1280")
    with pytest.raises(DBAPIError, match="only added to"), database.transaction() as session:
        session.execute(text("DELETE FROM audit_entry"))
