"""Tests departures that are scheduled for a later day."""

from collections.abc import Callable
from datetime import timedelta
from uuid import UUID

import pytest
from sqlalchemy import select, update

from infra import clock
from infra.database import Database
from infra.database.change_log import ChangeEntry
from infra.domain.correspondence.weeks import Group, WeekRequest
from infra.domain.organisation.units import load_tree
from infra.errors import Forbidden, Invalid
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.correspondence.weeks import count_people
from services.membership.register.scheduled_departures import (
    cancel_departure,
    confirm_departure,
    end_due_memberships,
    pause_departures,
    schedule_departure,
)
from services.membership.roles.models import HeldRole
from tests.membership.client import Client
from tests.membership.concurrency import locked
from tests.membership.factories.changes import Changes
from tests.membership.factories.held_roles import create_role, role_request
from tests.membership.factories.members import (
    leave,
    published_events,
    seed_member,
    stored_member,
    transfer,
)
from tests.membership.factories.officers import acting, officer

NOW = clock.now()
DAY = clock.day_of(NOW) + timedelta(days=10)
Travel = Callable[[int], None]


@pytest.fixture
def travel(monkeypatch: pytest.MonkeyPatch) -> Travel:
    """Move the clock to noon, this many days after the scheduled day."""
    noon = NOW.replace(year=DAY.year, month=DAY.month, day=DAY.day, hour=12)
    return lambda days: monkeypatch.setattr(clock, "now", lambda: noon + timedelta(days=days))


def schedule(database: Database, member_id: UUID, days: int = 0, reason: str = "unpaid") -> None:
    with database.transaction() as session:
        member = locked(session, Member, member_id)
        schedule_departure(session, member, DAY + timedelta(days=days), reason)


def run_job(database: Database) -> int:
    with database.transaction() as session:
        return end_due_memberships(session)


@pytest.mark.parametrize("days_down", [0, 40])
def test_departure_takes_effect_once_with_its_own_day(
    database: Database, vault: Vault, travel: Travel, days_down: int
) -> None:
    member_id = seed_member(database, vault)
    schedule(database, member_id)
    travel(-1)
    assert (run_job(database), published_events(database)) == (0, [])

    travel(days_down)
    assert (run_job(database), run_job(database)) == (1, 0)

    [(name, data)] = published_events(database)
    assert (name, data["left_on"], data["reason"]) == ("member_left", str(DAY), "unpaid")


def test_cancelled_or_overtaken_departure_does_nothing(
    database: Database, vault: Vault, travel: Travel
) -> None:
    cancelled, returned = (seed_member(database, vault) for _ in range(2))
    for member_id in (cancelled, returned):
        schedule(database, member_id)
    with database.transaction() as session:
        cancel_departure(session, locked(session, Member, cancelled))
    Changes(database, vault).leave(returned)
    Changes(database, vault).void_departure(returned)

    travel(0)
    assert run_job(database) == 0


def test_merge_keeps_the_scheduled_departure(database: Database, vault: Vault) -> None:
    duplicate, target = (seed_member(database, vault) for _ in range(2))
    schedule(database, duplicate)

    Changes(database, vault).merge(duplicate, target)
    assert stored_member(database, target).leaves_on == DAY
    Changes(database, vault).void_merge(duplicate)
    assert [stored_member(database, each).leaves_on for each in (duplicate, target)] == [DAY, None]


def test_late_transfer_moves_the_departure(
    database: Database, vault: Vault, travel: Travel
) -> None:
    member_id = seed_member(database, vault)
    schedule(database, member_id)
    travel(2)
    transfer(database, member_id, "1281", clock.today())

    assert run_job(database) == 1
    assert stored_member(database, member_id).left_on == clock.today()


def test_role_holder_waits_for_the_chair_of_their_highest_role(
    database: Database, vault: Vault, travel: Travel
) -> None:
    holder, volunteer = (seed_member(database, vault) for _ in range(2))
    for member_id in (holder, volunteer):
        schedule(database, member_id)
    create_role(database, role_request(volunteer, role="mentor"))
    for unit in ("1280", "skane"):
        create_role(database, role_request(holder, role="treasurer", unit=unit))

    def asked() -> dict[str, tuple[Group, UUID | None]]:
        with database.read_only() as session:
            request = WeekRequest(unit="skane", children=True)
            facts = count_people(session, load_tree(session), request).items
        return {each.unit: (each.leaving, each.leaving_id) for each in facts if each.leaving}

    travel(3)
    assert run_job(database) == 1
    assert asked() == {"skane": (Group(count=1, first_on=DAY), holder)}
    leave(database, holder, DAY)
    assert asked() == {}


def test_only_who_could_appoint_schedules_for_an_officer(database: Database, vault: Vault) -> None:
    chair, registrar = (officer(database, vault, role, "1280") for role in ("chair", "registrar"))

    with acting(registrar, "1280", "registrar"), pytest.raises(Forbidden):
        schedule(database, chair)


@pytest.mark.parametrize(
    ("days", "reason", "field"),
    [
        (-10, "unpaid", "left_on"),
        (800, "unpaid", "left_on"),
        (0, "death", "reason"),
        (0, "exclusion", "reason"),
    ],
)
def test_impossible_schedule_is_refused(
    database: Database, vault: Vault, days: int, reason: str, field: str
) -> None:
    with pytest.raises(Invalid) as refusal:
        schedule(database, seed_member(database, vault), days, reason)

    assert list(refusal.value.errors) == [field]


def test_profile_shows_the_schedule_until_it_is_cancelled(membership: Client) -> None:
    path = f"/members/{membership.post_member()['id']}"

    def shown() -> tuple[str, str | None, str | None]:
        profile = membership.with_purpose(f"{path}/profile").json()
        return profile["status"], profile["leaves_on"], profile["reason"]

    membership.post(f"{path}/leave/schedule", {"left_on": str(DAY), "reason": "own_request"})
    assert shown() == ("member", str(DAY), "own_request")
    membership.post(f"{path}/leave/cancel", {})
    assert shown() == ("member", None, None)


def alerted_chairs(database: Database) -> list[list[str]]:
    with database.transaction() as session:
        pause_departures(session, load_tree(session))
    return [
        data["chair_ids"] for name, data in published_events(database) if name == "chairs_alerted"
    ]


@pytest.mark.parametrize("loss", ["left", "erased", "moved", "member_moved", "role", "old_release"])
def test_departure_waits_for_the_nearest_chair_when_its_author_loses_the_right(
    database: Database, vault: Vault, travel: Travel, loss: str
) -> None:
    author = officer(database, vault, "registrar", "1280")
    chair, member_id = officer(database, vault, "chair", "skane"), seed_member(database, vault)
    with acting(author, "1280", "registrar"):
        schedule(database, member_id)
    assert alerted_chairs(database) == []
    if loss in ("left", "erased"):
        leave(database, author, clock.today(), "exclusion")
    if loss == "erased":
        Changes(database, vault).erase(author)
    if loss in ("moved", "member_moved"):
        transfer(database, author if loss == "moved" else member_id, "1281", clock.today())
    with database.transaction() as session:
        if loss == "role":
            session.execute(update(HeldRole).filter_by(member_id=author).values(role="treasurer"))
        if loss == "old_release":
            session.get_one(Member, member_id).leaving_reason = "exclusion"

    travel(5)
    assert run_job(database) == 0
    assert alerted_chairs(database) == alerted_chairs(database) == [[str(chair)]]
    with acting(chair, "skane", "chair"), database.transaction() as session:
        confirm_departure(session, locked(session, Member, member_id))
    assert run_job(database) == 1
    assert stored_member(database, member_id).left_on == DAY
    with database.read_only() as session:
        entry = session.scalars(select(ChangeEntry).filter_by(record=str(member_id))).one()
        assert (entry.effect, entry.actor_id) == ("membership_ended", chair)
