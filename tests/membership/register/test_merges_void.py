"""Tests for undoing a mistaken merge of two different people."""

from datetime import date, timedelta
from uuid import UUID

import pytest
from sqlalchemy import select, update

from infra.core.errors import Conflict, Forbidden
from infra.database import Database
from infra.database.queries import get_row
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.membership.member_details.member import Member
from services.membership.member_details.member_fields import personal_values
from services.membership.member_details.member_history import Transfer
from services.membership.member_details.schemas import MemberPatch
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.privacy.erasure import erase_member
from services.membership.register.corrections import CorrectionRequest, correct_membership
from services.membership.register.departure_undo import void_rejoin
from services.membership.register.fee_system.changes import (
    UnsentChange,
    blind_index_of,
    read_replaced,
)
from services.membership.register.merging.merge_undo import void_merge
from services.membership.register.merging.merges import merge_members
from services.membership.register.merging.snapshots import (
    MergeDetails,
    delete_old_details,
    has_voidable_merge,
)
from services.membership.register.rejoining import RejoinRequest, rejoin_member
from services.membership.register.updates import update_member
from services.membership.roles.held_roles import lock_open_roles
from services.membership.roles.models import HeldRole
from services.membership.roles.willingness import TaskConsent, WillingnessRequest, set_consent
from services.membership.welcome.mentorship_upkeep import lock_open_mentorships
from tests.membership.concurrency import locked
from tests.membership.factories.held_roles import (
    create_mentorship,
    create_role,
    mentorship_request,
    role_request,
    seed_mentor,
)
from tests.membership.factories.members import (
    clear_outbox,
    leave,
    published_events,
    seed_member,
    transfer,
)

pytestmark = pytest.mark.slow


def merge(database: Database, vault: Vault, member_id: UUID, into_id: UUID) -> None:
    with database.transaction() as session:
        merge_members(session, vault, member_id, into_id, lambda _: None)
    clear_outbox(database)


def void(database: Database, vault: Vault, member_id: UUID) -> bool:
    """Void a merge. Returns False if the member was not merged."""
    with database.transaction() as session:
        return void_merge(session, lock_tree(session), vault, member_id, lambda _: None).has_changed


def state(database: Database, vault: Vault, member_id: UUID) -> dict[str, object]:
    with database.read_only() as session:
        row = get_row(session, Member, member_id)
        names = ("status", "unit", "joined_on", "interests", "recruited_by", "paid_until")
        return {name: getattr(row, name) for name in names} | personal_values(
            vault.decrypt(row.personal)
        )


def test_target_has_a_voidable_merge_until_it_is_voided(database: Database, vault: Vault) -> None:
    anna = seed_member(database, vault)
    bo = seed_member(database, vault)
    merge(database, vault, anna, bo)
    with database.read_only() as session:
        assert [has_voidable_merge(session, member_id) for member_id in (anna, bo)] == [False, True]

    void(database, vault, anna)
    with database.read_only() as session:
        assert not has_voidable_merge(session, bo)


def test_voiding_merge_restores_details_and_roles(database: Database, vault: Vault) -> None:
    anna = seed_member(
        database, vault, interests=["skola"], recruited_by=seed_member(database, vault)
    )
    bo = seed_member(database, vault, phone=None, interests=["vård"])
    task = role_request(anna)
    create_role(database, task)
    before = [state(database, vault, member_id) for member_id in (anna, bo)]
    merge(database, vault, anna, bo)

    assert void(database, vault, anna)
    assert not void(database, vault, anna)

    assert [state(database, vault, member_id) for member_id in (anna, bo)] == before
    with database.transaction() as session:
        assert [held_role.id for held_role in lock_open_roles(session, anna)] == [task.id]
    names = [name for name, _ in published_events(database)]
    assert names[:2] == ["address_changed"] * 2
    assert names[2:] == ["merge_voided", "member_joined", "role_voided", "role_started"]


def test_voiding_merge_reopens_roles_even_if_target_has_left(
    database: Database, vault: Vault
) -> None:
    anna = seed_member(database, vault)
    bo = seed_member(database, vault, phone=None)
    task = role_request(anna)
    create_role(database, task)
    merge(database, vault, anna, bo)
    leave(database, bo, clock.today())

    void(database, vault, anna)

    with database.transaction() as session:
        assert [held_role.id for held_role in lock_open_roles(session, anna)] == [task.id]


def test_role_is_marked_first_after_merge_is_voided(database: Database, vault: Vault) -> None:
    anna = seed_member(database, vault)
    bo = seed_member(database, vault, phone=None)
    create_role(database, role_request(anna))
    merge(database, vault, anna, bo)
    later = create_role(database, role_request(bo, role="mentor")).value
    assert not later.first

    void(database, vault, anna)

    with database.read_only() as session:
        assert get_row(session, HeldRole, later.id).first


def test_voiding_merge_keeps_later_changes(database: Database, vault: Vault) -> None:
    anna = seed_member(database, vault)
    bo = seed_member(database, vault, phone=None)
    merge(database, vault, anna, bo)
    with database.transaction() as session:
        update_member(
            session, locked(session, Member, bo), MemberPatch(phone="+46701234567"), vault
        )

    void(database, vault, anna)

    assert state(database, vault, bo)["phone"] == "+46701234567"


def test_voiding_merge_counts_days_from_own_join_date(database: Database, vault: Vault) -> None:
    anna, bo = (seed_member(database, vault, joined_on=date(2024, 5, 6)) for _ in range(2))
    task = create_role(database, role_request(anna, started_on=date(2024, 5, 16))).value
    merge(database, vault, anna, bo)
    with database.transaction() as session:
        correction = CorrectionRequest(joined_on=date(2024, 5, 1))
        correct_membership(session, lock_tree(session), locked(session, Member, bo), correction, {})
        assert get_row(session, HeldRole, task.id).days_since_joined == 15

    void(database, vault, anna)

    with database.read_only() as session:
        assert get_row(session, HeldRole, task.id).days_since_joined == 10


def test_each_voided_merge_publishes_the_next_revision(database: Database, vault: Vault) -> None:
    anna = seed_member(database, vault)
    bo = seed_member(database, vault)

    for revision in (1, 2):
        merge(database, vault, anna, bo)
        void(database, vault, anna)

        events = dict(published_events(database))
        assert events["merge_voided"]["revision"] == revision
        assert events["member_joined"]["revision"] == revision


def test_merge_can_still_be_voided_on_day_30(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    anna = seed_member(database, vault)
    bo = seed_member(database, vault)
    merge(database, vault, anna, bo)
    today: date = clock.today()
    monkeypatch.setattr(clock, "today", lambda: today + timedelta(days=30))

    with database.transaction() as session:
        delete_old_details(session)
        assert session.get(MergeDetails, anna) is not None

    assert void(database, vault, anna)


def test_merge_cannot_be_voided_after_30_days(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    anna = seed_member(database, vault)
    bo = seed_member(database, vault)
    merge(database, vault, anna, bo)
    today: date = clock.today()
    monkeypatch.setattr(clock, "today", lambda: today + timedelta(days=31))
    with database.transaction() as session:
        delete_old_details(session)

    with pytest.raises(Conflict, match="30 days"):
        void(database, vault, anna)


def test_chained_merges_must_be_voided_in_reverse_order(database: Database, vault: Vault) -> None:
    anna, bo, cilla = (seed_member(database, vault) for _ in range(3))
    merge(database, vault, anna, bo)
    merge(database, vault, bo, cilla)

    with pytest.raises(Conflict, match="Void that merge first"):
        void(database, vault, anna)

    assert void(database, vault, bo)
    assert void(database, vault, anna)


def test_merge_cannot_be_voided_before_a_later_one_into_the_same_member(
    database: Database, vault: Vault
) -> None:
    anna, bo, cilla = (seed_member(database, vault) for _ in range(3))
    merge(database, vault, bo, anna)
    merge(database, vault, cilla, anna)

    with pytest.raises(Conflict) as refusal:
        void(database, vault, bo)

    assert refusal.value.code == "later_merge_exists"


def test_voiding_merges_latest_first_restores_the_target(database: Database, vault: Vault) -> None:
    def seed(interests: list[str], years_paid: int) -> UUID:
        member_id = seed_member(database, vault)
        with database.transaction() as session:
            member = locked(session, Member, member_id)
            member.interests = interests
            member.paid_until = date(clock.today().year + years_paid, 12, 31)
        return member_id

    target = seed(["own"], 0)
    duplicates = [seed(["first", "shared"], 2), seed(["shared"], 1), seed(["third", "own"], 3)]
    before = state(database, vault, target)
    for duplicate in duplicates:
        merge(database, vault, duplicate, target)

    for duplicate in reversed(duplicates):
        void(database, vault, duplicate)

    after = state(database, vault, target)
    assert after["interests"] == before["interests"]
    assert after["paid_until"] == before["paid_until"]


def test_merge_cannot_be_voided_after_target_is_erased(database: Database, vault: Vault) -> None:
    anna = seed_member(database, vault)
    bo = seed_member(database, vault)
    merge(database, vault, anna, bo)
    leave(database, bo, clock.today())

    with database.transaction() as session:
        erase_member(session, vault, locked(session, Member, bo), lambda _: True)
        assert session.get(MergeDetails, anna) is None
    for member_id in (anna, bo):
        with pytest.raises(Conflict, match="has been erased"):
            void(database, vault, member_id)


def test_merging_into_former_member_ends_open_roles(database: Database, vault: Vault) -> None:
    anna = seed_member(database, vault)
    bo = seed_member(database, vault, phone=None)
    create_role(database, role_request(anna))
    create_mentorship(database, mentorship_request(seed_mentor(database, vault), anna))
    leave(database, bo, clock.today())

    def count_open_roles(member_id: UUID) -> int:
        with database.transaction() as session:
            return len(lock_open_roles(session, member_id))

    def count_open_mentorships(member_id: UUID) -> int:
        with database.transaction() as session:
            return len(lock_open_mentorships(session, member_id))

    merge(database, vault, anna, bo)
    assert count_open_roles(bo) == 0
    assert count_open_mentorships(bo) == 0
    void(database, vault, anna)
    assert count_open_roles(anna) == 1
    assert count_open_mentorships(anna) == 1


def test_undone_return_keeps_only_the_earlier_transfers_of_its_day(
    database: Database, vault: Vault
) -> None:
    bo = seed_member(database, vault, unit="1280")
    transfer(database, bo, "1281", clock.today())
    leave(database, bo, clock.today())
    with database.transaction() as session:
        request = RejoinRequest(unit="1280", joined_on=clock.today(), source="digital")
        rejoin_member(session, load_tree(session), locked(session, Member, bo), request)
    transfer(database, bo, "1282", clock.today())

    with database.transaction() as session:
        void_rejoin(session, locked(session, Member, bo))
        assert session.scalars(select(Transfer.to_unit)).all() == ["1281"]


@pytest.mark.parametrize("foreign", ["1280", "1281"])
def test_voiding_needs_reach_of_both(database: Database, vault: Vault, foreign: str) -> None:
    anna, bo = (seed_member(database, vault, unit=unit) for unit in ("1280", "1281"))
    merge(database, vault, anna, bo)

    def require_access(unit: str) -> None:
        if unit == foreign:
            raise Forbidden("Out of reach.")

    with pytest.raises(Forbidden), database.transaction() as session:
        void_merge(session, lock_tree(session), vault, anna, require_access)


def consent(database: Database, member_id: UUID, notice_version: int) -> None:
    """Store a consent, which tests recognise by its notice version."""
    request = WillingnessRequest(tasks=True, offices=True, consent_at=clock.now())
    with database.transaction() as session:
        set_consent(session, locked(session, Member, member_id), request, notice_version)


def consents(database: Database) -> dict[UUID, int | None]:
    with database.read_only() as session:
        return {row.member_id: row.notice_version for row in session.scalars(select(TaskConsent))}


@pytest.mark.parametrize("consenting", [(0,), (2,), (2, 0, 1), (0, 1, 2)])
def test_voiding_merges_returns_each_members_own_consent(
    database: Database, vault: Vault, consenting: tuple[int, ...]
) -> None:
    ids = [seed_member(database, vault) for _ in range(3)]
    for number in consenting:
        consent(database, ids[number], number)
    before = consents(database)
    for duplicate_id in ids[:2]:
        merge(database, vault, duplicate_id, ids[2])
    for duplicate_id in reversed(ids[:2]):
        void(database, vault, duplicate_id)
    assert consents(database) == before


def test_consent_given_after_merge_stays_with_target(database: Database, vault: Vault) -> None:
    anna = seed_member(database, vault)
    bo = seed_member(database, vault)
    consent(database, anna, 1)
    merge(database, vault, anna, bo)
    consent(database, bo, 2)
    void(database, vault, anna)
    assert consents(database) == {anna: 1, bo: 2}


def test_voiding_merge_reopens_the_mentorship_it_ended(database: Database, vault: Vault) -> None:
    mentor = seed_mentor(database, vault)
    anna = seed_member(database, vault)
    bo = seed_member(database, vault)
    for mentee_id in (anna, bo):
        create_mentorship(database, mentorship_request(mentor, mentee_id))
    merge(database, vault, anna, bo)
    void(database, vault, anna)
    with database.transaction() as session:
        assert {mentorship.mentee_id for mentorship in lock_open_mentorships(session, mentor)} == {
            anna,
            bo,
        }


def test_merged_members_have_one_first_role_until_the_undo(
    database: Database, vault: Vault
) -> None:
    def is_first(role: HeldRole) -> bool:
        with database.read_only() as session:
            return get_row(session, HeldRole, role.id).first

    anna = seed_member(database, vault)
    bo = seed_member(database, vault, phone=None)
    earlier = create_role(database, role_request(anna)).value
    next_day = earlier.started_on + timedelta(days=1)
    later = create_role(database, role_request(bo, role="mentor", started_on=next_day)).value

    merge(database, vault, anna, bo)
    assert is_first(earlier)
    assert not is_first(later)

    void(database, vault, anna)
    assert is_first(later)


@pytest.mark.parametrize("is_listed", [False, True])
def test_lent_value_stays_outdated_only_if_the_fee_system_was_sent_it(
    database: Database, vault: Vault, is_listed: bool
) -> None:
    anna = seed_member(database, vault, member_number="1")
    bo = seed_member(database, vault, name="Bo Berg", member_number="2", city="Lund")
    merge(database, vault, bo, anna)
    with database.transaction() as session:
        if is_listed:
            session.execute(update(UnsentChange).values(status="sent"))
        update_member(session, get_row(session, Member, anna), MemberPatch(city="Ystad"), vault)

    void(database, vault, bo)

    cities = [None, "Lund"] if is_listed else [None]
    expected = {blind_index_of(vault, anna, "city", city) for city in cities}
    with database.read_only() as session:
        assert read_replaced(session, [anna])[anna]["city"] == expected


def test_record_that_borrowed_a_member_number_has_nothing_to_send_after_the_undo(
    database: Database, vault: Vault
) -> None:
    anna = seed_member(database, vault, email=None)
    bo = seed_member(database, vault, name="Bo Berg", member_number="2", email="bo@example.se")
    merge(database, vault, bo, anna)

    void(database, vault, bo)

    with database.read_only() as session:
        assert read_replaced(session, [anna, bo]) == {}
