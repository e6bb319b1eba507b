"""Merged members have one completion and one seat, and each has their own again after the undo."""

from collections import Counter
from dataclasses import replace
from datetime import timedelta
from itertools import permutations
from uuid import UUID

import pytest
from sqlalchemy.orm import Session

from infra.programme.tree import Tree
from services.training.completions.schemas import CompletionRequest
from services.training.completions.use_cases import complete_course
from services.training.completions.voiding import void_completion
from services.training.courses.models import CourseSession
from services.training.members.restorations import list_not_restored
from services.training.obligations.records import valid_completions
from tests.training import factories as make
from tests.training.factories import NOW, deliver, merged

pytestmark = [pytest.mark.usefixtures("fixed_now"), pytest.mark.slow]

ANNA, BO, CILLA = make.people(3)
TODAY = NOW.date()
YESTERDAY = TODAY - timedelta(days=1)


@pytest.fixture
def held(session: Session, tree: Tree) -> CourseSession:
    make.join(session, ANNA, BO, CILLA)
    return make.plan_day(session, tree, make.course(session, tree), YESTERDAY)


def unmerge(session: Session, member_id: UUID, into_id: UUID) -> None:
    data = replace(merged(member_id, into_id).data, revision=1)
    deliver(session, [make.membership_event("merge_voided", data)])


def holders(session: Session) -> list[UUID]:
    return [completion.member_id for completion in valid_completions(session, [ANNA, BO, CILLA])]


def published_counts(session: Session) -> Counter[UUID]:
    changes = {"course_completed": 1, "course_completion_voided": -1}
    counts = Counter[UUID]()
    for name, data in make.published(session):
        if name in changes:
            counts[UUID(data["member_id"])] += changes[name]
    return counts


@pytest.mark.parametrize(("first", "second"), [(ANNA, CILLA), (CILLA, ANNA)])
def test_only_the_earlier_completion_counts_until_the_undo(
    session: Session, held: CourseSession, first: UUID, second: UUID
) -> None:
    make.record_completion(session, held, first, YESTERDAY)
    make.record_completion(session, held, second, TODAY)

    deliver(session, [merged(ANNA, BO)])
    deliver(session, [merged(BO, CILLA)])
    assert holders(session) == [CILLA]
    assert published_counts(session) == {first: 1, second: 0}

    unmerge(session, BO, CILLA)
    unmerge(session, ANNA, BO)
    assert holders(session) == [first, second]
    assert published_counts(session) == {first: 1, second: 1}


def test_undo_restores_no_completion_that_an_officer_voided(
    session: Session, held: CourseSession
) -> None:
    make.record_completion(session, held, BO, YESTERDAY)
    later = make.record_completion(session, held, ANNA, TODAY).value
    deliver(session, [merged(ANNA, BO)])
    void_completion(session, lambda _: True, later.id)

    unmerge(session, ANNA, BO)

    assert holders(session) == [BO]


@pytest.mark.parametrize(("duplicate", "kept"), [(ANNA, BO), (BO, ANNA)])
def test_undo_gives_both_members_their_enrolments(
    session: Session, tree: Tree, duplicate: UUID, kept: UUID
) -> None:
    make.join(session, ANNA, BO)
    coming = make.plan(session, tree, make.course(session, tree))
    make.enrol(session, coming, ANNA, BO)
    deliver(session, [merged(duplicate, kept)])

    unmerge(session, duplicate, kept)

    assert make.enrolment_states(session, coming) == {ANNA: "enrolled", BO: "enrolled"}


@pytest.mark.parametrize("undos", list(permutations([(BO, CILLA), (ANNA, BO)])))
def test_enrolment_returns_through_two_merges_in_any_event_order(
    session: Session, held: CourseSession, undos: tuple[tuple[UUID, UUID], ...]
) -> None:
    make.enrol(session, held, ANNA)
    deliver(session, [merged(ANNA, BO)])
    deliver(session, [merged(BO, CILLA)])

    for duplicate, kept in undos:
        unmerge(session, duplicate, kept)

    assert make.enrolment_states(session, held) == {ANNA: "enrolled"}


def test_voided_departure_restores_no_enrolment_that_a_merge_dropped(
    session: Session, tree: Tree
) -> None:
    make.join(session, ANNA, BO)
    coming = make.plan(session, tree, make.course(session, tree))
    make.enrol(session, coming, ANNA, BO)
    deliver(session, [make.left(TODAY, BO)])
    deliver(session, [merged(ANNA, BO)])

    deliver(session, [make.revised(make.joined(YESTERDAY, BO))])

    assert make.enrolment_states(session, coming) == {BO: "enrolled", None: "withdrawn"}


def test_undoing_a_merge_into_a_former_member_restores_the_seat(
    session: Session, tree: Tree
) -> None:
    make.join(session, ANNA, BO)
    coming = make.plan(session, tree, make.course(session, tree))
    make.enrol(session, coming, ANNA)
    deliver(session, [make.left(TODAY, BO)])
    deliver(session, [merged(ANNA, BO)])

    unmerge(session, ANNA, BO)

    assert make.enrolment_states(session, coming) == {ANNA: "enrolled"}


@pytest.mark.parametrize("kept_has_completed", [False, True])
def test_completion_under_a_merged_id_returns_with_that_record(
    session: Session, held: CourseSession, kept_has_completed: bool
) -> None:
    kept = [ANNA] if kept_has_completed else []
    for member_id in kept:
        make.record_completion(session, held, member_id, YESTERDAY)
    deliver(session, [merged(BO, ANNA)])
    for _ in range(2):
        request = CompletionRequest(member_id=BO, completed_on=YESTERDAY)
        complete_course(session, lambda _: True, held, request)
    assert holders(session) == [ANNA]

    unmerge(session, BO, ANNA)

    assert set(holders(session)) == {*kept, BO}
    assert published_counts(session) == dict.fromkeys([*kept, BO], 1)


@pytest.mark.parametrize("action", ["merge", "departure"])
def test_undo_names_only_the_seat_that_the_action_took(
    session: Session, tree: Tree, action: str
) -> None:
    make.join(session, ANNA, BO, CILLA)
    course = make.course(session, tree)
    seated, queued = (make.plan(session, tree, course, capacity=2) for _ in range(2))
    make.enrol(session, seated, ANNA, BO, CILLA)
    make.enrol(session, queued, ANNA, CILLA, BO)

    if action == "merge":
        deliver(session, [merged(BO, ANNA)])
        unmerge(session, BO, ANNA)
    else:
        deliver(session, [make.left(TODAY, BO)])
        deliver(session, [make.revised(make.joined(YESTERDAY, BO))])

    assert make.enrolment_states(session, queued)[BO] == "waiting"
    assert [entry.about_id for entry in list_not_restored(session, [BO])] == [seated.id]
