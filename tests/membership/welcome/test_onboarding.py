"""Tests that a member's onboarding journey does not depend on event order."""

from dataclasses import asdict
from datetime import date
from itertools import permutations
from uuid import UUID, uuid4

import pytest
from sqlalchemy import func, select, update

from infra.database import Database
from infra.database.queries import get_row
from infra.domain.organisation.units import load_tree
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.merging.merge_undo import void_merge
from services.membership.register.merging.merges import merge_members
from services.membership.welcome.journeys import describe_journey, export_journey, journey_steps
from services.membership.welcome.onboarding import ACTIVITY, Journey, OwedTraining, erase_journey
from services.membership.welcome.onboarding_events import (
    AttendedData,
    apply_attendance,
    first_completions,
    merge_journeys,
)
from tests.membership.factories.changes import Changes
from tests.membership.factories.held_roles import create_role, role_request
from tests.membership.factories.journeys import (
    course_completed,
    handle_completions,
    handle_obligations,
    obligation_met,
    obligation_opened,
    training_event,
)
from tests.membership.factories.members import Row, create_members, paid_request, seed_member
from tests.support.concurrency import run_interrupted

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
    """Return the total number of Journey and OwedTraining rows."""
    with database.read_only() as session:
        return sum(
            session.scalar(select(func.count()).select_from(model)) or 0
            for model in (Journey, OwedTraining)
        )


def test_journey_shows_dates_of_each_step(database: Database, vault: Vault) -> None:
    new = seed_member(database, vault)
    introduction = obligation_opened(new)
    handle_obligations(
        database, introduction, obligation_opened(new, "member_education", due_on=EDUCATION)
    )
    handle_obligations(database, obligation_met(introduction, OFFERED))
    handle_completions(database, course_completed(new, DONE))
    create_role(database, role_request(new))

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
        "welcome_call": {"due_on": date(2024, 5, 13), "called_on": None, "completed_on": None},
        "first_task_on": date(2024, 6, 1),
        "has_unknown_past": False,
    }
    assert nearest(database, new) == EDUCATION


def test_journey_is_empty_for_member_without_events(database: Database, vault: Vault) -> None:
    result = steps(database, seed_member(database, vault))

    assert result == {"introduction": None, "education": None, "first_activity_on": None}


def test_reordered_or_duplicate_events_give_same_journey(database: Database) -> None:
    for order in permutations(range(3)):
        new = uuid4()
        first = obligation_opened(new, due_on=date(2023, 6, 6), opened_on=date(2023, 5, 6))
        again = obligation_opened(new)
        events = [first, again, obligation_met(again, OFFERED)]
        for place in order:
            handle_obligations(database, events[place])
        handle_obligations(database, *events)

        result = steps(database, new)["introduction"]
        assert result["due_on"] == date(2024, 6, 6)
        assert result["offered_on"] == OFFERED
        assert nearest(database, new) is None


def test_batch_can_hold_several_events_for_one_member(database: Database) -> None:
    new = uuid4()
    other = uuid4()
    introduction = obligation_opened(new)

    handle_obligations(
        database, obligation_met(introduction, OFFERED), introduction, obligation_opened(other)
    )

    assert steps(database, new)["introduction"]["offered_on"] == OFFERED
    assert nearest(database, other) == date(2024, 6, 6)


def test_next_due_date_is_earliest_open_deadline(database: Database) -> None:
    new = uuid4()
    education = obligation_opened(new, "member_education", due_on=EDUCATION)
    handle_obligations(database, education)
    assert nearest(database, new) == EDUCATION

    handle_obligations(database, obligation_opened(new))
    assert nearest(database, new) == date(2024, 6, 6)


def test_training_unrelated_to_onboarding_creates_no_journey(database: Database) -> None:
    handle_obligations(database, obligation_opened(uuid4(), "leader_education"))
    handle_completions(database, course_completed(uuid4(), DONE, "academy"))

    assert rows(database) == 0


def test_attendance_by_unknown_member_creates_no_journey(database: Database) -> None:
    with database.transaction() as session:
        attended = training_event(
            "campaign.activity_attended.v1", AttendedData(member_id=uuid4(), held_on=DONE)
        )
        apply_attendance(session, [attended])

    assert rows(database) == 0


@pytest.mark.parametrize("before_merge", range(4))
def test_attendance_counts_alike_before_and_after_a_merge(
    any_database: Database, vault: Vault, before_merge: int
) -> None:
    def attend(member_id: UUID, change: int) -> None:
        data = AttendedData(member_id=member_id, held_on=DONE)
        with any_database.transaction() as session:
            event = training_event("campaign.activity_attended.v1", data)
            apply_attendance(session, [event], change)

    merged, kept = create_members(any_database, vault, paid_request(3), paid_request(3))
    changes = [(kept, 1), (merged, 1), (merged, -1)]
    for change in changes[:before_merge]:
        attend(*change)
    with any_database.transaction() as session:
        merge_members(session, vault, merged, kept, lambda _: None)
    for change in changes[before_merge:]:
        attend(*change)

    assert steps(any_database, kept)["first_activity_on"] == DONE
    attend(kept, -1)
    assert steps(any_database, kept)["first_activity_on"] is None


def test_journey_keeps_earliest_course_and_activity_dates(database: Database, vault: Vault) -> None:
    new = seed_member(database, vault)
    for day in (date(2024, 8, 1), DONE, date(2024, 9, 1)):
        handle_completions(
            database, course_completed(new, day), course_completed(new, day, "member_education")
        )
        with database.transaction() as session:
            attended = training_event(
                "campaign.activity_attended.v1", AttendedData(member_id=new, held_on=day)
            )
            apply_attendance(session, [attended, attended])

    result = steps(database, new)
    assert result["introduction"]["completed_on"] == DONE
    assert result["education"]["completed_on"] == DONE
    assert result["first_activity_on"] == DONE


def test_voided_course_completion_is_replaced_by_next_one(database: Database, vault: Vault) -> None:
    steps_in_order = [(DONE, 1), (DONE, -1), (EDUCATION, 1)]
    for order in permutations(steps_in_order):
        new = seed_member(database, vault)
        for day, change in order:
            handle_completions(database, course_completed(new, day), change=change)
        assert steps(database, new)["introduction"]["completed_on"] == EDUCATION
        handle_completions(database, course_completed(new, EDUCATION), change=-1)
        assert steps(database, new)["introduction"] is None


def test_late_events_do_not_recreate_erased_journey(database: Database, vault: Vault) -> None:
    new = seed_member(database, vault)
    handle_obligations(database, obligation_opened(new))
    handle_completions(database, course_completed(new, DONE))

    with database.transaction() as session:
        assert len(export_journey(session, vault, new)) == 1
        erase_journey(session, new)
        assert export_journey(session, vault, new) == []
        session.execute(update(Member).where(Member.id == new).values(status="erased"))
    handle_obligations(database, obligation_opened(new))
    handle_completions(database, course_completed(new, DONE))

    assert rows(database) == 0


@pytest.mark.parametrize("was_offered", [False, True])
def test_merge_does_not_pass_on_duplicates_cancelled_obligation(
    database: Database, was_offered: bool
) -> None:
    gone = uuid4()
    veteran = uuid4()
    handle_obligations(database, obligation_opened(gone, opened_on=date(2024, 5, 7)))
    if was_offered:
        handle_obligations(database, obligation_met(obligation_opened(veteran), OFFERED))
    before = steps(database, veteran)

    with database.transaction() as session:
        merge_journeys(session, gone, veteran)

    assert steps(database, veteran) == before


def test_merge_combines_two_journeys(database: Database) -> None:
    gone = uuid4()
    target = uuid4()
    own = obligation_opened(target)
    handle_obligations(
        database, obligation_met(obligation_opened(gone, opened_on=date(2024, 5, 7)), OFFERED), own
    )
    handle_completions(
        database, course_completed(gone, DONE), course_completed(target, date(2024, 8, 1))
    )

    with database.transaction() as session:
        merge_journeys(session, gone, target)
        merge_journeys(session, gone, target)
    # Training gives the duplicate's offer to the target.
    handle_obligations(database, obligation_met(own, OFFERED))
    handle_completions(database, course_completed(target, date(2024, 9, 1)))

    assert steps(database, target)["introduction"] == {
        "due_on": date(2024, 6, 6),
        "offered_on": OFFERED,
        "completed_on": DONE,
    }
    assert nearest(database, target) is None
    assert rows(database) == 2


def test_late_completion_counts_for_the_surviving_member(database: Database, vault: Vault) -> None:
    merged, kept = create_members(database, vault, paid_request(3), paid_request(3))
    with database.transaction() as session:
        merge_members(session, vault, merged, kept, lambda _: None)

    handle_completions(database, course_completed(merged, DONE))

    assert steps(database, kept)["introduction"]["completed_on"] == DONE


def test_voided_merge_gives_both_members_their_first_activity(
    any_database: Database, vault: Vault
) -> None:
    def attend(member_id: UUID, change: int) -> None:
        data = AttendedData(member_id=member_id, held_on=DONE)
        with any_database.transaction() as session:
            apply_attendance(
                session, [training_event("campaign.activity_attended.v1", data)], change
            )

    do = Changes(any_database, vault)
    merged = do.join()
    kept = do.join()
    attend(merged, 1)
    attend(kept, 1)

    # The campaign service voids one attendance after the merge, and restores it after the undo.
    do.merge(merged, kept)
    attend(kept, -1)
    do.void_merge(merged)
    attend(kept, 1)

    assert steps(any_database, merged)["first_activity_on"] == DONE
    assert steps(any_database, kept)["first_activity_on"] == DONE


def test_attendance_of_a_duplicate_does_not_deadlock_with_the_undo_of_its_merge(
    postgresql: Database, vault: Vault
) -> None:
    kept, merged = sorted(create_members(postgresql, vault, paid_request(4), paid_request(4)))
    with postgresql.transaction() as session:
        merge_members(session, vault, merged, kept, lambda _: None)
    data = AttendedData(member_id=merged, held_on=DONE)

    def attend() -> None:
        with postgresql.transaction() as session:
            apply_attendance(session, [training_event("campaign.activity_attended.v1", data)])

    def undo() -> None:
        with postgresql.transaction() as session:
            void_merge(session, load_tree(session), vault, merged, lambda _: None)

    run_interrupted(postgresql, attend, undo, after="FOR KEY SHARE")

    with postgresql.read_only() as session:
        assert first_completions(session, [kept, merged], ACTIVITY) == {merged: DONE}
