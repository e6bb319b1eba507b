"""Tests for concurrent sign-ups and attendance lists on PostgreSQL."""

from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select, text
from sqlalchemy.orm import Session

from infra import clock
from infra.database import Database
from infra.errors import Conflict
from services.campaign.activities.attendance import Attendance
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.queries import get_activity
from services.campaign.activities.signups import cancel_signup, sign_up_prospect
from services.campaign.member_events.use_cases import erase_members, merge_members
from tests.campaign.activities.sample_activities import (
    ANNA,
    BO,
    NOW,
    came,
    made,
    names,
    past,
    plan,
    sign_up,
)
from tests.campaign.member_events.test_leaves import LEFT, deliver
from tests.databases import copied
from tests.membership.concurrency import during
from tests.servers import PostgresServer

NAME = "campaign_signups"


@pytest.fixture(scope="module")
def shared(databases: PostgresServer) -> Iterator[Database]:
    """Yield a campaign database on PostgreSQL."""
    result = made(copied(databases, NAME, "campaign"))
    yield result
    result.close()


@pytest.fixture
def database(shared: Database, monkeypatch: pytest.MonkeyPatch) -> Database:
    """Return the shared database with no activities, and freeze the clock at `NOW`."""
    monkeypatch.setattr(clock, "now", lambda: NOW)
    with shared.transaction() as session:
        session.execute(text("TRUNCATE activity, former_member, member_departure, outbox CASCADE"))
    return shared


def planned(database: Database, **changes: Any) -> UUID:
    """Plan an activity and return its id."""
    with database.transaction() as session:
        return plan(session, **changes).id


def signing_up(activity_id: UUID, **changes: Any) -> Callable[[Session], str]:
    """Return a function that signs up as the route does and returns the status."""

    def work(session: Session) -> str:
        activity = get_activity(session, activity_id, lock=True)
        return sign_up(session, activity, **changes).status

    return work


def coming(activity_id: UUID, *members: UUID) -> Callable[[Session], None]:
    """Return a function that records attendance as the route does."""

    def work(session: Session) -> None:
        came(session, get_activity(session, activity_id, lock=True), *members)

    return work


def test_race_for_last_place_puts_loser_on_waiting_list(database: Database) -> None:
    activity_id = planned(database, limit=1)

    second = during(database, signing_up(activity_id), signing_up(activity_id))

    assert second.result() == "waiting"


def test_concurrent_requests_do_not_exceed_capacity(database: Database) -> None:
    activity_id = planned(database, limit=5)

    def sign_one_up(_: int) -> str:
        with database.transaction() as session:
            return signing_up(activity_id)(session)

    with ThreadPoolExecutor(8) as pool:
        result = list(pool.map(sign_one_up, range(24)))

    assert (result.count("signed_up"), result.count("waiting")) == (5, 19)
    with database.read_only() as session:
        numbers = session.scalars(select(Signup.number).order_by(Signup.number)).all()
    assert numbers == list(range(1, 25))


def test_concurrent_public_signups_get_distinct_numbers(database: Database) -> None:
    activity_id = planned(database, open=True)

    def sign_up_publicly(session: Session) -> None:
        sign_up_prospect(session, activity_id, uuid4(), uuid4())
        session.flush()

    during(database, sign_up_publicly, sign_up_publicly).result()

    with database.read_only() as session:
        assert sorted(session.scalars(select(Signup.number))) == [1, 2]


def test_concurrent_requests_with_same_id_create_one_signup(database: Database) -> None:
    activity_id = planned(database)
    same = signing_up(activity_id, id=uuid4(), member_id=ANNA)

    during(database, same, same).result()

    with database.read_only() as session:
        assert len(session.scalars(select(Signup)).all()) == 1


def test_freed_place_goes_to_waiting_list_before_concurrent_request(database: Database) -> None:
    activity_id = planned(database, limit=1)
    with database.transaction() as session:
        activity = get_activity(session, activity_id, lock=True)
        holder, waiting = (sign_up(session, activity).id for _ in range(2))

    def give_up(session: Session) -> None:
        cancel_signup(session, get_activity(session, activity_id, lock=True), holder)

    assert during(database, give_up, signing_up(activity_id)).result() == "waiting"
    with database.read_only() as session:
        assert session.get_one(Signup, waiting).status == "signed_up"


def test_concurrent_attendance_lists_are_both_counted(database: Database) -> None:
    activity_id = planned(database, **past())
    first, second = coming(activity_id, ANNA, BO), coming(activity_id, BO, uuid4())

    during(database, first, second).result()

    with database.read_only() as session:
        activity = session.get_one(Activity, activity_id)
        assert (activity.members, activity.version) == (3, 3)
        assert names(session).count("activity_attended") == 3


def test_erasure_removes_concurrently_recorded_attendance(
    database: Database,
) -> None:
    activity_id = planned(database, **past())

    def erase(session: Session) -> None:
        erase_members(session, {ANNA})

    during(database, coming(activity_id, ANNA, BO), erase).result()

    with database.read_only() as session:
        assert session.get_one(Activity, activity_id).members == 2
        assert session.scalars(select(Attendance.member_id)).all() == [BO]


@pytest.mark.parametrize("list_first", [True, False])
def test_member_merged_while_attendance_is_recorded_counts_once(
    database: Database, list_first: bool
) -> None:
    activity_id = planned(database, **past())
    with database.transaction() as session:
        coming(activity_id, BO)(session)

    def merge(session: Session) -> None:
        merge_members(session, ANNA, BO)

    works = (coming(activity_id, ANNA), merge)
    during(database, *(works if list_first else works[::-1])).result()

    with database.read_only() as session:
        assert session.get_one(Activity, activity_id).members == 1
        assert session.scalars(select(Attendance.member_id)).all() == [BO]


def test_concurrent_id_reuse_across_activities_raises_conflict(database: Database) -> None:
    one_id = uuid4()
    first, second = (signing_up(planned(database), id=one_id) for _ in range(2))
    with pytest.raises(Conflict):
        during(database, first, second).result()


def test_signup_during_leave_is_cancelled(database: Database) -> None:
    activity_id = planned(database)

    def leave(session: Session) -> None:
        deliver(session, LEFT)

    during(database, signing_up(activity_id, member_id=ANNA), leave).result()

    with database.read_only() as session:
        assert session.scalars(select(Signup.status)).all() == ["cancelled"]
