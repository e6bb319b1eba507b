"""Changes the register in random order around a New Year, and compares Samtal with a plain model.

A seed decides the whole sequence, and the output of a failed test lists its requests.
"""

import sys
from collections import Counter
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from datetime import UTC, date, datetime, time, timedelta
from pathlib import Path
from random import Random
from typing import Any
from uuid import UUID

import orjson
import pytest
import time_machine

from infra.config import SERVICES
from tests.conftest import System
from tests.e2e.register_model import DISTRICT_OF, PARTY, UNITS, Fact, Record, Register
from tests.fixed_clock.sitecustomize import OFFSET_VARIABLE, offset_seconds
from tests.samtal.in_process import operate
from tests.support import fork_server
from tests.support.example_counts import examples
from tests.support.process import SHARED

pytestmark = pytest.mark.slow

FOUNDED_ON = date(2029, 1, 1)
WORKING_DAYS = (date(2030, 12, 20), date(2031, 1, 1), date(2031, 1, 15))
"""A fee that was paid for 2029 lapses on the second day. Every merge can be undone on the third."""

GOALS = ("members_total", "members_recruited", "members_left", "courses_completed")
STEPS_OF_A_DAY = Counter(
    join=6,
    transfer=10,
    undo_transfer=4,
    pay=6,
    leave=4,
    undo_departure=3,
    end_lapses=1,
    complete_course=10,
    merge_records=4,
    undo_merge=2,
    merge_branches=1,
)
"""How often each method of `Registrar` is called. A step does nothing if it applies to nobody."""


@contextmanager
def samtal_on(day: date, home: Path) -> Iterator[System]:
    """Run the installation in `home`, with its clock and the test's clock set to the day."""
    noon = datetime.combine(day, time(12), UTC).timestamp()
    offset = offset_seconds() + round(noon - datetime.now(UTC).timestamp())
    # Start before the test's clock moves, because other tests reuse the empty databases.
    running = fork_server.start(SERVICES, home, SHARED | {OFFSET_VARIABLE: str(offset)})
    with closing(running), time_machine.travel(noon):
        yield System(dict.fromkeys(SERVICES, running), "embedded")


def read(system: System, service: str, path: str) -> Any:
    response = system.call("GET", service, path)
    assert response.ok, f"{path}: {response.text}"
    return response.json()


@dataclass
class Registrar:
    """Does everything twice: in Samtal, and in the model. Samtal must accept every request."""

    system: System
    model: Register
    chance: Random

    def found_party(self) -> None:
        """Create the units, each branch with a founder whose payment shows that it records fees."""
        parents = dict.fromkeys(DISTRICT_OF.values(), PARTY) | DISTRICT_OF
        for code, parent in parents.items():
            kind = "district" if parent == PARTY else "branch"
            self.send("POST /units", code=code, name=code, kind=kind, parent=parent, on=FOUNDED_ON)
        for branch in DISTRICT_OF:
            founder = self.register(Fact(FOUNDED_ON, branch))
            self.record_payment(founder, date(WORKING_DAYS[-1].year, 12, 31))
            self.join()

    def work_for_a_day(self) -> None:
        steps = list(STEPS_OF_A_DAY.elements())
        self.chance.shuffle(steps)
        for step in steps:
            getattr(self, step)()

    # The steps.

    def join(self) -> None:
        day = self.some_day(FOUNDED_ON + timedelta(days=self.chance.randrange(1, 300)))
        member = self.register(Fact(day, self.chance.choice(self.model.open_branches)))
        if self.chance.random() < 0.7:
            self.record_payment(member, date(day.year, 12, 31))

    def transfer(self) -> None:
        if member := self.pick(self.model.members()):
            day = self.some_day(member.first_day_to_move)
            others = sorted(set(self.model.open_branches) - {member.branch_on(day)})
            self.move(member, day, self.chance.choice(others))

    def undo_transfer(self) -> None:
        """Move somebody back, as the page's "Undo" does, and sometimes make the transfer again."""
        open_branches = self.model.open_branches
        moved = [member for member in self.model.members() if len(member.arrivals) > 1]
        can_return = [member for member in moved if member.arrivals[-2].branch in open_branches]
        if member := self.pick(can_return):
            mistake = member.arrivals[-1]
            self.move(member, mistake.day, member.arrivals[-2].branch)
            if self.chance.random() < 0.3:
                self.move(member, mistake.day, mistake.branch)

    def pay(self) -> None:
        may_pay = [person for person in self.model.people if person.reason in (None, "unpaid")]
        if person := self.pick(may_pay):
            year = self.some_day(person.joined_on).year
            self.record_payment(person, date(year, 12, 31))

    def leave(self) -> None:
        if member := self.pick(self.model.members()):
            member.left_on = self.some_day(member.joined_on)
            member.reason = self.chance.choice(("own_request", "own_request", "death"))
            self.change(member, "leave", left_on=member.left_on, reason=member.reason)

    def undo_departure(self) -> None:
        former = [person for person in self.model.people if person.left_on]
        can_return = [person for person in former if person.branch in self.model.open_branches]
        if person := self.pick(can_return):
            self.change(person, "leave/void", left_on=person.left_on)
            person.left_on = None
            person.reason = None

    def end_lapses(self) -> None:
        branch = self.chance.choice(self.model.open_branches)
        if lapsed := self.model.lapsed(branch):
            self.send("POST /lapses/endings", unit=branch, count=len(lapsed))
            self.system.run_jobs("membership.advance_lapse_endings")
            for member in lapsed:
                member.left_on = member.last_paid
                member.reason = "unpaid"

    def complete_course(self) -> None:
        """Record the self-paced introduction, which counts for the member's own branch."""
        member = self.pick(self.model.members())
        if member is None:
            return
        day = self.some_day(member.arrivals[-1].day)
        # The rules don't say which of two completions on the same day counts after a merge.
        used_days = {fact.day for person in self.model.people for fact in person.completions()}
        if member.completion_in(day.year) or day in used_days:
            return
        self.system.settle()
        [course] = read(self.system, "training", "/courses?kind=digital_introduction")["items"]
        request = f"POST /sessions/{course['id']}/completions"
        record = self.known_record(member)
        self.send(request, "training", member_id=record.id, completed_on=day)
        record.own_completions.append(Fact(day, member.branch))

    def merge_records(self) -> None:
        duplicate = self.pick(self.model.people)
        kept = self.pick([person for person in self.model.people if person is not duplicate])
        if duplicate and kept:
            self.change(duplicate, "merge", into=kept.id)
            self.model.people.remove(duplicate)
            kept.merge(duplicate)

    def undo_merge(self) -> None:
        kept = self.pick([person for person in self.model.people if person.duplicates])
        if kept is None:
            return
        duplicate = kept.undo_latest_merge()
        self.change(duplicate, "merge/void")
        self.model.people.append(duplicate)

    def merge_branches(self) -> None:
        branch, successor = self.chance.sample(self.model.open_branches, 2)
        self.send(f"POST /units/{branch}/merge", into=successor)
        self.model.merge_branch(branch, successor)

    # What the steps share.

    def pick(self, people: list[Record]) -> Record | None:
        """Choose anybody but a founder. Late news matters most to those with a long history."""
        candidates = [person for person in people if person.joined_on != FOUNDED_ON]
        weights = [len(person.arrivals) + 4 * len(person.duplicates) for person in candidates]
        return self.chance.choices(candidates, weights)[0] if candidates else None

    def known_record(self, person: Record) -> Record:
        """Choose a record by which another system may know the person, a retired one if any."""
        retired = person.with_duplicates()[1:]
        return self.chance.choice(retired or [person])

    def some_day(self, earliest: date) -> date:
        """Choose a day from `earliest` until today. Limits and New Year's Eve are likely."""
        today = self.model.today
        any_day = earliest + timedelta(days=self.chance.randint(0, (today - earliest).days))
        new_years_eve = max(earliest, date(today.year - 1, 12, 31))
        return self.chance.choice((earliest, any_day, any_day, new_years_eve, today))

    def register(self, joining: Fact) -> Record:
        member_id = str(UUID(int=self.chance.getrandbits(128), version=4))
        number = str(7000 + sum(len(person.with_duplicates()) for person in self.model.people))
        details = {"id": member_id, "name": "Kim Prov", "member_number": number}
        membership = {"unit": joining.branch, "joined_on": joining.day, "source": "digital"}
        self.send("POST /members", **details, **membership)
        member = Record(member_id, number, [joining])
        self.model.people.append(member)
        return member

    def record_payment(self, person: Record, paid_until: date) -> None:
        """Pay an invoice, which may have been sent for a record that has since been merged."""
        invoiced = self.known_record(person)
        found = self.send("POST /fees/search", member_number=invoiced.number)
        assert [fee["id"] for fee in found["items"]] == [person.id]
        self.send(f"PUT /members/{invoiced.id}/fee", paid_until=paid_until)
        person.pay(invoiced, paid_until)

    def move(self, member: Record, day: date, branch: str) -> None:
        revision = read(self.system, "membership", f"/members/{member.id}")["revision"]
        moved = self.change(member, "transfer", unit=branch, on=day, revision=revision)
        assert moved["unit"] == branch
        member.move(day, branch)

    def change(self, record: Record, action: str, **body: Any) -> Any:
        return self.send(f"POST /members/{record.id}/{action}", **body)

    def send(self, request: str, service: str = "membership", **body: Any) -> Any:
        text = orjson.dumps(body).decode()
        print(self.model.today, request, text, file=sys.stderr)
        method, path = request.split()
        running = self.system.running[service]
        headers = {
            "Authorization": f"Bearer {running.token()}",
            "Content-Type": "application/json",
            "X-Purpose": "Testing",
        }
        url = running.url(service) + path
        response = running.http.request(method, url, data=text, headers=headers, timeout=60)
        assert response.ok, f"{request}: {response.text}"
        return response.json()


def compare_register(system: System, model: Register) -> None:
    for person in model.people:
        stored = read(system, "membership", f"/members/{person.id}")
        expected = {
            "status": "left" if person.left_on else "member",
            "unit": person.branch,
            "joined_on": str(person.joined_on),
            "left_on": person.left_on and str(person.left_on),
            "reason": person.reason,
            "paid_until": person.paid_until and str(person.paid_until),
        }
        assert {name: stored[name] for name in expected} == expected, person.id
    listed = read(system, "membership", f"/members?unit={PARTY}&status=member&limit=100")["items"]
    assert {member["id"] for member in listed} == {member.id for member in model.members()}


def compare_lapses(system: System, model: Register) -> None:
    for unit in UNITS:
        preview = read(system, "membership", f"/lapses?unit={unit}")
        shown = Counter({row["year"]: row["count"] for row in preview["years"]})
        assert shown == Counter(member.last_paid.year for member in model.lapsed(unit)), unit


def compare_counters(system: System, model: Register) -> None:
    system.run_jobs("membership.count_lapses")
    system.settle()
    for unit in UNITS:
        for year in range(FOUNDED_ON.year, model.today.year + 1):
            board = read(system, "metrics", f"/goals?unit={unit}&year={year}")
            goals = {goal["key"]: goal for goal in board["goals"]}
            shown = Counter[str]()
            for key in GOALS:
                shown[key] = goals[key]["value"]
                shown[f"lapsed in {key}"] = goals[key]["lapsed"]
            # A unary plus drops the zeros, which would clutter the message of a failure.
            assert +shown == +model.figures(unit, year), f"{unit} in {year}"


@pytest.mark.property_test
@pytest.mark.parametrize("seed", range(examples(8)))
def test_register_lapses_and_counters_agree_with_a_plain_model(tmp_path: Path, seed: int) -> None:
    chance = Random(seed)
    model = Register(WORKING_DAYS[0])
    for day in WORKING_DAYS:
        model.today = day
        with samtal_on(day, tmp_path) as system:
            registrar = Registrar(system, model, chance)
            if not model.people:
                registrar.found_party()

            registrar.work_for_a_day()

            compare_register(system, model)
            compare_lapses(system, model)
            compare_counters(system, model)
            operate(system.running["metrics"], "verify")
