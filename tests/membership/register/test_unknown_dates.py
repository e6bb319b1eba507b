"""Tests joining days, birth dates and fees of which only a part is known."""

from collections import Counter
from datetime import date
from typing import Any
from uuid import UUID

import pytest
from sqlalchemy import exists, select

from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.validation.partial_dates import LONG_AGO, PartialDate
from infra.validation.schema import schema_of
from services.membership.member_details.member import Member
from services.membership.member_details.schemas import MemberPatch
from services.membership.member_details.vault import Vault
from services.membership.privacy.export import export_member
from services.membership.privacy.history import membership_history
from services.membership.register.corrections import CorrectionRequest, correct_membership
from services.membership.register.merging.merges import merge_members
from services.membership.register.updates import update_member
from services.membership.welcome.call_conditions import awaiting_welcome_condition
from services.metrics.counting import goal_rules, schemas
from tests.membership.concurrency import locked
from tests.membership.factories.members import create_member, published_events, stored_member

pytestmark = pytest.mark.slow

DAY = date(2024, 5, 3)
RULES: dict[str, Any] = {
    "member_joined": (schemas.JoinedData, goal_rules.member_joined),
    "membership_voided": (schemas.VoidedMembershipData, goal_rules.membership_voided),
    "member_merged": (schemas.MergedData, goal_rules.member_merged),
}
COUNTS: dict[PartialDate | None, set[tuple[str, date]]] = {
    None: {("members", LONG_AGO)},
    "2023": {("members", date(2023, 1, 1)), ("recruited.digital", date(2023, 1, 1))},
    DAY: {("members", DAY), ("recruited.digital", DAY), ("welcome_call.due", DAY)},
}


def counted(database: Database) -> dict[tuple[str, date], int]:
    """Apply the rules of metrics to the published events."""
    counts: Counter[tuple[str, date]] = Counter()
    for name, data in published_events(database):
        if name in RULES:
            cls, rule = RULES[name]
            for increment in rule(schema_of(cls, ignore_unknown=True).load(data)):
                counts[increment.measure, increment.day] += increment.amount
    return {key: count for key, count in counts.items() if count}


def correct(database: Database, member_id: UUID, joined_on: PartialDate | None) -> None:
    with database.transaction() as session:
        member = locked(session, Member, member_id)
        request = CorrectionRequest(joined_on=joined_on)
        correct_membership(session, load_tree(session), member, request, {})


def test_counters_follow_corrections_both_ways(database: Database, vault: Vault) -> None:
    member = create_member(database, vault, joined_on=DAY)
    for joined_on in (None, "2023", DAY, "2023", None, DAY):
        correct(database, member.id, joined_on)
        assert counted(database) == dict.fromkeys(COUNTS[joined_on], 1)


@pytest.mark.parametrize("joined_on", [None, "2023"])
def test_member_without_exact_day_is_counted_until_merged(
    database: Database, vault: Vault, joined_on: str | None
) -> None:
    duplicate = create_member(database, vault, joined_on=joined_on, birth_date=date(1980, 1, 2))
    assert counted(database) == dict.fromkeys(COUNTS[joined_on], 1)
    target = create_member(database, vault, joined_on=DAY, birth_date="1980")

    with database.transaction() as session:
        merge_members(session, vault, duplicate.id, target.id, lambda _: None)

    assert counted(database) == dict.fromkeys(COUNTS[DAY], 1)
    assert vault.decrypt(stored_member(database, target.id).personal)["birth_date"] == "1980-01-02"


@pytest.mark.parametrize("joined_on", [None, f"{clock.today():%Y-%m}"])
def test_inexact_joining_day_is_never_shown_or_welcomed(
    database: Database, vault: Vault, joined_on: str | None
) -> None:
    member = create_member(database, vault, joined_on=joined_on)

    [(_, event)] = [
        published_event
        for published_event in published_events(database)
        if published_event[0] == "member_joined"
    ]
    assert event.get("joined_on") == joined_on
    assert event["imported_on"] == str(clock.today())
    with database.read_only() as session:
        tree = load_tree(session)
        export = export_member(session, vault, member.id)["member"]
        assert isinstance(export, dict)
        assert export["joined_on"] == joined_on
        assert [entry.on for entry in membership_history(session, tree, member)] == [joined_on]
        assert not session.scalar(select(exists().where(awaiting_welcome_condition())))


def test_year_does_not_replace_day_within_it(database: Database, vault: Vault) -> None:
    days = {"joined_on": DAY, "birth_date": date(1980, 1, 2), "paid_until": date(2025, 6, 30)}
    member_id = create_member(database, vault, **days).id

    def patched(**changes: Any) -> Member:
        with database.transaction() as session:
            member = locked(session, Member, member_id)
            update_member(session, member, MemberPatch(**changes), vault)
            return member

    correct(database, member_id, "2024")
    member = patched(birth_date="1980", paid_until="2025")
    assert member.joined == DAY
    assert vault.decrypt(member.personal)["birth_date"] == "1980-01-02"
    assert member.paid_until == date(2025, 6, 30)
    member = patched(birth_date="1981", paid_until="2026")
    assert member.joined == DAY
    assert vault.decrypt(member.personal)["birth_date"] == "1981"
    assert member.paid_until == date(2026, 12, 31)
