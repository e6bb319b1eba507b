"""Compares the metrics counters with a reference model after random member changes.

The model uses no production code. It tracks each member's unit over time and recounts everything
after each step.
"""

import json
import shutil
import tempfile
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import date, timedelta
from pathlib import Path
from uuid import UUID, uuid4

import hypothesis.strategies as st
import pytest
from cryptography.fernet import Fernet
from hypothesis import HealthCheck, Phase, seed, settings
from hypothesis.stateful import (
    RuleBasedStateMachine,
    initialize,
    invariant,
    precondition,
    rule,
    run_state_machine_as_test,
)
from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict
from infra.database import Database, migrate
from infra.domain.organisation.units import load_tree
from infra.events.outbox import OutboxRow
from infra.localisation import clock
from infra.programme.vocabulary import SOURCES
from infra.security.encryption import Cipher
from services.membership.member_details.events import DEPARTURE_REASONS
from services.membership.member_details.member import HOME_KINDS, Member
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.vault import BlindIndex, Vault
from services.membership.organisation.units import UnitPatch, change_unit, lock_tree
from services.membership.privacy.erasure import erase_member
from services.membership.register import new_memberships
from services.membership.register.corrections import CorrectionRequest, correct_membership
from services.membership.register.departure_undo import void_departure
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.register.merging.merge_undo import void_merge
from services.membership.register.merging.merges import merge_members
from services.membership.register.moves import TransferRequest, transfer_member
from services.membership.register.rejoining import RejoinRequest, rejoin_member
from services.membership.roles.corrections import void_role
from services.membership.roles.held_roles import start_role
from services.membership.roles.models import HeldRole
from services.membership.roles.schemas import RoleRequest
from services.membership.welcome.calls import MemberCallRequest, record_call
from services.metrics.counting.counters import YearCounter
from tests.membership.concurrency import locked
from tests.membership.factories.changes import void_stored_call
from tests.membership.factories.members import apply_units, edition_unit, join_request
from tests.metrics.feeds import Metrics
from tests.support.example_counts import examples

pytestmark = pytest.mark.slow

STEPS = 50
"""The number of steps in a run."""

RUNS = 50
"""The number of runs in a test."""

PARTS = 4
"""The number of tests.

`make test-all` runs all the tests. Splitting the runs keeps each test short.
"""

DAYS = 1000
"""How far back generated dates go, in days. This spans three or four calendar years."""

BEGINNING = date(1900, 1, 1)
VAULT = Vault(Cipher([Fernet.generate_key().decode()]), BlindIndex(b"a key for tests"))
SERVICES = ("membership", "metrics")


@dataclass
class Membership:
    """One continuous period of membership in the reference model."""

    source: str
    places: list[tuple[date, str]]
    left_on: date | None = None
    reason: str = ""
    previous_left_on: date | None = None

    def unit_on(self, day: date) -> str | None:
        """Return the member's unit at the end of `day`, or None if they were not a member."""
        if self.left_on is not None and self.left_on <= day:
            return None
        return next((unit for since, unit in reversed(self.places) if since <= day), None)

    def move(self, day: date, home: str) -> None:
        """Add a transfer. Moving back to a unit that was left on that day undoes the transfers."""
        for position, (since, _) in enumerate(self.places[1:]):
            if since == day and self.places[position][1] == home:
                del self.places[position + 1 :]
                return
        self.places.append((day, home))


@dataclass
class Task:
    """A role in the reference model.

    The `days` field is the time from the member's join date to the role's start.
    """

    id: UUID
    home: str
    started_on: date
    days: int
    first: bool


@dataclass
class Person:
    """A member in the reference model."""

    id: UUID
    memberships: list[Membership]
    status: str = "member"
    tasks: list[Task] = field(default_factory=list)
    calls: dict[UUID, date] = field(default_factory=dict)

    @property
    def last(self) -> Membership:
        return self.memberships[-1]

    @property
    def since(self) -> date:
        """The earliest date allowed for the member's next change."""
        return self.last.left_on or self.last.places[-1][0]

    def keep_one_first_task(self) -> None:
        """Flag the earliest task. Among those of one day, a flagged one stays the first."""
        by_id = sorted(self.tasks, key=lambda task: task.id)
        earliest = min(by_id, key=lambda task: (task.started_on, not task.first), default=None)
        for task in self.tasks:
            task.first = task is earliest


@dataclass
class Count:
    """The reference model, which computes the expected counters."""

    people: list[Person] = field(default_factory=list)
    parents: dict[str, list[tuple[date, str]]] = field(default_factory=dict)

    def path(self, code: str, day: date) -> Iterator[str]:
        """Yield the unit and its ancestors as of `day`."""
        yield code
        for since, parent in reversed(self.parents.get(code, [])):
            if since <= day:
                yield from self.path(parent, day)
                return

    def of_status(self, *statuses: str) -> list[Person]:
        return [person for person in self.people if person.status in statuses]

    def values(self, years: list[int], today: date) -> Counter[tuple[str, int, str]]:
        """Return the expected non-zero counters, keyed by (unit, year, measure)."""
        found: Counter[tuple[str, int, str]] = Counter()
        for one in (membership for person in self.people for membership in person.memberships):
            joined_on, home = one.places[0]
            if one.previous_left_on is None or one.previous_left_on.year != joined_on.year:
                self._add(found, home, joined_on, f"recruited.{one.source}")
            if one.left_on is not None:
                self._add(found, one.places[-1][1], one.left_on, f"left.{one.reason}")
            for year in years:
                end = min(date(year, 12, 31), today)
                at = one.unit_on(end)
                for code in self.path(at, end) if at is not None else ():
                    found[code, year, "members"] += 1
        for person in self.people:
            self._add_welcomes(found, person)
        for task in (
            held_task for person in self.people for held_task in person.tasks if held_task.first
        ):
            self._add(found, task.home, task.started_on, f"first_task.{task.days}")
        return found

    def _add_welcomes(self, found: Counter[tuple[str, int, str]], person: Person) -> None:
        for one in (
            membership for membership in person.memberships if membership.source != "import"
        ):
            joined_on, home = one.places[0]
            self._add(found, home, joined_on, "welcome_call.due")
            if any(0 <= (day - joined_on).days <= 7 for day in person.calls.values()):
                self._add(found, home, joined_on, "welcome_call.met")

    def _add(self, found: Counter[tuple[str, int, str]], home: str, day: date, what: str) -> None:
        for code in self.path(home, day):
            found[code, day.year, what] += 1


class Register(RuleBasedStateMachine):
    """A state machine that runs membership and metrics alongside the reference model."""

    empty: dict[str, Path]

    def __init__(self) -> None:
        super().__init__()
        self.folder = Path(tempfile.mkdtemp(prefix="samtal-register-"))
        self.databases = {}
        for name, path in self.empty.items():
            shutil.copy(path, self.folder)
            self.databases[name] = Database(f"sqlite:///{self.folder}/{name}.db", name)
        self.metrics = Metrics(self.databases["metrics"])
        self.count = Count()
        self.merges: list[tuple[Person, Person, list[Task]]] = []
        self.moved_calls: dict[UUID, set[UUID]] = {}
        self.first_before_merge: dict[UUID, list[Task]] = {}
        self.today = clock.today()

    def teardown(self) -> None:
        for database in self.databases.values():
            database.close()
        shutil.rmtree(self.folder)

    @initialize(
        branches=st.lists(st.integers(0, 2), min_size=2, max_size=4),
        associations=st.lists(st.integers(0, 3), max_size=2),
    )
    def organise(self, branches: list[int], associations: list[int]) -> None:
        """Load a random tree of three districts, with branches, associations and clubs."""
        edition = [edition_unit("SE", "party", None)]
        edition += [edition_unit(f"d{n}", "district", "SE") for n in range(3)]
        edition += [edition_unit(f"b{n}", "branch", f"d{of}") for n, of in enumerate(branches)]
        below = [f"b{of % len(branches)}" for of in associations]
        edition += [edition_unit(f"a{n}", "association", of) for n, of in enumerate(below)]
        edition += [edition_unit(f"c{n}", "club", of) for n, of in enumerate(below)]
        self.units = {row.code: row.kind for row in edition}
        self.homes = [code for code, kind in self.units.items() if kind in HOME_KINDS]
        for row in edition:
            if row.parent is not None:
                self.count.parents[row.code] = [(BEGINNING, row.parent)]
        with self.transaction() as session:
            apply_units(session, edition)

    @rule(data=st.data())
    def join(self, data: st.DataObject) -> None:
        home = self.some_home(data)
        day = self.some_day(data, BEGINNING)
        source = data.draw(st.sampled_from(SOURCES))
        person = Person(uuid4(), [Membership(source, [(day, home)])])
        request = join_request(
            id=person.id,
            unit=home,
            joined_on=day,
            source=source,
            name=f"Namn {person.id}",
            email=None,
            phone=None,
            birth_date=None,
        )
        with self.transaction() as session:
            assert new_memberships.join(session, load_tree(session), request, VAULT).is_new
        self.count.people.append(person)

    @precondition(lambda self: self.count.of_status("member"))
    @rule(data=st.data())
    def leave(self, data: st.DataObject) -> None:
        person = self.someone(data, "member")
        since = person.since
        before = person.last.previous_left_on
        if before is not None:
            # A member cannot leave twice on the same day.
            since = max(since, before + timedelta(days=1))
        if since > self.today:
            return
        day = self.some_day(data, since)
        reason = data.draw(st.sampled_from(DEPARTURE_REASONS))
        with self.transaction() as session:
            request = DepartureRequest(left_on=day, reason=reason)
            assert end_membership(session, locked(session, Member, person.id), request).has_changed
        person.last.left_on = day
        person.last.reason = reason
        person.status = "left"

    @precondition(lambda self: self.count.of_status("member"))
    @rule(data=st.data())
    def transfer(self, data: st.DataObject) -> None:
        person = self.someone(data, "member")
        day = self.some_day(data, person.since)
        home = self.some_home(data)
        # The service refuses a repeated date and unit without `revision`, so skip it.
        earlier_moves = [
            place for membership in person.memberships for place in membership.places[1:]
        ]
        if home == person.last.places[-1][1] or (day, home) in earlier_moves:
            return
        with self.transaction() as session:
            request = TransferRequest(unit=home, on=day)
            assert transfer_member(
                session, load_tree(session), locked(session, Member, person.id), request
            ).has_changed
        person.last.move(day, home)

    @precondition(lambda self: self.count.of_status("left"))
    @rule(data=st.data())
    def rejoin(self, data: st.DataObject) -> None:
        person = self.someone(data, "left")
        home = self.some_home(data)
        day = self.some_day(data, person.since)
        source = data.draw(st.sampled_from(SOURCES))
        before = [
            (membership.places[0], membership.source) for membership in person.memberships[1:]
        ]
        if ((day, home), source) in before:
            return
        with self.transaction() as session:
            request = RejoinRequest(unit=home, joined_on=day, source=source)
            assert rejoin_member(
                session, load_tree(session), locked(session, Member, person.id), request
            ).has_changed
        previous = person.last.left_on
        person.memberships.append(Membership(source, [(day, home)], previous_left_on=previous))
        person.status = "member"

    @precondition(lambda self: len(self.count.of_status("member", "left")) > 1)
    @rule(data=st.data())
    def merge(self, data: st.DataObject) -> None:
        mistake = self.someone(data, "member", "left")
        rest = [
            person for person in self.count.of_status("member", "left") if person is not mistake
        ]
        into = data.draw(st.sampled_from(rest))
        try:
            with self.transaction() as session:
                merged = merge_members(session, VAULT, mistake.id, into.id, lambda _: None)
        except Conflict:
            # A merge may give nobody a role outside their own unit.
            home = into.last.places[-1][1]
            assert any(task.home != home for task in mistake.tasks + into.tasks)
            return
        assert merged.has_changed
        self.count.people.remove(mistake)
        self.merges.append((mistake, into, mistake.tasks))
        into.tasks = into.tasks + mistake.tasks
        mistake.tasks = []
        self.first_before_merge[mistake.id] = [task for task in into.tasks if task.first]
        into.keep_one_first_task()
        self.moved_calls[mistake.id] = set(mistake.calls)
        into.calls = into.calls | mistake.calls
        mistake.calls = {}

    @precondition(lambda self: self.reversible_merges())
    @rule(data=st.data())
    def void_merge(self, data: st.DataObject) -> None:
        merge = data.draw(st.sampled_from(self.reversible_merges()))
        person, into, tasks = merge
        with self.transaction() as session:
            assert void_merge(
                session, load_tree(session), VAULT, person.id, lambda _: None
            ).has_changed
        self.merges.remove(merge)
        self.count.people.append(person)
        person.tasks = [task for task in into.tasks if task in tasks]
        into.tasks = [task for task in into.tasks if task not in tasks]
        for call_id in self.moved_calls.pop(person.id) & into.calls.keys():
            person.calls[call_id] = into.calls.pop(call_id)
        self.count_days(person)
        for task in self.first_before_merge.pop(person.id):
            task.first = True
        person.keep_one_first_task()
        into.keep_one_first_task()

    def reversible_merges(self) -> list[tuple[Person, Person, list[Task]]]:
        """Return the merges that can be undone: the latest into each target that still exists."""
        there = [person.id for person in self.count.of_status("member", "left")]
        latest_by_target = {merge[1].id: merge for merge in self.merges}
        return [merge for target_id, merge in latest_by_target.items() if target_id in there]

    @precondition(lambda self: self.count.of_status("member"))
    @rule(data=st.data())
    def start_task(self, data: st.DataObject) -> None:
        person = self.someone(data, "member")
        joined_on = person.last.places[0][0]
        home = person.last.places[-1][1]
        day = self.some_day(data, joined_on)
        task = Task(uuid4(), home, day, (day - joined_on).days, first=False)
        request = RoleRequest(
            id=task.id,
            member_id=person.id,
            unit=home,
            role="volunteer_campaign",
            title=None,
            sphere=None,
            area=None,
            question=None,
            task_id=None,
            started_on=day,
            mandate_until=None,
        )
        with self.transaction() as session:
            assert start_role(session, load_tree(session), request).is_new
        person.tasks.append(task)
        person.keep_one_first_task()

    @precondition(lambda self: self.with_tasks())
    @rule(data=st.data())
    def void_task(self, data: st.DataObject) -> None:
        person = data.draw(st.sampled_from(self.with_tasks()))
        task = data.draw(st.sampled_from(person.tasks))
        with self.transaction() as session:
            assert void_role(session, locked(session, HeldRole, task.id)).has_changed
        person.tasks.remove(task)
        person.keep_one_first_task()

    @precondition(lambda self: self.count.of_status("member"))
    @rule(data=st.data(), days=st.sampled_from((0, 3, 7, 8)))
    def call(self, data: st.DataObject, days: int) -> None:
        person = self.someone(data, "member")
        day = min(self.today, person.last.places[0][0] + timedelta(days=days))
        request = MemberCallRequest(called_on=day, answer="no_reply")
        with self.transaction() as session:
            assert record_call(session, session.get_one(Member, person.id), request).is_new
        person.calls[request.id] = day

    @precondition(lambda self: self.with_calls())
    @rule(data=st.data())
    def void_call(self, data: st.DataObject) -> None:
        person = data.draw(st.sampled_from(self.with_calls()))
        call_id = list(person.calls)[data.draw(st.integers(0, len(person.calls) - 1))]
        with self.transaction() as session:
            void_stored_call(session, call_id)
        del person.calls[call_id]

    def with_calls(self) -> list[Person]:
        return [person for person in self.count.of_status("member", "left") if person.calls]

    def with_tasks(self) -> list[Person]:
        return [person for person in self.count.of_status("member", "left") if person.tasks]

    @precondition(lambda self: self.count.of_status("left"))
    @rule(data=st.data())
    def void_departure(self, data: st.DataObject) -> None:
        person = self.someone(data, "left")
        self.let_stay(person, person.last.left_on)
        person.last.left_on = None
        person.last.reason = ""
        person.status = "member"

    @precondition(lambda self: self.rejoined())
    @rule(data=st.data())
    def void_departure_before_a_rejoin(self, data: st.DataObject) -> None:
        person = data.draw(st.sampled_from(self.rejoined()))
        last = person.memberships.pop()
        self.let_stay(person, last.previous_left_on)
        same_home = person.last.places[-1][1] == last.places[0][1]
        person.last.places += last.places[same_home:]
        person.last.left_on = None
        person.last.reason = ""
        self.count_days(person)

    def rejoined(self) -> list[Person]:
        return [person for person in self.count.of_status("member") if len(person.memberships) > 1]

    def let_stay(self, person: Person, left_on: date | None) -> None:
        assert left_on is not None
        with self.transaction() as session:
            member = session.get_one(Member, person.id)
            void_departure(session, load_tree(session), member, left_on, lambda _: None)

    def count_days(self, person: Person) -> None:
        """Recompute `Task.days` for each task after the member's join date changes."""
        joined_on = person.last.places[0][0]
        for task in person.tasks:
            if task.started_on >= joined_on:
                task.days = (task.started_on - joined_on).days

    @precondition(lambda self: self.count.of_status("member", "left"))
    @rule(data=st.data())
    def correct(self, data: st.DataObject) -> None:
        person = self.someone(data, "member", "left")
        last = person.last
        joined_on = last.places[0][0]
        since = [task.started_on for task in person.tasks if task.started_on >= joined_on]
        until = min([last.left_on or self.today, *since, *(day for day, _ in last.places[1:])])
        first = last.previous_left_on or until - timedelta(days=DAYS)
        day = first + timedelta(days=data.draw(st.integers(0, (until - first).days)))
        right = {"joined_on": day, "unit": self.some_home(data)}
        right["source"] = data.draw(st.sampled_from(SOURCES))
        if last.left_on is not None:
            right["reason"] = data.draw(st.sampled_from(DEPARTURE_REASONS))
            right["left_on"] = self.some_day(data, person.since)
        try:
            with self.transaction() as session:
                member = session.get_one(Member, person.id)
                request = CorrectionRequest(**right)
                correct_membership(session, load_tree(session), member, request, {})
        except Conflict:
            # The correction conflicts with a task in another unit, or with other changes on the
            # same day.
            return
        last.places[0] = (day, right["unit"])
        if len(last.places) > 1 and last.places[1][1] == right["unit"]:
            del last.places[1]
        last.source = right["source"]
        last.left_on = right.get("left_on")
        last.reason = right.get("reason", "")
        self.count_days(person)

    @precondition(lambda self: self.count.of_status("left"))
    @rule(data=st.data())
    def erase(self, data: st.DataObject) -> None:
        person = self.someone(data, "left")
        with self.transaction() as session:
            assert erase_member(
                session, VAULT, locked(session, Member, person.id), allow_all_units
            ).has_changed
        person.status = "erased"

    @rule(data=st.data())
    def move_branch(self, data: st.DataObject) -> None:
        branches = [code for code, kind in self.units.items() if kind == "branch"]
        code = data.draw(st.sampled_from(branches))
        since, parent = self.count.parents[code][-1]
        wanted = data.draw(st.sampled_from([f"d{n}" for n in range(3) if f"d{n}" != parent]))
        day = self.some_day(data, since)
        with self.transaction() as session:
            request = UnitPatch(on=day, name=None, parent=wanted, open=None)
            assert change_unit(session, lock_tree(session), code, request).has_changed
        self.count.parents[code].append((day, wanted))

    @rule()
    def hear_all_again(self) -> None:
        """Redeliver every event, in reverse order."""
        self.metrics.handle(self.metrics.feeds["membership"].entries[::-1])

    @invariant()
    def the_counters_are_what_a_plain_count_says(self) -> None:
        years = sorted({(self.today - timedelta(days=n)).year for n in (0, DAYS // 2, DAYS)})
        years = list(range(years[0], self.today.year + 1))
        assert self.counted(years) == self.count.values(years, self.today)

    def counted(self, years: list[int]) -> Counter[tuple[str, int, str]]:
        """Return the stored non-zero counters, keyed by (unit, year, measure).

        The "members" measure is a running total at the end of each year.
        """
        found: Counter[tuple[str, int, str]] = Counter()
        with self.databases["metrics"].read_only() as session:
            for row in session.scalars(select(YearCounter)):
                for year in years if row.measure == "members" else (row.year,):
                    if row.year <= year:
                        found[row.unit, year, row.measure] += row.value
        return Counter({key: value for key, value in found.items() if value})

    def someone(self, data: st.DataObject, *statuses: str) -> Person:
        return data.draw(st.sampled_from(self.count.of_status(*statuses)))

    def some_home(self, data: st.DataObject) -> str:
        return data.draw(st.sampled_from(self.homes))

    def some_day(self, data: st.DataObject, since: date) -> date:
        """Pick a random date from the given date up to today, but at most DAYS days ago."""
        first = max(since, self.today - timedelta(days=DAYS))
        return first + timedelta(days=data.draw(st.integers(0, (self.today - first).days)))

    @contextmanager
    def transaction(self) -> Iterator[Session]:
        """Open a membership transaction, and deliver its events to metrics after the commit."""
        with self.databases["membership"].transaction() as session:
            yield session
        with self.databases["membership"].transaction() as session:
            wanted = self.metrics.subscription.routing_keys("membership")
            events = select(OutboxRow).where(OutboxRow.name.in_(wanted)).order_by(OutboxRow.id)
            for row in session.scalars(events):
                self.metrics.feeds["membership"].publish(row.name, json.loads(row.body)["data"])
            session.execute(delete(OutboxRow))
        self.metrics.deliver()


@pytest.fixture(scope="module")
def empty_files() -> Iterator[dict[str, Path]]:
    """An empty, migrated database file for each service, for test runs to copy."""
    with tempfile.TemporaryDirectory(prefix="samtal-register-") as folder:
        for name in SERVICES:
            database = Database(f"sqlite:///{folder}/{name}.db", name)
            migrate.upgrade(database.engine, name)
            database.close()
        yield {name: Path(folder) / f"{name}.db" for name in SERVICES}


@pytest.mark.property_test
@pytest.mark.parametrize(
    "part", [0, *(pytest.param(part, marks=pytest.mark.slow) for part in range(1, PARTS))]
)
def test_counters_match_reference_model_after_every_step(
    empty_files: dict[str, Path], part: int
) -> None:
    Register.empty = empty_files
    run_state_machine_as_test(
        seed(part)(Register),
        settings=settings(
            max_examples=examples(RUNS),
            stateful_step_count=STEPS,
            database=None,
            # Skip the explain phase, which is slow because it traces every line of every step.
            phases=(Phase.generate, Phase.shrink),
            suppress_health_check=list(HealthCheck),
        ),
    )
