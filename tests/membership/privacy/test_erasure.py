"""Tests that erasure permanently removes personal data but preserves statistics."""

from dataclasses import replace
from datetime import date
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select, update
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, NotFound
from infra.database import Database, Updated
from infra.database.queries import get_row
from services.membership.member_details.member import Member
from services.membership.member_details.member_fields import PERSONAL_FIELDS, personal_values
from services.membership.member_details.member_history import Transfer
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.schemas import MemberRequest
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.privacy.erasure import erase_member
from services.membership.register.departures import end_membership
from services.membership.register.merging.merges import merge_members
from services.membership.register.moves import TransferRequest, transfer_member
from tests.membership.client import Client
from tests.membership.concurrency import locked
from tests.membership.factories.former_members import LEFT, create_former_member
from tests.membership.factories.members import (
    join_request,
    published_events,
    register_member,
    stored_member,
)
from tests.membership.factories.personal_data import get_with_purpose, post_with_personal_data
from tests.support.concurrency import run_overlapping

pytestmark = pytest.mark.slow


@pytest.fixture
def request_to_join() -> MemberRequest:
    """A join request with many optional fields filled in."""
    return join_request(
        interests=["skola"],
        competences=["ekonomi"],
        affiliations=["ssu"],
    )


def erase(database: Database, vault: Vault, member_id: UUID) -> Updated[Member]:
    with database.transaction() as session:
        return erase_member(session, vault, locked(session, Member, member_id), allow_all_units)


def become(database: Database, member_id: UUID, **changes: Any) -> None:
    """Update the member's row directly, bypassing validation."""
    with database.transaction() as session:
        session.execute(update(Member).where(Member.id == member_id).values(changes))


def erasures(database: Database, *ids: UUID) -> list[str]:
    """Return those of the given member ids that have a `member_erased` event.

    The ids are in the order in which the events were published.
    """
    erased_ids = [
        data["member_id"] for name, data in published_events(database) if name == "member_erased"
    ]
    return [member_id for member_id in erased_ids if UUID(member_id) in ids]


def test_erasure_removes_personal_data_and_keeps_statistics(
    any_database: Database, vault: Vault, request_to_join: MemberRequest
) -> None:
    member_id = create_former_member(any_database, vault, request_to_join)
    become(any_database, member_id, recruited_by=uuid4())

    updated = erase(any_database, vault, member_id)

    assert updated.has_changed
    assert updated.value.status == "erased"
    row = stored_member(any_database, member_id)
    assert row.personal == b""
    assert row.digest is None
    assert row.interests == []
    assert row.competences == []
    assert row.recruited_by is None
    assert row.prospect_id is None
    assert row.paid_until is None
    assert personal_values(vault.decrypt(row.personal)) == dict.fromkeys(PERSONAL_FIELDS)
    assert row.unit == "1280"
    assert row.source == "digital"
    assert row.joined_on == date(2024, 5, 6)
    assert row.left_on == date(2024, 9, 1)
    assert row.departure_reason == "own_request"
    assert erasures(any_database, member_id) == [str(member_id)]


def test_erasure_is_idempotent(any_database: Database, vault: Vault) -> None:
    member_id = create_former_member(any_database, vault)
    erase(any_database, vault, member_id)

    again = erase(any_database, vault, member_id)

    assert again.value.status == "erased"
    assert again.has_changed is False
    assert erasures(any_database, member_id) == [str(member_id)]


def test_current_member_cannot_be_erased(database: Database, vault: Vault) -> None:
    member_id = register_member(database, vault, join_request()).value.id

    with pytest.raises(Conflict):
        erase(database, vault, member_id)

    assert (
        personal_values(vault.decrypt(stored_member(database, member_id).personal))["name"]
        is not None
    )
    assert erasures(database, member_id) == []


def test_erasing_unknown_member_raises_not_found(database: Database, vault: Vault) -> None:
    with pytest.raises(NotFound):
        erase(database, vault, uuid4())


def test_replayed_registration_does_not_restore_erased_member(
    database: Database, vault: Vault, request_to_join: MemberRequest
) -> None:
    member_id = create_former_member(database, vault, request_to_join)
    erase(database, vault, member_id)
    before = published_events(database)

    with pytest.raises(Conflict):
        register_member(database, vault, request_to_join)

    assert stored_member(database, member_id).status == "erased"
    assert published_events(database) == before


def test_erased_member_cannot_leave_or_transfer(database: Database, vault: Vault) -> None:
    member_id = create_former_member(database, vault)
    erase(database, vault, member_id)

    with database.transaction() as session:
        again = end_membership(session, locked(session, Member, member_id), LEFT)
        assert again.has_changed is False
    with pytest.raises(Conflict), database.transaction() as session:
        end_membership(session, locked(session, Member, member_id), replace(LEFT, reason="unpaid"))
    move = TransferRequest(unit="0114", on=date(2024, 9, 1))
    with pytest.raises(Conflict), database.transaction() as session:
        transfer_member(session, lock_tree(session), locked(session, Member, member_id), move)

    assert stored_member(database, member_id).status == "erased"


def test_erasure_keeps_transfers_for_statistics(database: Database, vault: Vault) -> None:
    member_id = register_member(database, vault, join_request()).value.id
    with database.transaction() as session:
        move = TransferRequest(unit="0114", on=date(2024, 8, 1))
        transfer_member(session, lock_tree(session), locked(session, Member, member_id), move)
        end_membership(session, locked(session, Member, member_id), LEFT)

    erase(database, vault, member_id)

    with database.read_only() as session:
        (row,) = session.scalars(select(Transfer).where(Transfer.member_id == member_id))
    assert row.from_unit == "1280"
    assert row.to_unit == "0114"


def test_merged_duplicates_are_erased_together_with_member(
    any_database: Database, vault: Vault
) -> None:
    member_id, mistake, older = (create_former_member(any_database, vault) for _ in range(3))
    become(any_database, mistake, status="merged", merged_into=member_id)
    become(any_database, older, status="merged", merged_into=mistake)

    erase(any_database, vault, member_id)

    for merged in (mistake, older):
        row = stored_member(any_database, merged)
        assert row.status == "merged"
        assert row.personal == b""
    assert set(erasures(any_database, member_id, mistake, older)) == set(
        map(str, (member_id, mistake, older))
    )


def test_erasing_merged_duplicate_leaves_target_member_intact(
    database: Database, vault: Vault
) -> None:
    member_id = register_member(database, vault, join_request()).value.id
    mistake = create_former_member(database, vault)
    become(database, mistake, status="merged", merged_into=member_id)

    first = erase(database, vault, mistake)
    second = erase(database, vault, mistake)

    assert first.has_changed is True
    assert second.has_changed is False
    assert stored_member(database, mistake).status == "merged"
    assert (
        personal_values(vault.decrypt(stored_member(database, member_id).personal))["name"]
        is not None
    )
    assert erasures(database, member_id, mistake) == [str(mistake)]


def test_erasure_clears_request_digest_of_merged_duplicate(
    database: Database, vault: Vault
) -> None:
    member_id = create_former_member(database, vault)
    mistake = create_former_member(database, vault)
    with database.transaction() as session:
        merge_members(session, vault, mistake, member_id, lambda _: None)
    assert stored_member(database, mistake).digest is not None

    erase(database, vault, member_id)

    assert stored_member(database, mistake).digest is None
    assert set(erasures(database, member_id, mistake)) == {str(member_id), str(mistake)}
    assert erase(database, vault, member_id).has_changed is False


def test_erasure_hooks_are_called_before_member_row_is_cleared(
    database: Database,
    vault: Vault,
    request_to_join: MemberRequest,
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    seen: list[tuple[UUID, str | None]] = []

    def forget(session: Session, member_id: UUID) -> None:
        seen.append((member_id, get_row(session, Member, member_id).interests))

    monkeypatch.setattr("services.membership.privacy.erasure.ERASE_FUNCTIONS", (forget,))
    member_id = create_former_member(database, vault, request_to_join)
    for _ in range(2):
        erase(database, vault, member_id)

    assert seen == [(member_id, request_to_join.interests)]


def test_concurrent_erasures_publish_one_event(postgresql: Database, vault: Vault) -> None:
    member_id = create_former_member(postgresql, vault)

    def work(session: Session) -> Updated[Member]:
        return erase_member(session, vault, locked(session, Member, member_id), allow_all_units)

    second = run_overlapping(postgresql, work, work).result()

    assert not second.has_changed
    assert erasures(postgresql, member_id) == [str(member_id)]


def test_member_who_rejoins_concurrently_is_not_erased(postgresql: Database, vault: Vault) -> None:
    member_id = create_former_member(postgresql, vault)

    def come_back(session: Session) -> None:
        member = get_row(session, Member, member_id, lock=True)
        member.status = "member"
        member.left_on = None
        member.departure_reason = None

    def work(session: Session) -> Updated[Member]:
        return erase_member(session, vault, locked(session, Member, member_id), allow_all_units)

    assert isinstance(run_overlapping(postgresql, come_back, work).exception(), Conflict)
    assert (
        personal_values(vault.decrypt(stored_member(postgresql, member_id).personal))["name"]
        is not None
    )


def test_repeated_erase_request_returns_same_response(membership: Client) -> None:
    member_id = post_with_personal_data(membership)
    path = f"/members/{member_id}/erase"
    erasing_token = membership.token("membership:erase")

    while_a_member = membership.send("POST", path, {}, erasing_token)
    leaving = {"left_on": "2024-09-01", "reason": "unpaid"}
    membership.send("POST", f"/members/{member_id}/leave", leaving)
    first, again = (membership.send("POST", path, {}, erasing_token) for _ in "12")
    with_extra_field = membership.send("POST", path, {"why": "x"}, erasing_token)

    assert [a.status_code for a in (while_a_member, first, again, with_extra_field)] == [
        409,
        200,
        200,
        422,
    ]
    assert first.json()["status"] == "erased"
    assert first.json() == again.json()
    assert get_with_purpose(membership, f"/members/{member_id}").json()["personal"]["name"] is None
    assert membership.readers(member_id) == [("test", "read")]
