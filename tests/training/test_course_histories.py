"""Compares the seats, offers and goals with a simple model, after a random history of courses."""

from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass, field
from datetime import date, timedelta
from tempfile import TemporaryDirectory
from typing import Any
from unittest.mock import patch
from uuid import UUID

import pytest
from hypothesis import given
from hypothesis import strategies as st
from sqlalchemy.orm import Session

from infra.core.errors import Problem
from infra.database import Database
from infra.domain.organisation import units
from infra.localisation import clock
from services.training.completions.voiding import void_completion
from services.training.courses.models import CourseSession
from services.training.courses.session_schemas import SessionChange
from services.training.courses.sessions import change_session
from services.training.enrolments.models import STATES
from services.training.enrolments.session_changes import cancel_session, update_participants
from services.training.enrolments.unit_merges import hand_over_courses
from services.training.enrolments.use_cases import withdraw_enrolment
from tests.metrics.factories import create_metrics, publish, scoreboard
from tests.support.example_counts import max_examples
from tests.training import factories as make

pytestmark = pytest.mark.slow

OLD_UNIT = "1001"
NEW_UNIT = "1002"
MEMBERS = make.people(4)
TODAY = make.NOW.date()
JOINED = date(2026, 1, 10)
AUTUMN = make.NOW.replace(month=10)
DAYS = [TODAY + timedelta(days=offset) for offset in (5, 0, -5, -10, 300)]


@dataclass(frozen=True)
class Step:
    """One action. It uses only some of the values, and numbers choose among what exists."""

    action: str
    session: int
    member: int
    day: date
    capacity: int | None


@dataclass
class ModelSession:
    row: CourseSession
    day: date
    capacity: int | None
    unit: str
    is_cancelled: bool = False
    seats: dict[UUID, str] = field(default_factory=dict)
    offered: set[UUID] = field(default_factory=set)

    @property
    def taken(self) -> int:
        return list(self.seats.values()).count("enrolled")

    @property
    def has_room(self) -> bool:
        return self.capacity is None or self.taken < self.capacity


@dataclass
class ModelCompletion:
    id: UUID
    member: UUID
    held: ModelSession
    day: date
    unit: str


class History:
    """Applies each action both to the training service and to the model.

    There is one course. All offers are made today, and all completions are in this year.
    """

    def __init__(self, session: Session) -> None:
        self.session = session
        self.unit = OLD_UNIT
        self.members = list(MEMBERS)
        self.sessions: list[ModelSession] = []
        self.completions: list[ModelCompletion] = []
        branches = [
            make.registered(unit_code, "branch", "skane") for unit_code in (OLD_UNIT, NEW_UNIT)
        ]
        units.apply_unit_events(session, branches)
        self.tree = units.load_tree(session)
        self.course = make.course(session, self.tree)
        make.deliver(
            session, [make.joined(JOINED, member_id, unit=NEW_UNIT) for member_id in MEMBERS]
        )

    def plan(self, step: Step) -> None:
        values: dict[str, Any] = {"capacity": step.capacity, "unit": self.unit}
        row = make.plan_day(self.session, self.tree, self.course, step.day, **values)
        self.sessions.append(ModelSession(row, step.day, **values))

    def move(self, step: Step) -> None:
        self._change(step, step.day, self._choose(step)[0].capacity)

    def resize(self, step: Step) -> None:
        self._change(step, self._choose(step)[0].day, step.capacity)

    def cancel(self, step: Step) -> None:
        held, _ = self._choose(step)
        with self._attempt(is_refused=bool(self._completions_in(held))):
            cancel_session(self.session, held.row, "other")
            held.is_cancelled = True
            held.offered = set()
            held.seats = dict.fromkeys(held.seats, "withdrawn")

    def enrol(self, step: Step) -> None:
        held, member = self._choose(step)
        with self._attempt(is_refused=held.is_cancelled):
            make.enrol(self.session, held.row, member)
            if held.seats.get(member, "withdrawn") == "withdrawn":
                held.seats.pop(member, None)
                held.seats[member] = "enrolled" if held.has_room else "waiting"
                self._settle(held)

    def withdraw(self, step: Step) -> None:
        held, member = self._choose(step)
        has_completed = any(
            completion.member == member for completion in self._completions_in(held)
        )
        state = held.seats.get(member)
        is_refused = state is None or (has_completed and state != "withdrawn")
        with self._attempt(is_refused):
            withdraw_enrolment(self.session, held.row, member)
            held.seats[member] = "withdrawn"
            self._settle(held)

    def complete(self, step: Step) -> None:
        held, member = self._choose(step)
        if self._completion_of(member):
            return
        with self._attempt(held.is_cancelled or held.day > TODAY):
            stored = make.record_completion(self.session, held.row, member, held.day).value
            self.completions.append(ModelCompletion(stored.id, member, held, held.day, held.unit))
            for later in self.sessions:
                if member in later.seats and later.day > TODAY and later.day.year == TODAY.year:
                    later.seats[member] = "withdrawn"
                    self._settle(later)

    def void(self, step: Step) -> None:
        if completion := self._completion_of(self._choose(step)[1]):
            void_completion(self.session, lambda _: True, completion.id)
            self.completions.remove(completion)
            self._settle(*self.sessions)

    def merge_members(self, step: Step) -> None:
        duplicate = self._choose(step)[1]
        survivor = self.members[step.session % len(self.members)]
        if duplicate == survivor:
            return
        make.deliver(self.session, [make.merged(duplicate, survivor)])
        self.members.remove(duplicate)
        theirs = [done for done in self.completions if done.member in (duplicate, survivor)]
        theirs.sort(key=lambda completion: (completion.day, completion.id))
        for completion in theirs:
            completion.member = survivor
        for later in theirs[1:]:
            self.completions.remove(later)
        for held in self.sessions:
            both = [member_id for member_id in held.seats if member_id in (duplicate, survivor)]
            for worse in sorted(both, key=lambda member_id: STATES.index(held.seats[member_id]))[
                1:
            ]:
                del held.seats[worse]
            held.seats = {
                survivor if member_id == duplicate else member_id: state
                for member_id, state in held.seats.items()
            }
            held.offered = {
                survivor if member_id == duplicate else member_id for member_id in held.offered
            }
        self._settle(*self.sessions)

    def merge_units(self, _step: Step) -> None:
        merge = units.UnitMergeData(code=OLD_UNIT, into=NEW_UNIT, merged_on=TODAY)
        hand_over_courses(self.session, merge)
        self.unit = NEW_UNIT
        for held in self.sessions:
            if held.day >= TODAY or not (held.is_cancelled or self._completions_in(held)):
                held.unit = NEW_UNIT

    def offered_members(self) -> set[UUID]:
        completed = {member_id for member_id in self.members if self._completion_of(member_id)}
        return completed.union(*(course_session.offered for course_session in self.sessions))

    def _change(self, step: Step, day: date, capacity: int | None) -> None:
        held, _ = self._choose(step)
        is_refused = (
            (held.is_cancelled and (day, capacity) != (held.day, held.capacity))
            or (capacity is not None and capacity < held.taken)
            or (day < TODAY and bool(held.offered))
            or any(completion.day < day for completion in self._completions_in(held))
        )
        with self._attempt(is_refused):
            change = SessionChange(starts_on=day, capacity=capacity)
            if change_session(self.session, self.tree, held.row, change):
                update_participants(self.session, held.row)
            held.day = day
            held.capacity = capacity
            self._settle(held)

    def _settle(self, *sessions: ModelSession) -> None:
        """Give the free seats of coming sessions to those who can use them, and count offers."""
        for held in (course_session for course_session in sessions if course_session.day >= TODAY):
            for member in held.seats:
                is_done = self._completion_of(member) is not None
                can_use = held.day > TODAY and (not is_done or held.day.year > TODAY.year)
                if held.seats[member] == "waiting" and held.has_room and can_use:
                    held.seats[member] = "enrolled"
                if held.seats[member] == "enrolled" and not is_done:
                    held.offered.add(member)

    def _choose(self, step: Step) -> tuple[ModelSession, UUID]:
        held = self.sessions[step.session % len(self.sessions)]
        return held, self.members[step.member % len(self.members)]

    def _completion_of(self, member: UUID) -> ModelCompletion | None:
        return next(
            (completion for completion in self.completions if completion.member == member), None
        )

    def _completions_in(self, held: ModelSession) -> list[ModelCompletion]:
        return [completion for completion in self.completions if completion.held is held]

    @contextmanager
    def _attempt(self, is_refused: bool) -> Iterator[None]:
        """Expect the service to refuse the block's first call, or to accept it."""
        with pytest.raises(Problem) if is_refused else nullcontext(), self.session.begin_nested():
            yield


ACTIONS = [
    *["enrol"] * 5,
    *["withdraw", "complete", "move"] * 2,
    *["plan", "resize", "cancel", "void", "merge_members", "merge_units"],
]
STEPS = st.builds(
    Step,
    action=st.sampled_from(ACTIONS),
    session=st.integers(0, 3),
    member=st.integers(0, 3),
    day=st.sampled_from(DAYS),
    capacity=st.sampled_from([1, 2, None]),
)


def check_seats_and_offers(history: History) -> None:
    for held in history.sessions:
        seats = make.enrolment_states(history.session, held.row)
        seats.pop(None, None)
        assert list(seats.items()) == list(held.seats.items())
        assert held.row.unit == held.unit
    for member in history.members:
        status = make.get_obligation(history.session, make.EDUCATION, member).status
        assert status == ("met" if member in history.offered_members() else "open")


def check_goals(history: History) -> None:
    """Count training's events, and read the goals when all deadlines have passed."""
    with TemporaryDirectory() as folder, patch.object(clock, "now", lambda: AUTUMN):
        metrics = create_metrics(folder)
        events = make.published(history.session)
        counted = [event for event in events if event[0].startswith(("obligation", "course"))]
        metrics.handle([publish(metrics, event) for event in counted])
        goals = {
            unit_code: scoreboard(metrics, unit_code, today=AUTUMN.date())
            for unit_code in (OLD_UNIT, NEW_UNIT)
        }
        metrics.database.close()
    for unit, of_unit in goals.items():
        completed = sum(completion.unit == unit for completion in history.completions)
        assert of_unit["courses_completed"].value == completed
    share = len(history.offered_members()) / len(history.members)
    assert goals[NEW_UNIT]["member_education_offered"].value == pytest.approx(share, abs=0.001)


@max_examples(80)
@given(steps=st.lists(STEPS, min_size=15, max_size=40))
def test_seats_offers_and_goals_follow_the_model(
    module_database: Database, steps: list[Step]
) -> None:
    with patch.object(clock, "now", lambda: make.NOW), module_database.transaction() as session:
        savepoint = session.begin_nested()
        history = History(session)
        for day in (DAYS[0], DAYS[2]):
            history.plan(Step("plan", 0, 0, day, 1))
        for step in steps:
            getattr(history, step.action)(step)
            check_seats_and_offers(history)
        check_goals(history)
        savepoint.rollback()
