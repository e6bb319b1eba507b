"""Tests for concurrent sign-ups and attendance lists on PostgreSQL."""

from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database import Database
from services.campaign.activities.attendance import Attendance, get_attendees
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.queries import get_activity
from services.campaign.activities.signups.public_signups import sign_up_prospect
from services.campaign.activities.signups.use_cases import cancel_signup
from services.campaign.members.changes import erase_members
from services.campaign.members.merges import merge_members
from tests.campaign.factories.activities import NOW, attend, make_activity, past_times, sign_up
from tests.campaign.factories.organisation import ANNA, BO
from tests.campaign.factories.outbox import published_names
from tests.campaign.members.member_events import LEFT, deliver
from tests.support.concurrency import run_overlapping

pytestmark = pytest.mark.frozen(now=NOW)


def create_planned_activity(database: Database, **changes: Any) -> UUID:
    """Plan an activity and return its id."""
    with database.transaction() as session:
        return make_activity(session, **changes).id


def sign_up_action(activity_id: UUID, **changes: Any) -> Callable[[Session], str]:
    """Return a function that creates a sign-up for the activity and returns its status."""

    def work(session: Session) -> str:
        activity = get_activity(session, activity_id, lock=True)
        return sign_up(session, activity, **changes).status

    return work


def attend_action(activity_id: UUID, *members: UUID) -> Callable[[Session], None]:
    """Return a function that records attendance as the route does."""

    def work(session: Session) -> None:
        attend(session, get_activity(session, activity_id, lock=True), *members)

    return work


def test_race_for_last_seat_puts_loser_on_waiting_list(postgresql: Database) -> None:
    activity_id = create_planned_activity(postgresql, capacity=1)

    second = run_overlapping(postgresql, sign_up_action(activity_id), sign_up_action(activity_id))

    assert second.result() == "waiting"


def test_concurrent_requests_do_not_exceed_capacity(postgresql: Database) -> None:
    activity_id = create_planned_activity(postgresql, capacity=5)

    def sign_one_up(_: int) -> str:
        with postgresql.transaction() as session:
            return sign_up_action(activity_id)(session)

    with ThreadPoolExecutor(8) as pool:
        result = list(pool.map(sign_one_up, range(24)))

    assert result.count("signed_up") == 5
    assert result.count("waiting") == 19
    with postgresql.read_only() as session:
        numbers = session.scalars(select(Signup.number).order_by(Signup.number)).all()
    assert numbers == list(range(1, 25))


def test_concurrent_public_signups_get_distinct_numbers(postgresql: Database) -> None:
    activity_id = create_planned_activity(postgresql, open=True)

    def sign_up_publicly(session: Session) -> None:
        sign_up_prospect(session, activity_id, uuid4(), uuid4())
        session.flush()

    run_overlapping(postgresql, sign_up_publicly, sign_up_publicly).result()

    with postgresql.read_only() as session:
        assert sorted(session.scalars(select(Signup.number))) == [1, 2]


def test_concurrent_requests_with_same_id_create_one_signup(postgresql: Database) -> None:
    activity_id = create_planned_activity(postgresql)
    same = sign_up_action(activity_id, id=uuid4(), member_id=ANNA)

    run_overlapping(postgresql, same, same).result()

    with postgresql.read_only() as session:
        assert len(session.scalars(select(Signup)).all()) == 1


def test_concurrent_signup_cannot_jump_the_waiting_list(postgresql: Database) -> None:
    activity_id = create_planned_activity(postgresql, capacity=1)
    with postgresql.transaction() as session:
        activity = get_activity(session, activity_id, lock=True)
        holder, waiting = (sign_up(session, activity).id for _ in range(2))

    def give_up(session: Session) -> None:
        cancel_signup(session, get_activity(session, activity_id, lock=True), holder)

    assert run_overlapping(postgresql, give_up, sign_up_action(activity_id)).result() == "waiting"
    with postgresql.read_only() as session:
        assert session.get_one(Signup, waiting).status == "signed_up"


def test_concurrent_attendance_lists_are_both_counted(postgresql: Database) -> None:
    activity_id = create_planned_activity(postgresql, **past_times())
    first = attend_action(activity_id, ANNA, BO)
    second = attend_action(activity_id, BO, uuid4())

    run_overlapping(postgresql, first, second).result()

    with postgresql.read_only() as session:
        activity = session.get_one(Activity, activity_id)
        assert activity.members == 3
        assert activity.version == 3
        assert published_names(session).count("activity_attended") == 3


def test_erasure_removes_concurrently_recorded_attendance(
    postgresql: Database,
) -> None:
    activity_id = create_planned_activity(postgresql, **past_times())

    def erase(session: Session) -> None:
        erase_members(session, {ANNA})

    run_overlapping(postgresql, attend_action(activity_id, ANNA, BO), erase).result()

    with postgresql.read_only() as session:
        assert session.get_one(Activity, activity_id).members == 2
        assert session.scalars(select(Attendance.member_id)).all() == [BO]


@pytest.mark.parametrize("list_first", [True, False])
def test_member_merged_while_attendance_is_recorded_is_counted_once(
    postgresql: Database, list_first: bool
) -> None:
    activity_id = create_planned_activity(postgresql, **past_times())
    with postgresql.transaction() as session:
        attend_action(activity_id, BO)(session)

    def merge(session: Session) -> None:
        merge_members(session, ANNA, BO)

    works = (attend_action(activity_id, ANNA), merge)
    run_overlapping(postgresql, *(works if list_first else works[::-1])).result()

    with postgresql.read_only() as session:
        assert session.get_one(Activity, activity_id).members == 1
        assert get_attendees(session, session.get_one(Activity, activity_id)).member_ids == [BO]


def test_signup_id_cannot_be_used_for_two_activities(postgresql: Database) -> None:
    one_id = uuid4()
    first, second = (
        sign_up_action(create_planned_activity(postgresql), id=one_id) for _ in range(2)
    )
    with pytest.raises(Conflict):
        run_overlapping(postgresql, first, second).result()


def test_signup_is_cancelled_when_member_leaves_concurrently(postgresql: Database) -> None:
    activity_id = create_planned_activity(postgresql)

    def leave(session: Session) -> None:
        deliver(session, LEFT)

    run_overlapping(postgresql, sign_up_action(activity_id, member_id=ANNA), leave).result()

    with postgresql.read_only() as session:
        assert session.scalars(select(Signup.status)).all() == ["cancelled"]
