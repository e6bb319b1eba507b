"""Tests for recording calls to members and scheduling the next call."""

from datetime import timedelta

import pytest

from infra.core.errors import Conflict, Invalid
from infra.database import Database
from infra.domain.organisation.units import load_tree
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.register.merging.merge_undo import void_merge
from services.membership.register.merging.merges import merge_members
from services.membership.welcome.calls import (
    erase_calls,
    export_calls,
    latest_calls,
)
from tests.membership.concurrency import locked
from tests.membership.factories.calls import TODAY, call_member
from tests.membership.factories.members import create_members, paid_request


def test_earlier_call_is_disregarded_once_member_has_paid(database: Database, vault: Vault) -> None:
    (member_id,) = create_members(database, vault, paid_request(3))
    call_member(database, member_id, "later", days_ago=1)
    with database.transaction() as session:
        assert latest_calls(session, [member_id])[member_id].answer == "later"
        session.get_one(Member, member_id).paid_until = TODAY + timedelta(days=20)

    with database.read_only() as session:
        assert latest_calls(session, [member_id]) == {}


def test_invalid_call_is_rejected(database: Database, vault: Vault) -> None:
    gone, member_id = create_members(database, vault, paid_request(3), paid_request(3))
    with database.transaction() as session:
        end_membership(
            session, locked(session, Member, gone), DepartureRequest(left_on=TODAY, reason="unpaid")
        )

    with pytest.raises(Conflict):
        call_member(database, gone, "later")
    for days_ago in (-1, 9999):
        with pytest.raises(Invalid):
            call_member(database, member_id, "later", days_ago)


def test_calls_can_be_exported_and_erased(database: Database, vault: Vault) -> None:
    (member_id,) = create_members(database, vault, paid_request(3))
    call = call_member(database, member_id, "wants_to_leave")

    with database.transaction() as session:
        (row,) = export_calls(session, vault, member_id)
        answer = {"called_on": TODAY, "answer": "wants_to_leave", "call_again_on": None}
        assert row == {"id": call.id, **answer, "voided": False}
        erase_calls(session, member_id)
        assert export_calls(session, vault, member_id) == []


def test_calls_follow_a_merge_and_its_undo(database: Database, vault: Vault) -> None:
    member_id, into_id = create_members(database, vault, paid_request(3), paid_request(3))
    call_member(database, member_id, "wants_to_leave")

    with database.transaction() as session:
        merge_members(session, vault, member_id, into_id, lambda _: None)
        assert list(latest_calls(session, [member_id, into_id])) == [into_id]
    with database.transaction() as session:
        void_merge(session, load_tree(session), vault, member_id, lambda _: None)
        assert list(latest_calls(session, [member_id, into_id])) == [member_id]
