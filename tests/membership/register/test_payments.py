"""Tests that no payment is lost, who owes the fee, and the way back for those who pay late."""

from contextlib import suppress
from datetime import date, timedelta
from itertools import count
from uuid import UUID

import pytest
from hypothesis import HealthCheck, example, given, settings
from hypothesis import strategies as st
from sqlalchemy import select

from infra.core.errors import Conflict, Invalid
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.security.caller import Caller
from services.membership.member_details.member import Member
from services.membership.member_details.revisions import revision_of
from services.membership.member_details.vault import Vault
from services.membership.register.fees import payments
from services.membership.register.fees.payments import reinstate
from services.membership.register.lists.named_lists import on_list_condition
from services.membership.register.rejoining import RejoinRequest, rejoin_member
from services.membership.welcome.call_lists import list_statement
from tests.membership.concurrency import locked
from tests.membership.factories.changes import LEFT, Changes
from tests.membership.factories.fee_files import preview_rows, read_fee_list
from tests.membership.factories.members import leave, published_events, stored_member
from tests.membership.factories.uploads import OPERATOR
from tests.support.example_counts import examples

pytestmark = pytest.mark.slow

DAYS = [date(clock.today().year + n, 12, 31) for n in (-1, 0, 1)]
OLD, PAID, NEXT = DAYS
TREASURER = Caller("treasurer", frozenset({"membership:fees", "membership:names"}), "1280", 0)
WAYS = ("put", "patch", "fee file", "member file")
CHANGES = ("unpaid", "own_request", "rejoin", "reinstate", "merge")


class Fees(Changes):
    def pay(self, way: str, member_id: UUID, day: date) -> bool:
        """Send a payment, and return whether it was accepted."""
        if way == "patch":
            self.edit(member_id, paid_until=day)
        elif way == "put":
            with self.database.transaction() as session:
                member = locked(session, Member, member_id)
                payments.set_fee(session, self.vault, member, payments.FeeRequest(paid_until=day))
        else:
            caller = TREASURER if way == "fee file" else OPERATOR
            upload = preview_rows(self, [{"id": member_id, "paid_until": day}], caller)
            return not (upload.state.counts.rejected or upload.apply().state.counts.rejected)
        return True

    def reinstate(self, member_id: UUID) -> None:
        self._run_on(reinstate, member_id)

    def return_on(self, member_id: UUID, day: date) -> None:
        request = RejoinRequest(unit="1280", joined_on=day, source="digital")
        self._run_on(rejoin_member, member_id, request)

    def exempt(self, member_id: UUID) -> None:
        with self.database.transaction() as session:
            member = locked(session, Member, member_id)
            payments.set_exemption(session, member, payments.Exemption(is_fee_exempt=True))

    def read(self, member_id: UUID) -> Member:
        return stored_member(self.database, member_id)


@pytest.fixture
def do(database: Database, vault: Vault) -> Fees:
    return Fees(database, vault)


STEP = st.tuples(st.sampled_from(WAYS + CHANGES), st.integers(0, 2), st.sampled_from(DAYS))


@settings(max_examples=examples(80), suppress_health_check=[HealthCheck.function_scoped_fixture])
@given(steps=st.lists(STEP, min_size=8, max_size=20))
@example(steps=[("put", 0, NEXT), *((way, 0, OLD) for way in (*WAYS, "unpaid", "rejoin", "merge"))])
def test_latest_accepted_payment_stays(do: Fees, steps: list[tuple[str, int, date]]) -> None:
    accepted: dict[UUID, list[date]] = {do.join(): [] for _ in range(3)}
    calendar = (LEFT + timedelta(days=n) for n in count())
    for step, n, day in steps:
        member, other = (list(accepted)[index % len(accepted)] for index in (n, n + 1))
        with suppress(Conflict):
            if step in WAYS:
                if do.pay(step, member, day):
                    accepted[member].append(day)
            elif step == "rejoin":
                do.return_on(member, next(calendar))
            elif step == "reinstate":
                do.reinstate(member)
            elif step != "merge":
                leave(do.database, member, next(calendar), step)
            elif member != other:
                do.merge(member, other)
                accepted[other] += accepted.pop(member)
        for member_id, days in accepted.items():
            assert do.read(member_id).paid_until == max(days, default=None)


def test_only_a_correction_lowers_or_removes_a_payment(do: Fees) -> None:
    member = do.join(paid_until=NEXT)
    with pytest.raises(Invalid):
        do.edit(member, paid_until=None)
    for day in (PAID, None):
        do.correct_fee(member, day)
        assert do.read(member).paid_until == day


def test_undoing_a_merge_keeps_a_payment_that_extended_the_paid_period(do: Fees) -> None:
    target = do.join(paid_until=OLD)
    duplicate = do.join(paid_until=PAID)
    do.merge(duplicate, target)
    do.edit(target, paid_until=NEXT)

    do.void_merge(duplicate)

    assert do.read(target).paid_until == NEXT
    assert do.read(duplicate).paid_until == PAID


def test_undoing_a_merge_keeps_the_payment_of_an_earlier_duplicate(do: Fees) -> None:
    target, first, second = (do.join(paid_until=paid_until) for paid_until in (OLD, PAID, NEXT))
    do.merge(first, target)
    do.merge(second, target)

    do.void_merge(second)

    assert do.read(target).paid_until == PAID


def test_merging_and_undoing_does_not_hide_a_lowered_fee(do: Fees) -> None:
    target = do.join(paid_until=NEXT)
    duplicate = do.join(paid_until=NEXT)
    do.correct_fee(duplicate, None)
    do.merge(duplicate, target)
    assert do.read(target).fee_lowered_from == NEXT
    do.correct_fee(target, None)

    do.void_merge(duplicate)

    assert do.read(target).fee_lowered_from == NEXT
    assert do.read(duplicate).fee_lowered_from == NEXT


@pytest.mark.parametrize("way", WAYS)
def test_late_payer_awaits_reinstatement(do: Fees, way: str) -> None:
    member = do.join(name="Sune Sen")
    leave(do.database, member, LEFT, "unpaid")
    with pytest.raises(Conflict):
        do.reinstate(member)

    assert do.pay(way, member, PAID)
    assert read_fee_list(do, "to_reinstate") == ["Sune Sen"]
    do.reinstate(member)

    assert read_fee_list(do, "paid") == ["Sune Sen"]
    assert do.read(member).previous_left_on is None


@pytest.mark.parametrize("reason", ["own_request", "death", "exclusion"])
def test_payment_reinstates_nobody_who_left_for_another_reason(do: Fees, reason: str) -> None:
    member = do.join(paid_until=PAID)
    leave(do.database, member, LEFT, reason)

    with pytest.raises(Conflict):
        do.reinstate(member)


def test_fee_of_somebody_who_has_resigned_can_be_taken_back_but_not_raised(do: Fees) -> None:
    member_id = do.join(paid_until=PAID)
    leave(do.database, member_id, LEFT, "own_request")

    def correct(day: date | None) -> None:
        with do.database.transaction() as session:
            member = locked(session, Member, member_id)
            correction = payments.FeeRequest(paid_until=day, revision=revision_of(member))
            payments.set_fee(session, do.vault, member, correction)

    with pytest.raises(Conflict, match="Refund it"):
        correct(NEXT)
    correct(None)
    assert do.read(member_id).paid_until is None


def test_lists_and_calls_agree_on_who_owes(any_database: Database, vault: Vault) -> None:
    do = Fees(any_database, vault)
    do.join(name="Pia", paid_until=PAID)
    debtor = do.join(name="Nils")
    do.exempt(do.join(name="Hedda"))
    do.exempt(do.join(name="Liv", unit="1281"))
    do.join(name="Ulla", unit="1281")

    with any_database.read_only() as session:
        calls = session.execute(list_statement(load_tree(session), "SE", "fees"))
        assert [person.id for person in calls] == [debtor]
        unpaid = select(Member.id).where(on_list_condition("unpaid"))
        assert session.scalars(unpaid).all() == [debtor]
    assert read_fee_list(do, "never_paid") == read_fee_list(do, "lapsed") == ["Nils"]
    assert read_fee_list(do, "exempt") == ["Hedda", "Liv"]
    assert read_fee_list(do, "unknown") == ["Ulla"]


def test_merge_keeps_only_a_current_exemption(do: Fees) -> None:
    target, former, current = (do.join() for _ in range(3))
    do.exempt(former)
    do.exempt(current)
    do.leave(former)

    for duplicate, is_exempt in ((former, False), (current, True)):
        do.merge(duplicate, target)
        assert do.read(target).is_fee_exempt == is_exempt


@pytest.mark.parametrize("way", WAYS)
def test_late_payment_for_a_past_year_is_kept_but_reinstates_nobody(do: Fees, way: str) -> None:
    member = do.join(name="Sune Sen")
    leave(do.database, member, LEFT, "unpaid")

    assert do.pay(way, member, OLD)
    assert do.pay(way, member, OLD)

    assert do.read(member).paid_until == OLD
    assert read_fee_list(do, "ended") == ["Sune Sen"]


def test_reinstating_is_published_as_a_correction(do: Fees) -> None:
    """Mail welcomes no corrected joining, and metrics counts it in place of the voided one."""
    member = do.join(paid_until=PAID)
    leave(do.database, member, LEFT, "unpaid")

    do.reinstate(member)

    (_, first), _, (name, _), (_, again) = published_events(do.database)
    assert "membership_voided" in name
    assert again["revision"] == 1
    assert again["joined_on"] == first["joined_on"]
    assert not again.get("previous_left_on")


def test_old_file_changes_nothing_after_a_merge(do: Fees) -> None:
    target = do.join(paid_until=PAID)
    do.merge(do.join(), target)

    for day in (OLD, PAID):
        assert do.apply_row(target, paid_until=str(day)) == "unchanged"


def test_nothing_ends_an_exempt_member_as_unpaid(do: Fees) -> None:
    member = do.join()
    do.exempt(member)

    with pytest.raises(Invalid):
        leave(do.database, member, LEFT, "unpaid")
    do.apply_row(member, left_on=str(LEFT), reason="unpaid")

    assert do.read(member).status == "member"


def test_distant_payment_is_refused(do: Fees) -> None:
    member = do.join(paid_until=PAID)
    for way in ("put", "patch"):
        with pytest.raises(Invalid):
            do.pay(way, member, date.max)
    with pytest.raises(Invalid):
        do.join(paid_until=date.max)
    # A file loses only the cell, and not the whole row.
    assert do.pay("member file", member, PAID.replace(year=PAID.year + 11))
    assert do.read(member).paid_until == PAID
