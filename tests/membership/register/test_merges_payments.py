"""An undone merge gives each record the payments that were made for it."""

from collections.abc import Callable
from datetime import date
from uuid import UUID

import pytest

from infra.database import Database
from infra.localisation import clock
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.merging.snapshots import MergeDetails
from tests.membership.factories.changes import Changes
from tests.membership.factories.members import stored_member

LAST, THIS, NEXT = (date(clock.today().year + years, 12, 31) for years in (-1, 0, 1))


@pytest.fixture
def do(database: Database, vault: Vault) -> Changes:
    return Changes(database, vault)


def merged_pair(do: Changes, of_duplicate: date) -> tuple[UUID, UUID]:
    anna, bo = do.join(paid_until=LAST), do.join(paid_until=of_duplicate)
    do.merge(bo, anna)
    return anna, bo


def pay_by_hand(do: Changes, member_id: UUID, day: date) -> None:
    do.edit(member_id, paid_until=day)


def pay_by_file(do: Changes, member_id: UUID, day: date) -> None:
    do.apply_row(member_id, paid_until=str(day))


def paid(do: Changes, *ids: UUID) -> list[date | None]:
    return [stored_member(do.database, member_id).paid_until for member_id in ids]


@pytest.mark.parametrize("pay", [pay_by_hand, pay_by_file])
@pytest.mark.parametrize("of_duplicate", [THIS, NEXT])
def test_payment_for_a_period_that_the_duplicate_has_paid_is_kept(
    do: Changes, pay: Callable[..., object], of_duplicate: date
) -> None:
    anna, bo = merged_pair(do, of_duplicate)
    pay(do, anna, THIS)
    do.void_merge(bo)
    assert paid(do, anna, bo) == [THIS, of_duplicate]


@pytest.mark.parametrize(("corrected", "own"), [(THIS, LAST), (None, None)])
def test_payment_that_is_taken_back_does_not_return(
    do: Changes, corrected: date | None, own: date | None
) -> None:
    anna, bo = merged_pair(do, THIS)
    do.edit(anna, paid_until=NEXT)
    do.correct_fee(anna, corrected)
    do.void_merge(bo)
    assert paid(do, anna, bo) == [own, THIS]


@pytest.mark.parametrize("payment", [THIS, NEXT])
def test_merge_made_by_format_2_keeps_a_later_payment(do: Changes, payment: date) -> None:
    anna, bo = merged_pair(do, THIS)
    with do.database.transaction() as session:
        merge = session.get_one(MergeDetails, bo)
        snapshot = do.vault.decrypt_as(dict, merge.details)
        del snapshot["target_matches"]
        for side in ("duplicate", "target"):
            snapshot[side] = {key: snapshot[side][key] for key in ("personal", "columns")}
        merge.details = do.vault.encrypt(snapshot)

    do.edit(anna, paid_until=payment)
    do.void_merge(bo)

    assert paid(do, anna, bo) == [payment, THIS]


@pytest.mark.parametrize("has_paid", [False, True])
def test_member_whom_the_merge_confirmed_stays_so_only_after_a_payment(
    do: Changes, has_paid: bool
) -> None:
    anna, bo = do.join(), do.join(paid_until=THIS)
    with do.database.transaction() as session:
        session.get_one(Member, anna).confirmed_at = None
    do.merge(bo, anna)
    if has_paid:
        pay_by_file(do, anna, THIS)

    do.void_merge(bo)

    assert (stored_member(do.database, anna).confirmed_at is not None) == has_paid
