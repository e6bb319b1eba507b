"""The courses on a member's page."""

from datetime import date

import pytest
from sqlalchemy.orm import Session

from infra.programme.tree import Tree
from services.training.completions.voiding import void_completion
from services.training.enrolments.queries import list_member_courses
from services.training.enrolments.use_cases import withdraw_enrolment
from tests.training.factories import (
    course,
    deliver,
    enrol,
    join,
    merged,
    people,
    plan,
    plan_day,
    record_completion,
)

pytestmark = [pytest.mark.usefixtures("fixed_now"), pytest.mark.slow]

ANNA, BO = people(2)
HELD_ON = date(2023, 5, 20)


def test_member_courses_list_each_seat_or_completion_once(session: Session, tree: Tree) -> None:
    def states() -> list[tuple[str, str]]:
        return [
            (member_course.title, member_course.state)
            for member_course in list_member_courses(session, ANNA)
        ]

    join(session, ANNA, BO)
    past = plan_day(session, tree, course(session, tree, title="Förr"), HELD_ON)
    full = plan(session, tree, course(session, tree, title="Snart"), capacity=1)
    enrol(session, past, ANNA)
    enrol(session, full, BO, ANNA)
    completion = record_completion(session, past, ANNA, HELD_ON).value
    assert states() == [("Snart", "waiting"), ("Förr", "completed")]

    withdraw_enrolment(session, full, ANNA)
    void_completion(session, lambda _: True, completion.id)
    assert states() == [("Förr", "enrolled")]


def test_merged_id_lists_the_survivors_courses(session: Session, tree: Tree) -> None:
    join(session, ANNA, BO)
    enrol(session, plan(session, tree, course(session, tree)), ANNA)
    deliver(session, [merged(ANNA, BO)])
    assert [member_course.state for member_course in list_member_courses(session, ANNA)] == [
        "enrolled"
    ]
