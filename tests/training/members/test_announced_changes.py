"""Changes to members and courses are announced for the sessions and completions that show them."""

import pytest

from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from services.training.courses.catalogue import change_course
from services.training.courses.course_schemas import CourseChange
from services.training.courses.models import Course
from services.training.members.merge_reversal import return_records
from tests.support.changed_records import assert_announces
from tests.training.factories import (
    course,
    deliver,
    enrol,
    erased,
    join,
    merged,
    people,
    plan_day,
    record_completion,
)


@pytest.mark.usefixtures("fixed_today")
def test_merge_erasure_and_new_title_announce_the_affected_records(database: Database) -> None:
    duplicate, member, other = people(3)
    with database.transaction() as session:
        tree = load_tree(session)
        join(session, duplicate, member, other)
        held = plan_day(session, tree, course(session, tree), clock.today())
        enrol(session, held, duplicate, other)
        completion = record_completion(session, held, duplicate, clock.today()).value
    with assert_announces(database, completion.id) as session:
        deliver(session, [merged(duplicate, member)])
    with assert_announces(database, completion.id) as session:
        return_records(session, duplicate, member)
    with assert_announces(database, held.id) as session:
        deliver(session, [erased(other)])
    with assert_announces(database, completion.id) as session:
        deliver(session, [erased(duplicate)])
    with assert_announces(database, held.id) as session:
        change_course(session, session.get_one(Course, held.course_id), CourseChange(title="Ny"))
