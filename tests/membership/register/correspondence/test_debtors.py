"""Who may be reminded of the fee, and when a reminder is due."""

from datetime import date
from uuid import UUID

import pytest

from infra.contracts.recipients import AudienceRequest
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.correspondence.debtors import list_debtors
from tests.membership.factories.changes import Changes


def test_only_overdue_members_of_branches_with_recent_fees_are_listed(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    def add(unit: str, paid_until: date | None, recorded_on: date) -> UUID:
        monkeypatch.setattr(clock, "today", lambda: recorded_on)
        return Changes(database, vault).join(
            unit=unit, joined_on=date(2024, 1, 1), paid_until=paid_until
        )

    stale = add("1281", date(2024, 12, 31), date(2026, 9, 30))
    overdue = add("1280", date(2026, 6, 30), date(2026, 10, 1))
    lapsing = add("1280", date(2025, 12, 31), date(2026, 10, 1))
    add("1280", date(2026, 10, 31), date(2026, 10, 1))
    unconfirmed = add("1280", None, date(2026, 11, 15))
    with database.transaction() as session:
        session.get_one(Member, unconfirmed).confirmed_at = None
        session.flush()
        page = list_debtors(session, load_tree(session), AudienceRequest(units=["SE"]))

    assert {*page.ids} == {overdue, lapsing, unconfirmed}
    assert page.stale == 1
    assert page.due_on[str(overdue)] == date(2026, 8, 29)
    assert page.due_on[str(lapsing)] == date(2026, 11, 1)
    assert {*page.to_end} == {stale, unconfirmed}
