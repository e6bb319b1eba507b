"""Tests the path from prospect to active."""

from dataclasses import asdict
from datetime import UTC, date, datetime
from uuid import UUID, uuid4

import pytest

from infra.database import Database
from infra.database.queries import get_row
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.membership.joining.prospects.models import WITHDRAWN, Prospect
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.register.rejoining import RejoinRequest, rejoin_member
from services.membership.roles.models import HeldRole
from services.membership.welcome.calls import MemberCall
from services.membership.welcome.onboarding import CompletedTraining
from services.membership.welcome.prospect_to_active import PathResponse, describe_path
from tests.membership.concurrency import locked
from tests.membership.factories.changes import Changes
from tests.membership.factories.held_roles import create_role, role_request
from tests.membership.factories.imports import Register
from tests.membership.factories.members import create_member, leave, transfer
from tests.membership.factories.prospects import create_prospect

pytestmark = pytest.mark.slow

JOINED = date(2024, 5, 6)
LATER = date(2024, 9, 1)
ANNIVERSARY = date(2025, 5, 6)


@pytest.fixture(autouse=True)
def _today(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(clock, "today", lambda: date(2026, 11, 23))


def path(database: Database, year: int = 2024, unit: str = "SE") -> PathResponse:
    with database.read_only() as session:
        return describe_path(session, load_tree(session), unit, year)


def steps(database: Database, year: int = 2024, unit: str = "SE") -> list[int]:
    return list(asdict(path(database, year, unit).steps).values())


def take_steps(
    database: Database, member_id: UUID, day: date, *, answer: str = "reached", undone: bool = False
) -> None:
    task = create_role(database, role_request(member_id, started_on=day)).value
    with database.transaction() as session:
        get_row(session, HeldRole, task.id).voided = undone
        call = {"called_on": day, "answer": answer, "recorded_at": clock.now(), "voided": undone}
        session.add(MemberCall(id=uuid4(), member_id=member_id, who="test", **call))
        for kind in ("member_education", "activity"):
            done = {"kind": kind, "completed_on": day, "count": 0 if undone else 1}
            session.add(CompletedTraining(member_id=member_id, recorded_for=member_id, **done))


def rejoin(database: Database, member_id: UUID, day: date, unit: str = "1280") -> None:
    with database.transaction() as session:
        again = RejoinRequest(unit=unit, joined_on=day, source="digital")
        rejoin_member(session, lock_tree(session), locked(session, Member, member_id), again)


def test_steps_count_each_new_member_once_in_first_year(
    any_database: Database, vault: Vault
) -> None:
    keen, unreached, late, mistaken = (
        create_member(any_database, vault, joined_on=JOINED).id for _ in range(4)
    )
    take_steps(any_database, keen, JOINED)
    take_steps(any_database, keen, LATER)
    take_steps(any_database, unreached, date(2025, 5, 5), answer="no_reply")
    take_steps(any_database, late, ANNIVERSARY)
    take_steps(any_database, mistaken, LATER, undone=True)
    leave(any_database, late, date(2025, 6, 1))

    assert steps(any_database) == [4, 4, 1, 2, 2, 2]
    assert steps(any_database, 2025) == [0] * 6


def test_erasure_changes_no_step(database: Database, vault: Vault) -> None:
    member_id = create_member(database, vault, joined_on=JOINED).id
    take_steps(database, member_id, JOINED, answer="no_reply")
    leave(database, member_id, LATER)
    rejoin(database, member_id, ANNIVERSARY)
    take_steps(database, member_id, ANNIVERSARY)
    leave(database, member_id, date(2025, 6, 1))

    Changes(database, vault).erase(member_id)

    assert steps(database, unit="1280") == [1, 1, 0, 1, 1, 1]
    assert steps(database, 2025, "1280") == [1] * 6
    assert steps(database, 2025, "0184") == [0] * 6


def test_prospect_who_joins_is_counted_once(database: Database, vault: Vault) -> None:
    consent = datetime(2024, 3, 1, 12, tzinfo=UTC)
    joins, joins_later, withdraws, _ = (
        create_prospect(database, vault, consent_at=consent, email=f"{n}@example.se", phone=None).id
        for n in range(4)
    )
    create_member(database, vault, joined_on=JOINED, prospect_id=joins)
    create_member(database, vault, joined_on=ANNIVERSARY, prospect_id=joins_later)
    create_member(database, vault, joined_on=JOINED)
    with database.transaction() as session:
        get_row(session, Prospect, withdraws).status = WITHDRAWN

    assert steps(database)[:2] == [4, 2]
    assert steps(database, 2025)[:2] == [1, 1]
    assert steps(database, unit="0184")[:2] == [0, 0]


def test_imported_members_are_left_out_whatever_their_source(
    database: Database, vault: Vault
) -> None:
    create_member(database, vault, joined_on=JOINED, source="import")
    row = {"name": "Bo Ek", "unit": "1280", "joined_on": str(JOINED), "source": "digital"}
    Register(database, vault).add(row)

    assert path(database).imported == 2
    assert steps(database) == [0] * 6


def test_member_counts_where_they_joined(database: Database, vault: Vault) -> None:
    member = create_member(database, vault, joined_on=JOINED)
    transfer(database, member.id, "0184", LATER)

    assert [steps(database, unit=unit)[1] for unit in ("1280", "skane", "0184")] == [1, 1, 0]


def test_rejoin_is_new_only_in_a_later_year(database: Database, vault: Vault) -> None:
    member = create_member(database, vault, joined_on=JOINED)
    leave(database, member.id, LATER)
    rejoin(database, member.id, date(2024, 10, 1))
    assert steps(database)[1] == 1

    leave(database, member.id, date(2024, 11, 1))
    rejoin(database, member.id, ANNIVERSARY, "0184")

    assert steps(database)[1] == 1
    assert steps(database, 2025, "0184")[1] == 1


def test_merged_duplicate_does_not_count(database: Database, vault: Vault) -> None:
    erased, merged = (create_member(database, vault, joined_on=JOINED) for _ in range(2))
    with database.transaction() as session:
        get_row(session, Member, merged.id).status = "merged"
        get_row(session, Member, erased.id).status = "erased"

    assert steps(database)[1] == 1
