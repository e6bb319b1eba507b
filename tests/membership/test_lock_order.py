"""Tests the order of the routes' locks. Another order could deadlock with an import."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any
from unittest.mock import Mock
from uuid import uuid4

import pytest
from sqlalchemy import event
from sqlalchemy.orm import Session

from infra.core.errors import Invalid, NotFound
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.programme.tree import Tree
from infra.security.caller import Caller
from infra.security.scopes import SCOPES
from infra.validation.schema import EmptyRequest
from services.membership.joining.interest_schemas import DiscardRequest
from services.membership.joining.prospects.schemas import ReplacingAskRequest
from services.membership.member_details import identities
from services.membership.member_details.permissions import OptionalPurpose, RequiredPurpose
from services.membership.member_details.revisions import revision_of
from services.membership.member_details.schemas import RevisedMemberPatch
from services.membership.member_details.vault import Vault
from services.membership.register.call_notes import (
    CallNotes,
    NotedMentorship,
    NoteIds,
    VoidCallNotes,
)
from services.membership.register.departure_undo import VoidDeparturesRequest
from services.membership.register.departures import DepartureRequest, DeparturesRequest
from services.membership.register.fees.payments import FeeRequest
from services.membership.register.joining_by_phone import JoinAfterCallRequest
from services.membership.register.moves import TransferRequest
from services.membership.roles.successions import SuccessionRequest
from services.membership.service import MembershipService
from tests.membership.factories.calls import call_member
from tests.membership.factories.held_roles import create_role, role_request
from tests.membership.factories.members import JOINED, seed_member, stored_member

ID = uuid4()
ASK = ReplacingAskRequest(asked_on=JOINED, by="1", answer="joined")
JOINING = JoinAfterCallRequest(prospect_id=ID, ask=ASK, name="Pia Prov")
DEPARTURES = DeparturesRequest(member_ids=[ID], left_on=JOINED, reason="unpaid")
VOID_DEPARTURES = VoidDeparturesRequest(member_ids=[ID], left_on=JOINED)
SUCCESSION = SuccessionRequest(
    member_id=ID, unit="SE", role="chair", started_on=JOINED, replaces=ID
)
DEPARTURE = DepartureRequest(left_on=JOINED, reason="unpaid")
TRANSFER = TransferRequest(unit="1281", on=JOINED)
PATCH = RevisedMemberPatch(paid_until=JOINED)


@pytest.mark.parametrize(
    ("route", "arguments", "expected"),
    [
        ("approve_application", [ID, EmptyRequest()], ["tree", "identities", "Application"]),
        ("change_member", [ID, PATCH, OptionalPurpose()], ["identities", "Member"]),
        ("transfer_member", [ID, TRANSFER], ["tree", "Member"]),
        ("leave", [ID, DEPARTURE], ["Member"]),
        ("void_member_call", [ID, VoidCallNotes()], ["Member"]),
        ("join_after_call", [JOINING], ["tree", "identities", "Prospect"]),
        ("discard_interest", [DiscardRequest(prospect_ids=[ID])], ["Prospect"]),
        ("end_memberships", [DEPARTURES], ["Member"]),
        ("void_departures", [VOID_DEPARTURES], ["tree", "Member"]),
        ("replace_holder", [SUCCESSION], ["tree", "Member", "HeldRole"]),
    ],
)
def test_route_locks_tree_then_identities_then_row(
    database: Database,
    monkeypatch: pytest.MonkeyPatch,
    route: str,
    arguments: list[object],
    expected: list[str],
) -> None:
    refused = pytest.raises((NotFound, Invalid))
    with refused, service_noting_locks(database, monkeypatch) as (service, locks):
        getattr(service, route)(*arguments)

    assert locks == expected


def test_call_notes_lock_both_members_before_their_other_rows(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    member_id = seed_member(database, vault)
    mentorship = NotedMentorship(unit="1280", mentor_id=uuid4(), started_on=JOINED)
    notes = CallNotes(mentorship=mentorship, replaces=NoteIds(role_id=uuid4()))

    with pytest.raises(NotFound), service_noting_locks(database, monkeypatch) as (service, locks):
        service.record_member_call(member_id, notes)

    assert locks == ["tree", "Member", "HeldRole"]


def test_voiding_a_role_locks_the_member_before_their_roles(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    held_role = create_role(database, role_request(seed_member(database, vault))).value

    with service_noting_locks(database, monkeypatch) as (service, locks):
        service.void_role(held_role.id, EmptyRequest())

    assert locks == ["Member", "HeldRole", "HeldRole"]


def test_voiding_a_call_locks_the_member_before_the_call(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    member_id = seed_member(database, vault)
    call = call_member(database, member_id, "reached")

    with service_noting_locks(database, monkeypatch) as (service, locks):
        service.void_member_call(member_id, VoidCallNotes(call_id=call.id))

    assert locks == ["Member", "MemberCall"]


def test_taking_back_a_payment_locks_the_member_before_their_merges(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    member_id = seed_member(database, vault, paid_until=JOINED)
    removal = FeeRequest(paid_until=None, revision=revision_of(stored_member(database, member_id)))

    with service_noting_locks(database, monkeypatch) as (service, locks):
        service.vaults = Mock(open=lambda *_: vault)
        service.set_fee(member_id, removal, RequiredPurpose(purpose="Avgift"))

    assert locks == ["Member", "MergeDetails"]
    assert stored_member(database, member_id).paid_until is None


@contextmanager
def service_noting_locks(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> Iterator[tuple[Any, list[str]]]:
    locks: list[str] = []

    def get_tree(session: Session, *, lock: bool = False) -> Tree:
        if lock:
            locks.append("tree")
        return load_tree(session)

    def note_row_lock(state: Any) -> None:
        if "FOR UPDATE" in str(state.statement):
            locks.append(state.bind_mapper.class_.__name__)

    service: Any = MembershipService()
    service.database = database
    service.tree = Mock(get=get_tree)
    service.vaults = Mock()
    service.caller = Caller("test", frozenset(SCOPES), unit="SE", expires=0)
    monkeypatch.setattr(identities, "advisory_lock", lambda *_: locks.append("identities"))
    event.listen(Session, "do_orm_execute", note_row_lock)
    try:
        yield service, locks
    finally:
        event.remove(Session, "do_orm_execute", note_row_lock)
