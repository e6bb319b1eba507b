"""Tests who is on each named list, and in what order."""

import unicodedata
from datetime import timedelta
from itertools import pairwise
from typing import Any, get_args
from uuid import UUID, uuid4

import pytest

from infra.contracts.recipients import AudienceCounts, AudienceRequest, MemberList
from infra.core.errors import Invalid
from infra.database import Database
from infra.database.paging import Page
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.localisation.texts.sorting import name_key
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.correspondence.audience import count_audience, list_audience
from services.membership.register.lists.list_export import export_columns, export_rows
from services.membership.register.lists.listed_members import describe_members
from services.membership.register.lists.named_lists import (
    MemberFilters,
    MemberListQuery,
    count_lists,
    list_ids,
)
from services.membership.roles.models import HeldRole
from services.membership.roles.willingness import TaskConsent
from services.membership.welcome.calls import MemberCallRequest, record_call
from services.membership.welcome.onboarding import Journey
from tests.membership.factories.members import leave, seed_member

BRANCH = "1280"


def listed(database: Database, vault: Vault, **changes: Any) -> Page[UUID]:
    with database.read_only() as session:
        query = MemberListQuery(**{"unit": BRANCH, **changes})
        return list_ids(session, load_tree(session), vault, query)


def task_of(member_id: UUID, **changes: Any) -> HeldRole:
    held = {"unit": BRANCH, "role": "mentor", "first": True, "days_since_joined": 0}
    return HeldRole(id=uuid4(), member_id=member_id, started_on=clock.today(), **held, **changes)


def test_imported_veteran_is_not_listed_as_never_came(any_database: Database, vault: Vault) -> None:
    days = (None, "1998", clock.add_months(clock.today(), -7), clock.add_months(clock.today(), -5))
    *veterans, new = (
        seed_member(any_database, vault, joined_on=day, source="import", unit="1283")
        for day in days
    )

    assert listed(any_database, vault, member_list="never_came", unit="1283").items == [new]
    with any_database.read_only() as session:
        rows = describe_members(session, load_tree(session), vault, veterans, with_details=False)
        exported = export_rows(session, load_tree(session), vault, MemberListQuery(unit="1283"))
    assert [(row.joined_on, row.next_step) for row in rows] == [(day, None) for day in days[:3]]
    assert [exported[member_id][10] for member_id in veterans] == [None, "1998", str(days[2])]


def test_lists_counts_and_audiences_agree(any_database: Database, vault: Vault) -> None:
    database = any_database
    today = clock.today()
    new = seed_member(database, vault, joined_on=today, paid_until=today, interests=["vård"])
    unpaid = seed_member(database, vault, paid_until=today - timedelta(days=61), email=None)
    came = seed_member(database, vault, source="import", paid_until=today - timedelta(days=60))
    willing, busy, former = (seed_member(database, vault) for _ in range(3))
    seed_member(database, vault, unit="1281")
    leave(database, former, today)
    with database.transaction() as session:
        session.add_all([Journey(member_id=came, first_activity_on=today), Journey(member_id=new)])
        session.add(
            TaskConsent(member_id=willing, tasks=True, offices=False, consent_at=clock.now())
        )
        session.add(TaskConsent(member_id=came, tasks=False, offices=True, consent_at=clock.now()))
        session.add_all([task_of(busy), task_of(came, ended_on=today)])
    expected = {
        "all": {new, unpaid, came, willing, busy},
        "new": {new},
        "never_came": {new, unpaid, willing, busy},
        "unpaid": {unpaid, willing, busy},
        "wants_task": {willing},
        "has_task": {busy},
        "unconfirmed": set(),
        "no_email": {unpaid},
        "left": {former},
    }

    for name, ids in expected.items():
        assert set(listed(database, vault, member_list=name).items) == ids, name
    assert listed(database, vault, interest="vård").items == [new]
    with database.read_only() as session:
        tree = load_tree(session)
        counts = count_lists(session, tree, MemberFilters(unit=BRANCH))
        assert vars(counts) == {name: len(ids) for name, ids in expected.items()}
        for name in get_args(MemberList):
            request = AudienceRequest(units=[BRANCH], member_list=name)
            reachable = expected[name] - {unpaid}
            without = expected[name] & {unpaid}
            assert set(list_audience(session, tree, request).reachable) == reachable, name
            assert count_audience(session, tree, request) == AudienceCounts(
                reachable=len(reachable), no_address=len(without), bounced_before=0
            )
        rows = describe_members(session, tree, vault, [unpaid, new, came], with_details=False)
    assert [row.next_step for row in rows] == ["fee", "welcome_call", None]


def test_next_step_is_the_first_that_is_not_done(database: Database, vault: Vault) -> None:
    today = clock.today()
    ids = [seed_member(database, vault, joined_on=today) for _ in range(6)]
    days = ("introduction_completed_on", "education_completed_on", "first_activity_on")
    with database.transaction() as session:
        for done, member_id in enumerate(ids[1:]):
            call = MemberCallRequest(called_on=today, answer="reached")
            record_call(session, session.get_one(Member, member_id), call)
            session.merge(Journey(member_id=member_id, **dict.fromkeys(days[:done], today)))
        session.add_all([task_of(ids[0]), task_of(ids[5])])
        rows = describe_members(session, load_tree(session), vault, ids, with_details=False)

    steps = ["welcome_call", "introduction", "education", "first_activity", "first_task", "done"]
    assert [row.next_step for row in rows] == steps


def test_names_sort_in_swedish_order() -> None:
    decomposed = unicodedata.normalize("NFD", "Åke")
    names = ["Ann-Sofie", "Ann Öst", "anna", "Élise", "Erik", "Ülkü", "Zara", decomposed, "Åsa"]
    names += ["Ärla", "Ørjan", "Östen"]

    assert all(name_key(first) < name_key(second) for first, second in pairwise(names))


def test_pages_by_name_skip_nobody_when_list_shrinks(database: Database, vault: Vault) -> None:
    osten, asa, zara, bo = (
        seed_member(database, vault, name=name) for name in ("Östen", "Åsa", "Zara", "Bo")
    )

    first = listed(database, vault, order="name", limit=2)
    leave(database, zara, clock.today())
    second = listed(database, vault, order="name", limit=2, cursor=first.next)

    assert first.items == [bo, zara]
    assert second.items == [asa, osten]
    assert second.next is None


@pytest.mark.parametrize(
    "change", [{"unit": "skane"}, {"cursor": "Åsa"}, {"cursor": str(UUID(int=1, version=4))}]
)
def test_name_order_refuses_large_unit_and_unknown_cursor(
    database: Database, vault: Vault, change: dict[str, str]
) -> None:
    with pytest.raises(Invalid) as refusal:
        listed(database, vault, order="name", **change)

    assert set(refusal.value.errors) == {"order" if "unit" in change else "cursor"}


def test_export_refuses_too_many_members(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("services.membership.register.lists.list_export.MAX_EXPORTED_MEMBERS", 1)
    for unit in (BRANCH, "1281"):
        seed_member(database, vault, unit=unit)

    with database.read_only() as session:
        tree = load_tree(session)
        assert len(export_rows(session, tree, vault, MemberListQuery(unit=BRANCH))) == 1
        with pytest.raises(Invalid):
            export_rows(session, tree, vault, MemberListQuery(unit="skane"))


@pytest.mark.parametrize(
    ("scope", "has_reason"), [("membership:contacts", True), ("membership:export", False)]
)
def test_export_has_the_reason_for_leaving_if_the_reader_may_see_it(
    database: Database, vault: Vault, scope: str, has_reason: bool
) -> None:
    member_id = seed_member(database, vault, unit=BRANCH)
    leave(database, member_id, clock.today(), "death")
    former_members = MemberListQuery(unit=BRANCH, member_list="left")

    with database.read_only() as session:
        columns = export_columns("left", [scope])
        rows = export_rows(session, load_tree(session), vault, former_members, columns)

    assert ("avliden" in rows[member_id]) is has_reason
