"""Tests for merging a duplicate member into a target member."""

from datetime import UTC, date, datetime
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Forbidden, Invalid, NotFound
from infra.database import Database
from infra.database.queries import get_row
from infra.localisation import clock
from infra.validation.schema import schema_of
from services.membership.member_details.identities import LIKELY_INDEXES
from services.membership.member_details.matches import Duplicate
from services.membership.member_details.member import Member
from services.membership.member_details.revisions import revision_of
from services.membership.member_details.schemas import UnionRequest
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.register import new_memberships
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.register.merging.merges import MergeRequest, merge_members
from services.membership.register.moves import TransferRequest, transfer_member
from services.membership.register.rejoining import RejoinRequest, rejoin_member
from tests.membership.concurrency import locked
from tests.membership.factories.members import Row, clear_published, join_request, published_events

NUMBER = "198001021230"
UNION = UnionRequest(
    organisation="Kommunal", official=True, consent_at=datetime(2024, 5, 6, tzinfo=UTC)
)


def join_in(session: Session, vault: Vault, **changes: Any) -> Member:
    """Register a member and return the stored row."""
    created = new_memberships.join(session, lock_tree(session), join_request(**changes), vault)
    assert created.is_new
    return get_row(session, Member, created.value.id)


def leave_in(session: Session, member: Member, left_on: date, reason: str = "unpaid") -> None:
    end_membership(
        session,
        locked(session, Member, member.id),
        DepartureRequest(left_on=left_on, reason=reason),
    )


def transfer_in(session: Session, member: Member, unit: str, on: date) -> None:
    tree = lock_tree(session)
    transfer_member(
        session, tree, locked(session, Member, member.id), TransferRequest(unit=unit, on=on)
    )


def merge_in(session: Session, vault: Vault, mistake: UUID, into: UUID, reach: Any = str) -> bool:
    """Merge a duplicate member into a target member.

    `mistake` is the duplicate's id, and `into` is the target's id. Returns False if the two were
    already merged.
    """
    return merge_members(session, vault, mistake, into, reach).has_changed


def personal_data_of(session: Session, vault: Vault, member: Member) -> Row:
    """Return the member's stored personal data."""
    session.flush()
    session.refresh(member)
    personal: Row = vault.decrypt(member.personal)
    return personal


def merged(database: Database) -> list[Row]:
    """Return the payload of each published `member_merged` event."""
    return [data for name, data in published_events(database) if name == "member_merged"]


def test_merge_publishes_member_merged_event(database: Database, vault: Vault) -> None:
    with database.transaction() as session:
        mistake = join_in(session, vault)
        into = join_in(session, vault)
        transfer_in(session, mistake, "0114", date(2024, 6, 1))
        transfer_in(session, mistake, "1281", date(2024, 7, 1))
        leave_in(session, mistake, date(2024, 9, 1), "own_request")
        clear_published(session)
        assert merge_in(session, vault, mistake.id, into.id)

    *events, (first, _), (second, _) = published_events(database)
    assert first == second == "address_changed"
    assert events == [
        (
            "member_merged",
            {
                "member_id": str(mistake.id),
                "into_id": str(into.id),
                "unit": "1280",
                "joined_on": "2024-05-06",
                "source": "digital",
                "transfers": [
                    {"from_unit": "1280", "to_unit": "0114", "on": "2024-06-01"},
                    {"from_unit": "0114", "to_unit": "1281", "on": "2024-07-01"},
                ],
                "left_unit": "1281",
                "left_on": "2024-09-01",
                "reason": "own_request",
            },
        )
    ]
    with database.read_only() as session:
        stored = get_row(session, Member, mistake.id)
        assert stored.status == "merged"
        assert stored.merged_into == into.id
        assert get_row(session, Member, into.id).status == "member"


def test_merge_event_omits_leaving_date_for_current_member(
    database: Database, vault: Vault
) -> None:
    with database.transaction() as session:
        mistake = join_in(session, vault)
        into = join_in(session, vault)
        merge_in(session, vault, mistake.id, into.id)

    (data,) = merged(database)
    assert set(data) == {"member_id", "into_id", "unit", "joined_on", "source", "transfers"}
    assert data["transfers"] == []


def rejoin_in(session: Session, member: Member, day: date) -> None:
    request = RejoinRequest(unit="1281", joined_on=day, source="union")
    rejoin_member(session, lock_tree(session), member, request)


def rejoined(session: Session, vault: Vault) -> Member:
    """Create a member who has left and rejoined the party twice.

    Each of the three membership periods includes one transfer to another unit.
    """
    member = join_in(session, vault)
    transfer_in(session, member, "0114", date(2024, 6, 1))
    leave_in(session, member, date(2024, 7, 1))
    rejoin_in(session, member, date(2024, 7, 1))
    transfer_in(session, member, "1280", date(2024, 8, 1))
    leave_in(session, member, date(2025, 1, 1), "own_request")
    rejoin_in(session, member, date(2025, 2, 1))
    transfer_in(session, member, "1282", date(2025, 3, 1))
    return member


def test_merge_publishes_one_event_per_membership(database: Database, vault: Vault) -> None:
    with database.transaction() as session:
        into = join_in(session, vault)
        mistake = rejoined(session, vault)
        merge_in(session, vault, mistake.id, into.id)

    names = ("unit", "joined_on", "source", "previous_left_on", "left_unit", "left_on", "reason")
    assert [tuple(data.get(name) for name in names) for data in merged(database)] == [
        ("1280", "2024-05-06", "digital", None, "0114", "2024-07-01", "unpaid"),
        ("1281", "2024-07-01", "union", "2024-07-01", "1280", "2025-01-01", "own_request"),
        ("1281", "2025-02-01", "union", "2025-01-01", None, None, None),
    ]
    moves = [[transfer["to_unit"] for transfer in data["transfers"]] for data in merged(database)]
    assert moves == [["0114"], ["1280"], ["1282"]]


def test_duplicate_cannot_be_merged_again_into_different_member(
    database: Database, vault: Vault
) -> None:
    with database.transaction() as session:
        mistake, into, other = (join_in(session, vault) for _ in range(3))
        merge_in(session, vault, mistake.id, into.id)

    with database.transaction() as session:
        assert merge_in(session, vault, mistake.id, into.id) is False
    for wrong in (other.id, mistake.id, uuid4()):
        with pytest.raises(Conflict), database.transaction() as session:
            merge_in(session, vault, mistake.id, wrong)

    assert len(merged(database)) == 1


def test_merge_into_self_or_unknown_member_is_rejected(session: Session, vault: Vault) -> None:
    mistake = join_in(session, vault)

    for wrong in (mistake.id, uuid4()):
        with pytest.raises(Invalid) as refused:
            merge_in(session, vault, mistake.id, wrong)
        assert set(refused.value.errors) == {"into"}
    with pytest.raises(NotFound):
        merge_in(session, vault, uuid4(), mistake.id)
    assert mistake.status == "member"


@pytest.mark.parametrize("gone", ["erased", "merged"])
def test_merge_rejects_erased_or_already_merged_members(
    session: Session, vault: Vault, gone: str
) -> None:
    one = join_in(session, vault)
    other = join_in(session, vault)
    one.status = gone

    for pair in ((one, other), (other, one)):
        with pytest.raises(Conflict):
            merge_in(session, vault, pair[0].id, pair[1].id)
    assert one.status == gone
    assert other.status == "member"


def test_merge_request_accepts_revisions_of_both_members(session: Session, vault: Vault) -> None:
    mistake = join_in(session, vault)
    into = join_in(session, vault)
    revisions = {"revision": revision_of(mistake), "into_revision": revision_of(into)}

    assert schema_of(MergeRequest).validate({"into": str(into.id), **revisions}) == {}


def test_merge_requires_access_to_both_members(session: Session, vault: Vault) -> None:
    here = join_in(session, vault)
    there = join_in(session, vault, unit="0114")

    def reach(unit: str) -> None:
        if unit != "1280":
            raise Forbidden

    for pair in ((here, there), (there, here)):
        with pytest.raises(Forbidden):
            merge_in(session, vault, pair[0].id, pair[1].id, reach)
    assert here.status == "member"
    assert there.status == "member"


@pytest.mark.parametrize(
    ("city", "expected"), [(None, ["Provgatan 1", "Lund"]), ("Ystad", [None, "Ystad"])]
)
def test_merge_never_mixes_two_postal_addresses(
    session: Session, vault: Vault, city: str | None, expected: list[str | None]
) -> None:
    mistake = join_in(session, vault, street="Provgatan 1", city="Lund")
    into = join_in(session, vault, city=city)

    merge_in(session, vault, mistake.id, into.id)

    personal = personal_data_of(session, vault, into)
    assert [personal["street"], personal["city"]] == expected


def test_merge_copies_missing_details_from_duplicate(session: Session, vault: Vault) -> None:
    prospect = uuid4()
    mistake = join_in(
        session,
        vault,
        name="Åsa Oberg",
        personal_number=NUMBER,
        union=UNION,
        affiliations=["ssu"],
        interests=["skola", "klimat"],
        competences=["ekonomi"],
    )
    recruiter = uuid4()
    mistake.recruited_by = recruiter
    mistake.prospect_id = prospect
    lacking = {"phone": None, "birth_date": None}
    into = join_in(session, vault, name="Åsa Öberg", interests=["klimat", "arbete"], **lacking)
    before = personal_data_of(session, vault, mistake)
    own = personal_data_of(session, vault, into)
    mistake.paid_until = date(2027, 1, 1)
    into.paid_until = date(2026, 1, 1)

    merge_in(session, vault, mistake.id, into.id)

    copied_fields = ("phone", "personal_number", "birth_date", "union", "affiliations")
    assert personal_data_of(session, vault, into) == own | {
        name: before[name] for name in copied_fields
    }
    assert into.interests == ["klimat", "arbete", "skola"]
    assert into.competences == ["ekonomi"]
    assert into.recruited_by == recruiter
    assert into.prospect_id == prospect
    assert into.paid_until == date(2027, 1, 1)
    assert into.joined_on == date(2024, 5, 6)
    assert into.unit == "1280"
    assert into.source == "digital"


def test_merge_clears_personal_data_of_duplicate(session: Session, vault: Vault) -> None:
    mistake = join_in(session, vault, interests=["skola"], competences=["ekonomi"])
    into = join_in(session, vault)

    merge_in(session, vault, mistake.id, into.id)
    session.flush()
    session.refresh(mistake)

    assert mistake.personal == b""
    assert mistake.interests == []
    assert mistake.recruited_by is None
    assert mistake.competences == []


def test_registration_stays_idempotent_after_merge(database: Database, vault: Vault) -> None:
    request = join_request()
    with database.transaction() as session:
        tree = lock_tree(session)
        joined = new_memberships.join(session, tree, request, vault).value
        into = join_in(session, vault)
        merge_in(session, vault, joined.id, into.id)

    with database.transaction() as session:
        again = new_memberships.join(session, lock_tree(session), request, vault)

    assert again.value.status == "merged"
    assert again.is_new is False


def test_surviving_member_inherits_personal_number_of_duplicate(
    session: Session, vault: Vault
) -> None:
    mistake = join_in(session, vault, personal_number=NUMBER)
    into = join_in(session, vault)
    mistaken = personal_data_of(session, vault, mistake)

    merge_in(session, vault, mistake.id, into.id)

    with pytest.raises(Duplicate) as refused:
        join_in(session, vault, personal_number=NUMBER)
    assert refused.value.member_id == into.id
    # The duplicate's name and email are free again, because the surviving member has different
    # ones.
    join_in(session, vault, name=mistaken["name"], email=mistaken["email"])


def test_merge_fails_if_combined_details_match_third_member(
    database: Database, vault: Vault
) -> None:
    with database.transaction() as session:
        third = join_in(session, vault, name="Anna Andersson", phone="+4681234567")
        into = join_in(session, vault, name="Anna Andersson", phone=None)
        mistake = join_in(session, vault, phone="+4681234567")

    with pytest.raises(Duplicate) as refused, database.transaction() as session:
        merge_in(session, vault, mistake.id, into.id)

    assert refused.value.member_id == third.id
    with database.read_only() as session:
        assert get_row(session, Member, mistake.id).status == "member"
    assert merged(database) == []


def test_reassignment_hooks_are_called_once_per_merge(
    session: Session, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    calls: list[tuple[UUID, UUID]] = []

    def follow(_: Session, from_id: UUID, into_id: UUID) -> None:
        calls.append((from_id, into_id))

    monkeypatch.setattr("services.membership.register.merging.merges.REASSIGN_FUNCTIONS", (follow,))
    mistake = join_in(session, vault)
    into = join_in(session, vault)

    merge_in(session, vault, mistake.id, into.id)
    merge_in(session, vault, mistake.id, into.id)

    assert calls == [(mistake.id, into.id)]


def test_new_member_can_be_merged_into_former_member(database: Database, vault: Vault) -> None:
    with database.transaction() as session:
        before = join_in(session, vault)
        leave_in(session, before, date(2024, 9, 1))
        anew = join_in(session, vault, joined_on=clock.today(), personal_number=NUMBER)
        merge_in(session, vault, anew.id, before.id)

    with database.read_only() as session:
        assert get_row(session, Member, before.id).status == "left"
    (data,) = merged(database)
    assert data["member_id"] == str(anew.id)
    assert data["joined_on"] == clock.today().isoformat()


def test_search_indexes_of_duplicate_are_cleared_on_merge(session: Session, vault: Vault) -> None:
    mistake = join_in(session, vault)
    into = join_in(session, vault)
    merge_in(session, vault, mistake.id, into.id)
    session.flush()

    stored = get_row(session, Member, mistake.id)
    assert {getattr(stored, name) for name in LIKELY_INDEXES} == {None}
    assert stored.name_email_index is not None


@pytest.mark.parametrize("is_confirmed", [True, False])
def test_confirmation_follows_the_merge(session: Session, vault: Vault, is_confirmed: bool) -> None:
    member = join_in(session, vault)
    target = join_in(session, vault)
    member.confirmed_at = clock.now() if is_confirmed else None
    target.confirmed_at = None
    session.flush()

    merge_members(session, vault, member.id, target.id, lambda _: None)

    assert (target.confirmed_at is not None) == is_confirmed
