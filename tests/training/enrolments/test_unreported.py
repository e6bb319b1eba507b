"""A course session that has ended asks who completed it."""

from datetime import timedelta

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.localisation import clock
from infra.programme.tree import Tree
from services.training.completions.voiding import void_completion
from services.training.courses.session_schemas import SessionChange
from services.training.courses.sessions import change_session
from services.training.enrolments.session_changes import cancel_session
from services.training.enrolments.unreported import set_nobody_completed, summarise_unreported
from tests.training.factories import MEMBER, course, enrol, join, plan, plan_day, record_completion

pytestmark = pytest.mark.usefixtures("fixed_now")

DAY = timedelta(days=1)


def test_only_own_sessions_that_have_ended_are_unreported(session: Session, tree: Tree) -> None:
    basic = course(session, tree)
    now = clock.now()
    today = clock.today()
    course(session, tree, unit="1280", always_open=True)
    plan_day(session, tree, basic, today)
    plan_day(session, tree, basic, today - DAY, unit="1281")
    plan(session, tree, basic, starts_at=now - 20 * DAY, ends_at=now + DAY)
    cancel_session(session, plan_day(session, tree, basic, today - DAY), "illness")
    assert summarise_unreported(session, "1280") is None

    plan(session, tree, basic, starts_at=now - 20 * DAY, ends_at=now - DAY)
    first = plan_day(session, tree, basic, today - 5 * DAY)
    join(session, MEMBER)
    enrol(session, first, MEMBER)

    assert vars(summarise_unreported(session, "1280")) == {
        "count": 2,
        "first_on": first.starts_on,
        "session_id": first.id,
        "title": "Grundkurs",
        "enrolled": 1,
    }


def test_completion_or_report_of_none_ends_the_asking(session: Session, tree: Tree) -> None:
    held = plan_day(session, tree, course(session, tree), clock.today() - DAY)
    join(session, MEMBER)
    completion = record_completion(session, held, MEMBER, held.starts_on).value
    assert not summarise_unreported(session, "1280")

    void_completion(session, lambda _: True, completion.id)
    for nobody_completed in (False, True):
        set_nobody_completed(held, nobody_completed)
        assert bool(summarise_unreported(session, "1280")) != nobody_completed


def test_early_completion_is_no_report(session: Session, tree: Tree) -> None:
    now = clock.now()
    held = plan(session, tree, course(session, tree), starts_at=now - 70 * DAY, ends_at=now - DAY)
    join(session, MEMBER)
    record_completion(session, held, MEMBER, held.last_day - DAY)
    assert summarise_unreported(session, "1280")
    set_nobody_completed(held, True)
    assert not summarise_unreported(session, "1280")


def test_session_that_moves_to_the_future_loses_its_report(session: Session, tree: Tree) -> None:
    held = plan_day(session, tree, course(session, tree), clock.today())
    start = clock.now() + DAY
    set_nobody_completed(held, True)

    change_session(session, tree, held, SessionChange(starts_at=start, ends_at=start + DAY))

    assert not held.nobody_completed
    with pytest.raises(Conflict, match="not begun"):
        set_nobody_completed(held, True)
