"""Tests for race conditions between two concurrent transactions on PostgreSQL."""

from collections.abc import Callable
from dataclasses import replace
from datetime import date
from typing import Any
from uuid import uuid4

from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid
from infra.database import Database, Updated
from infra.domain.organisation.units import load_tree
from services.membership.member_details.identities import caller_unit
from services.membership.member_details.identity_changes import update_identity_indexes
from services.membership.member_details.matches import Duplicate
from services.membership.member_details.member import Member
from services.membership.member_details.vault import PersonalData, Vault
from services.membership.member_details.vocabulary import WordRequest, add_word
from services.membership.organisation.units import (
    UnitPatch,
    change_unit,
    lock_tree,
)
from services.membership.register import new_memberships
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.register.merging.duplicates import PairsQuery, list_duplicates
from services.membership.register.merging.merges import merge_members
from services.membership.register.merging.stored_pairs import DifferentRequest, dismiss_duplicate
from services.membership.register.moves import TransferRequest, transfer_member
from services.membership.register.new_memberships import join_all
from services.membership.register.rejoining import RejoinRequest, rejoin_member
from tests.membership.concurrency import locked, locked_tree
from tests.membership.factories.members import (
    apply_units,
    edition_unit,
    join_request,
    published_events,
    small_edition,
)
from tests.support.concurrency import run_overlapping

DAY = date(2025, 3, 1)
CLOSING = UnitPatch(on=DAY, open=False, name=None, parent=None)


def join_work(vault: Vault, **changes: Any) -> Callable[[Session], Any]:
    """Return a function that registers a member the way the service does."""
    request = join_request(**{"unit": "0003", **changes})

    def work(session: Session) -> Any:
        tree = locked_tree(session)
        return new_memberships.join(session, tree, request, vault)

    return work


def close_branch(session: Session) -> Any:
    """Close branch 0003."""
    return change_unit(session, lock_tree(session), "0003", CLOSING)


def test_registration_fails_if_unit_closes_concurrently(
    small_postgresql: Database, vault: Vault
) -> None:
    refused = run_overlapping(small_postgresql, close_branch, join_work(vault)).exception()

    assert isinstance(refused, Invalid)
    assert [name for name, _ in published_events(small_postgresql)] == ["unit_changed"]


def test_closing_unit_fails_if_member_joins_concurrently(
    small_postgresql: Database, vault: Vault
) -> None:
    refused = run_overlapping(small_postgresql, join_work(vault), close_branch).exception()

    assert isinstance(refused, Conflict)
    assert [name for name, _ in published_events(small_postgresql)] == ["member_joined"]


def test_concurrent_registrations_with_same_id_create_one_member(
    small_postgresql: Database, vault: Vault
) -> None:
    work = join_work(vault)

    second = run_overlapping(small_postgresql, work, work).result()

    assert not second.is_new
    assert [name for name, _ in published_events(small_postgresql)] == ["member_joined"]


NUMBER = "198001021230"


def test_concurrent_registrations_of_same_person_create_one_member(
    small_postgresql: Database, vault: Vault
) -> None:
    first, second = (join_work(vault, id=uuid4(), personal_number=NUMBER) for _ in range(2))

    refused = run_overlapping(small_postgresql, first, second).exception()

    assert isinstance(refused, Duplicate)
    assert set(refused.errors) == {"personal_number"}
    assert [name for name, _ in published_events(small_postgresql)] == ["member_joined"]


def test_person_in_two_concurrent_batches_is_registered_once(
    small_postgresql: Database, vault: Vault
) -> None:
    def batch(session: Session) -> Any:
        alike = {"personal_number": NUMBER, "unit": "0003"}
        requests = [join_request(unit="0003"), join_request(**alike), join_request(unit="0003")]
        tree = locked_tree(session)
        return join_all(session, tree, requests, vault)

    outcomes = run_overlapping(small_postgresql, batch, batch).result()

    assert [outcome.created for outcome in outcomes] == [True, False, True]
    assert isinstance(outcomes[1].problem, Duplicate)
    assert len(published_events(small_postgresql)) == 5


def test_two_members_cannot_concurrently_get_same_personal_number(
    small_postgresql: Database, vault: Vault
) -> None:
    with small_postgresql.transaction() as session:
        both = [join_work(vault)(session).value for _ in range(2)]

    def tell(member: Member) -> Callable[[Session], Any]:
        personal: PersonalData = vault.decrypt(member.personal) | {"personal_number": NUMBER}
        return lambda session: update_identity_indexes(
            session, vault, member.id, personal, caller_unit()
        )

    refused = run_overlapping(small_postgresql, tell(both[0]), tell(both[1])).exception()

    assert isinstance(refused, Conflict)


def test_concurrent_identical_merges_publish_only_once(
    small_postgresql: Database, vault: Vault
) -> None:
    with small_postgresql.transaction() as session:
        mistake, into = (join_work(vault)(session).value for _ in range(2))

    def merge(session: Session) -> Any:
        return merge_members(session, vault, mistake.id, into.id, lambda _: None)

    again = run_overlapping(small_postgresql, merge, merge).result()

    assert again.has_changed is False
    names = [name for name, _ in published_events(small_postgresql)]
    assert names[2:] == ["member_merged", "address_changed", "address_changed"]


def test_duplicate_list_is_paginated_on_postgresql(
    small_postgresql: Database, vault: Vault
) -> None:
    family = {"email": "familjen@example.se"}
    with small_postgresql.transaction() as session:
        ids = sorted(join_work(vault, **family)(session).value.id for _ in range(3))
        dismiss_duplicate(session, DifferentRequest(first=ids[1], second=ids[0]), lambda _: None)

    with small_postgresql.read_only() as session:
        tree = load_tree(session)
        query = PairsQuery(unit="syd", limit=1, cursor=None)
        first = list_duplicates(session, tree, query)
        second = list_duplicates(session, tree, replace(query, cursor=first.next))

    pairs = [(pair.first, pair.second, pair.email) for pair in (*first.items, *second.items)]
    assert pairs == [(ids[0], ids[2], 1), (ids[1], ids[2], 1)]
    assert second.next is None


def test_concurrent_identical_transfers_publish_one_event(
    small_postgresql: Database, vault: Vault
) -> None:
    with small_postgresql.transaction() as session:
        member = join_work(vault)(session).value

    def move(session: Session) -> Updated[Member]:
        tree = locked_tree(session)
        request = TransferRequest(unit="0001", on=DAY)
        return transfer_member(session, tree, locked(session, Member, member.id), request)

    second = run_overlapping(small_postgresql, move, move).result()

    assert not second.has_changed
    assert len(published_events(small_postgresql)) == 2


def test_concurrent_identical_rejoins_publish_one_event(
    small_postgresql: Database, vault: Vault
) -> None:
    with small_postgresql.transaction() as session:
        member = join_work(vault)(session).value
        end_membership(
            session,
            locked(session, Member, member.id),
            DepartureRequest(left_on=DAY, reason="unpaid"),
        )

    def rejoin(session: Session) -> Updated[Member]:
        tree = locked_tree(session)
        request = RejoinRequest(unit="0001", joined_on=DAY, source="digital")
        return rejoin_member(session, tree, locked(session, Member, member.id), request)

    second = run_overlapping(small_postgresql, rejoin, rejoin).result()

    assert not second.has_changed
    names = [name for name, _ in published_events(small_postgresql)]
    assert names == ["member_joined", "member_left", "member_joined"]


def test_vocabulary_word_is_stored_once_when_added_concurrently(small_postgresql: Database) -> None:
    def add(session: Session) -> Any:
        return add_word(session, WordRequest(kind="interest", word="cykling", label=None))

    second = run_overlapping(small_postgresql, add, add).result()

    assert not second.is_new


def test_replicas_that_start_together_apply_units_once(small_postgresql: Database) -> None:
    edition = [*small_edition(), edition_unit("0004", "branch", "syd")]

    def load(session: Session) -> None:
        apply_units(session, edition)

    run_overlapping(small_postgresql, load, load).result()

    assert len(published_events(small_postgresql)) == 1


def test_concurrent_identical_unit_changes_publish_one_event(small_postgresql: Database) -> None:
    second = run_overlapping(small_postgresql, close_branch, close_branch).result()

    assert not second.has_changed
    assert len(published_events(small_postgresql)) == 1
