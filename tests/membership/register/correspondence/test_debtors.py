"""Who may be reminded of the fee, and when a reminder is due.

The Swedish programme has a grace period of 60 days, and a membership lapses after twelve months.
"""

from datetime import date
from typing import NamedTuple
from uuid import UUID

import pytest

from infra.contracts.recipients import AudienceRequest, DebtorPage
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.correspondence.debtors import list_debtors
from tests.membership.factories.changes import Changes

TODAY = date(2026, 11, 15)
RECENTLY = date(2026, 10, 1)
"""45 days ago. A branch's fees count as recent if it has recorded a payment since this day."""
TOO_LONG_AGO = date(2026, 9, 30)


class Debtors(NamedTuple):
    """The page of debtors on TODAY, and the ids of the members who owe the fee."""

    page: DebtorPage
    overdue: UUID
    lapsing: UUID
    unconfirmed: UUID
    stale: UUID


@pytest.fixture
def debtors(database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch) -> Debtors:
    def add(unit: str, *, paid_until: date | None, recorded_on: date) -> UUID:
        monkeypatch.setattr(clock, "today", lambda: recorded_on)
        return Changes(database, vault).join(
            unit=unit, joined_on=date(2024, 1, 1), paid_until=paid_until
        )

    # This member has lapsed, in a branch that has recorded no payment recently.
    stale = add("1281", paid_until=date(2024, 12, 31), recorded_on=TOO_LONG_AGO)
    overdue = add("1280", paid_until=date(2026, 6, 30), recorded_on=RECENTLY)
    lapsing = add("1280", paid_until=date(2025, 12, 31), recorded_on=RECENTLY)
    # This member's fee expired 15 days ago, which is within the grace period.
    add("1280", paid_until=date(2026, 10, 31), recorded_on=RECENTLY)
    # This member has not paid since joining in 2024, and so has lapsed. The clock stays on TODAY.
    unconfirmed = add("1280", paid_until=None, recorded_on=TODAY)
    with database.transaction() as session:
        session.get_one(Member, unconfirmed).confirmed_at = None
        session.flush()
        page = list_debtors(session, load_tree(session), AudienceRequest(units=["SE"]))
    return Debtors(page, overdue, lapsing, unconfirmed, stale)


def test_only_overdue_members_of_branches_with_recent_fees_are_listed(debtors: Debtors) -> None:
    assert {*debtors.page.ids} == {debtors.overdue, debtors.lapsing, debtors.unconfirmed}
    assert debtors.page.stale == 1


def test_first_reminder_is_due_when_the_grace_period_ends(debtors: Debtors) -> None:
    # The member has paid until 30 June, and 60 days later is 29 August.
    assert debtors.page.due_on[str(debtors.overdue)] == date(2026, 8, 29)


def test_second_reminder_is_due_60_days_before_the_lapse(debtors: Debtors) -> None:
    # The membership lapses on 31 December 2026, and 60 days earlier is 1 November.
    assert debtors.page.due_on[str(debtors.lapsing)] == date(2026, 11, 1)


def test_lapsed_members_can_be_ended_even_in_branch_without_recent_fees(debtors: Debtors) -> None:
    assert {*debtors.page.to_end} == {debtors.stale, debtors.unconfirmed}
