"""Tests that a journey does not depend on the order or batching of its events."""

from dataclasses import asdict
from datetime import date
from itertools import permutations
from uuid import UUID, uuid4

from sqlalchemy import func, select, update

from infra.database import Database
from infra.database.queries import get_row
from services.membership.journeys.models import Journey, OwedTraining
from services.membership.journeys.queries import describe_journey, journey_steps
from services.membership.journeys.use_cases import (
    apply_attendance,
    erase_journey,
    export_journey,
    merge_journeys,
)
from services.membership.members.models import Member
from services.membership.personal_data.vault import Vault
from tests.membership.assignments.sample_assignments import assigning, member, start
from tests.membership.journeys.sample_events import complete, completed, event, follow, met, opened
from tests.membership.sample_members import Row

OFFERED = date(2024, 5, 20)
DONE = date(2024, 7, 1)
EDUCATION = date(2024, 11, 6)


def steps(database: Database, member_id: UUID) -> Row:
    """Return the member's journey steps as a dict."""
    with database.read_only() as session:
        return asdict(journey_steps(session, [member_id])[member_id])


def nearest(database: Database, member_id: UUID) -> date | None:
    """Return the member's next training deadline."""
    with database.read_only() as session:
        return session.scalars(
            select(Journey.next_due_on).where(Journey.member_id == member_id)
        ).one()


def rows(database: Database) -> int:
    """Count all rows in the journey and owed training tables."""
    with database.read_only() as session:
        return sum(
            session.scalar(select(func.count()).select_from(model)) or 0
            for model in (Journey, OwedTraining)
        )


def test_journey_shows_dates_of_each_step(database: Database, vault: Vault) -> None:
    new = member(database, vault)
    introduction = opened(new)
    follow(database, introduction, opened(new, "member_education", due_on=EDUCATION))
    follow(database, met(introduction, OFFERED))
    complete(database, completed(new, DONE))
    start(database, assigning(new))

    with database.read_only() as session:
        result = asdict(describe_journey(session, get_row(session, Member, new)))

    assert result == {
        "member_id": new,
        "unit": "1280",
        "asked_on": None,
        "joined_on": date(2024, 5, 6),
        "introduction": {"due_on": date(2024, 6, 6), "offered_on": OFFERED, "completed_on": DONE},
        "education": {"due_on": EDUCATION, "offered_on": None, "completed_on": None},
        "first_activity_on": None,
        "first_task_on": date(2024, 6, 1),
    }
    assert nearest(database, new) == EDUCATION


def test_member_without_events_has_empty_steps(database: Database, vault: Vault) -> None:
    result = steps(database, member(database, vault))

    assert result == {"introduction": None, "education": None, "first_activity_on": None}


def test_reordered_or_duplicate_events_give_same_journey(database: Database) -> None:
    for order in permutations(range(3)):
        new = uuid4()
        first = opened(new, due_on=date(2023, 6, 6), opened_on=date(2023, 5, 6))
        again = opened(new)
        events = [first, again, met(again, OFFERED)]
        for place in order:
            follow(database, events[place])
        follow(database, *events)

        result = steps(database, new)["introduction"]
        assert (result["due_on"], result["offered_on"]) == (date(2024, 6, 6), OFFERED)
        assert nearest(database, new) is None


def test_batch_can_hold_several_events_for_one_member(database: Database) -> None:
    new, other = uuid4(), uuid4()
    introduction = opened(new)

    follow(database, met(introduction, OFFERED), introduction, opened(other))

    assert steps(database, new)["introduction"]["offered_on"] == OFFERED
    assert nearest(database, other) == date(2024, 6, 6)


def test_next_due_on_is_earliest_open_deadline(database: Database) -> None:
    new = uuid4()
    education = opened(new, "member_education", due_on=EDUCATION)
    follow(database, education)
    assert nearest(database, new) == EDUCATION

    follow(database, opened(new))
    assert nearest(database, new) == date(2024, 6, 6)


def test_training_that_is_not_a_step_is_ignored(database: Database) -> None:
    follow(database, opened(uuid4(), "leader_education"))
    complete(database, completed(uuid4(), DONE, "academy"))

    assert rows(database) == 0


def test_attendance_by_unknown_member_creates_no_journey(database: Database) -> None:
    with database.transaction() as session:
        attended = event("campaign.activity_attended.v1", member_id=uuid4(), held_on=DONE)
        apply_attendance(session, [attended])

    assert rows(database) == 0


def test_journey_keeps_earliest_completion_and_activity(database: Database, vault: Vault) -> None:
    new = member(database, vault)
    for day in (date(2024, 8, 1), DONE, date(2024, 9, 1)):
        complete(database, completed(new, day), completed(new, day, "member_education"))
        with database.transaction() as session:
            attended = event("campaign.activity_attended.v1", member_id=new, held_on=day)
            apply_attendance(session, [attended, attended])

    result = steps(database, new)
    assert result["introduction"]["completed_on"] == DONE
    assert result["education"]["completed_on"] == DONE
    assert result["first_activity_on"] == DONE


def test_voided_completion_falls_back_to_next_completion(database: Database, vault: Vault) -> None:
    steps_in_order = [(DONE, 1), (DONE, -1), (EDUCATION, 1)]
    for order in permutations(steps_in_order):
        new = member(database, vault)
        for day, change in order:
            complete(database, completed(new, day), change=change)
        assert steps(database, new)["introduction"]["completed_on"] == EDUCATION
        complete(database, completed(new, EDUCATION), change=-1)
        assert steps(database, new)["introduction"] is None


def test_late_events_do_not_recreate_erased_journey(database: Database, vault: Vault) -> None:
    new = member(database, vault)
    follow(database, opened(new))
    complete(database, completed(new, DONE))

    with database.transaction() as session:
        assert len(export_journey(session, vault, new)) == 1
        erase_journey(session, new)
        assert export_journey(session, vault, new) == []
        session.execute(update(Member).where(Member.id == new).values(status="erased"))
    follow(database, opened(new))
    complete(database, completed(new, DONE))

    assert rows(database) == 0


def test_merge_combines_two_journeys(database: Database) -> None:
    gone, target = uuid4(), uuid4()
    follow(database, met(opened(gone, opened_on=date(2024, 5, 7)), OFFERED), opened(target))
    complete(database, completed(gone, DONE), completed(target, date(2024, 8, 1)))

    with database.transaction() as session:
        merge_journeys(session, gone, target)
        merge_journeys(session, gone, target)
    complete(database, completed(target, date(2024, 9, 1)))

    assert steps(database, target)["introduction"] == {
        "due_on": date(2024, 6, 6),
        "offered_on": OFFERED,
        "completed_on": DONE,
    }
    assert nearest(database, target) is None
    assert rows(database) == 2
