"""Lives through three years with a small party, and compares Samtal with a plain model of it."""

import random
import re
from collections import Counter
from collections.abc import Iterator, Mapping
from contextlib import closing, contextmanager
from dataclasses import dataclass, field
from datetime import date, datetime, time, timedelta
from email.message import Message
from email.utils import parseaddr
from mailbox import Maildir
from pathlib import Path
from typing import Any
from zoneinfo import ZoneInfo

import orjson
import pytest
import time_machine

from infra.config import SERVICES
from infra.localisation import clock
from tests.e2e.party_model import (
    EXEMPT_YEAR,
    FIRST_YEAR,
    MERGED_ON,
    MOVED_ON,
    PARENTS,
    PARTY,
    WITHOUT_FEES,
    Party,
    Person,
    Term,
    is_within,
)
from tests.servers import free_ports
from tests.support import process
from tests.support.moved_clock import PORT_VARIABLE, START_VARIABLE
from tests.support.programmes import copy_programme, edit

pytestmark = pytest.mark.extended

TIME_ZONE = "Europe/Helsinki"
NIGHT = time(0, 30)
"""At night, the party's date is one day ahead of the date in UTC."""

MORNING = time(9, 30)
ONE_DAY = timedelta(days=1)
FIRST_DAY = date(FIRST_YEAR, 10, 1)
VISITS = [
    *(date(FIRST_YEAR + years, month, 1) for years in (1, 2, 3) for month in (1, 4, 7, 10, 11)),
    date(FIRST_YEAR + 4, 1, 1),
]
"""The days on which anything is recorded or any job runs: each quarter, and in November."""

GOALS = f"""
[obligations.leader_education]
within_months = 6

[goals]
recruited = {{ name = "Recruits", counts = "recruited", main = true, target = 600 }}
members = {{ name = "Members", counts = "members" }}
growth = {{ name = "More members", counts = "members", must_grow = true }}
left = {{ name = "Departures", counts = "left" }}
elected = {{ name = "Trained leaders", counts = "obligations.leader_education" }}

[goals.chats]
name = "Chats"
counts = "conversations"
main = true
target = 8000
years_without_target = [{EXEMPT_YEAR}]

"""
TARGETS_OF_A_BRANCH = {"recruited": 3, "chats": 20, "members": 9, "left": 2}
YEARLY_TASKS = {"print_report", "set_targets", "confirm_board", "confirm_boards_below"}


def topic_of(mail: Message) -> str:
    """Return the subject, or the text of a membership notice, since a subject may recur."""
    if not mail["Subject"].startswith("Your membership has "):
        return mail["Subject"]
    return next(
        str(part.get_payload()) for part in mail.walk() if part.get_content_type() == "text/plain"
    )


def write_programme(folder: Path) -> Path:
    programme = copy_programme("ireland", folder)
    file = programme / "programme.toml"
    file.write_text(re.sub(r"(?ms)^\[goals\..*?(?=^\[activity_kinds)", GOALS, file.read_text()))
    edit(file, "Europe/Dublin", TIME_ZONE)
    edit(file, "[course_kinds]\n", '[course_kinds]\nleader_education = "Leader education"\n')
    rows = ["code,name,kind,parent,population", f"{PARTY},Party,party,,1000"]
    for code, parent in PARENTS.items():
        rows.append(f"{code},{code},{'district' if parent == PARTY else 'branch'},{parent},100")
    (programme / "units.csv").write_text("\n".join(rows))
    return programme


def timestamp(day: date, hour: time) -> float:
    return datetime.combine(day, hour, ZoneInfo(TIME_ZONE)).timestamp()


@dataclass
class Life:
    """Does everything twice: in Samtal, and in the model."""

    running: process.ServiceProcess
    home: Path
    clock_url: str
    traveller: Any
    party: Party = field(default_factory=lambda: Party(FIRST_DAY))
    chance: random.Random = field(default_factory=lambda: random.Random(85))
    differences: list[str] = field(default_factory=list)
    seen: set[str] = field(default_factory=set)
    """The statuses, marks and tasks that have occurred, which show that the story covers them."""

    def call(self, method: str, service: str, path: str, **body: Any) -> Any:
        running = self.running
        headers = {"Authorization": f"Bearer {running.token(unit=PARTY)}", "X-Purpose": "Testing"}
        data = None if method == "GET" else orjson.dumps(body)
        headers["Content-Type"] = "application/json"
        response = running.http.request(
            method, running.url(service) + path, data=data, headers=headers, timeout=60
        )
        assert response.ok, f"{self.party.today} {path}: {response.text}"
        return response.json()

    def change(self, person: Person, action: str, **body: Any) -> None:
        self.call("POST", "membership", f"/members/{person.id}/{action}", **body)

    def settle(self, service: str) -> None:
        self.running.wait_for_events(service, self.running.token(unit=PARTY))

    def run_jobs(self, day: date | None = None, hour: time = NIGHT) -> None:
        """Run every job, after moving the clock if a day is given."""
        if day:
            self.settle("mail")
            self.traveller.move_to(timestamp(day, hour))
        now = str(clock.now().timestamp())
        assert self.running.http.post(self.clock_url, now, timeout=120).ok

    def compare(self, what: str, shown: object, expected: object) -> None:
        if shown != expected:
            self.differences.append(f"{self.party.today}, {what}: {shown}, expected {expected}")

    # What members do.

    def found_party(self) -> None:
        party = self.party
        year_end = date(FIRST_YEAR, 12, 31)
        for branch in party.branches * 8:
            day = FIRST_DAY - timedelta(days=self.chance.randrange(40, 900))
            self.join(branch, day, year_end)
        for unit in party.units:
            self.elect(unit, year_end if unit == "kildare" else date(FIRST_YEAR + 1, 3, 31))
            for goal in TARGETS_OF_A_BRANCH:
                self.set_target(goal, unit, FIRST_YEAR)
        party.chats.append((FIRST_DAY, "cork", 1))
        self.call(
            "POST", "campaign", "/conversations", unit="cork", arena="door", held_on=FIRST_DAY
        )

    def join(self, branch: str, day: date, paid_until: date | None) -> None:
        number = len(self.party.people)
        paid_until = None if branch == WITHOUT_FEES else paid_until
        details = {"name": f"Member {number}", "email": f"member{number}@example.org"}
        membership = {"unit": branch, "joined_on": day, "paid_until": paid_until}
        member = self.call(
            "POST", "membership", "/members", source="digital", **details, **membership
        )
        self.party.people.append(
            Person(member["id"], details["email"], [(day, branch)], paid_until)
        )

    def pick(self, unit: str = PARTY) -> Person:
        """Choose a member who has no role."""
        party = self.party
        members = [
            p for p in party.people if is_within(p.branch_on(party.today), unit, party.today)
        ]
        return self.chance.choice([p for p in members if not party.holds_role(p)])

    def live_a_quarter(self) -> None:
        party = self.party
        today = self.party.today
        chance = self.chance
        for _ in range(3):
            day = today - timedelta(days=chance.randrange(20))
            paid_until = date(day.year, 12, 31) if chance.random() < 0.8 else None
            self.join(chance.choice(party.branches), day, paid_until)
        for branch in chance.sample(party.branches, 2):
            day = today - chance.randrange(2) * ONE_DAY
            count = chance.randrange(3, 20)
            report = {"unit": branch, "arena": "door", "held_on": day, "count": count}
            self.call("POST", "campaign", "/conversations", **report)
            party.chats.append((day, branch, count))
        person = self.pick()
        self.leave(person, max(today - ONE_DAY, person.homes[-1][0]), today.month == 7)
        if today.month == 4:
            self.collect_fees()
        if today.month == 7:
            # A member who has paid elsewhere must not make a branch look as if it recorded fees.
            for person, branch in ((self.pick("kildare"), "cork"), (self.pick("cork"), "meath")):
                if person.homes[-1][0] < today:
                    self.change(person, "transfer", unit=branch, on=today)
                    person.homes.append((today, branch))
        if today.month == 1 and today.year > FIRST_YEAR:
            self.record_resignations()

    def leave(self, person: Person, day: date, has_died: bool = False) -> None:
        reason = "death" if has_died else "own_request"
        self.change(person, "leave", left_on=day, reason=reason)
        self.party.record_departure(person, day, reason)

    def collect_fees(self) -> None:
        """Let most members renew, and a few of those who have lapsed."""
        today = self.party.today
        for person in self.party.people:
            renews = self.chance.random() < (0.1 if person.has_lapsed(today) else 0.8)
            if renews and not person.left_on and person.branch != WITHOUT_FEES:
                person.paid_until = date(today.year, 12, 31)
                path = f"/members/{person.id}/fee"
                self.call("PUT", "membership", path, paid_until=person.paid_until)

    def record_resignations(self) -> None:
        """Record that a member, and Meath's greeter if it has one, left on New Year's Eve."""
        day = date(self.party.today.year - 1, 12, 31)
        greeters = [t.person for t in self.party.held_terms("meath") if t.role == "greeter"]
        for person in (self.pick(), *greeters):
            self.leave(person, max(day, person.homes[-1][0]))

    def reorganise(self) -> None:
        today = self.party.today
        if today == MOVED_ON:
            self.call("PATCH", "membership", "/units/kildare", parent="south", on=today)
        if today == MERGED_ON:
            self.call("POST", "membership", "/units/louth/merge", into="meath")
            for term in self.party.held_terms("louth"):
                term.ended_on = today
            for person in self.party.people:
                if person.branch_on(today) == "louth":
                    person.homes.append((today, "meath"))

    # What officers do.

    def set_target(self, goal: str, unit: str, year: int) -> None:
        size = sum(is_within(branch, unit, self.party.today) for branch in self.party.branches)
        target = TARGETS_OF_A_BRANCH[goal] * size + year - FIRST_YEAR
        self.call("PUT", "metrics", f"/targets/{goal}/{year}/{unit}", target=target, force=True)
        self.party.targets[goal, unit, year] = (target, self.party.today)

    def elect(self, unit: str, last_day: date) -> None:
        """Re-elect the unit's convenor. Meath also elects a new greeter."""
        party = self.party
        old = self.party.held_terms(unit)
        board = {term.role: term.person for term in old if term.role == "convenor"}
        board = board or {"convenor": self.pick("meath" if unit == "east" else unit)}
        while unit == "meath" and board.get("greeter", board["convenor"]) is board["convenor"]:
            board["greeter"] = self.pick(unit)
        seats = [
            {"member_id": person.id, "role": role, "mandate_until": last_day}
            for role, person in board.items()
        ]
        election = {"unit": unit, "elected_on": party.today, "seats": seats}
        outgoing = [term.role_id for term in old]
        roles = self.call("POST", "membership", "/boards", outgoing=outgoing, **election)["items"]
        for term in old:
            term.ended_on = party.today
        for (role, person), held in zip(board.items(), roles, strict=True):
            party.terms.append(Term(person, unit, role, held["id"], party.today, last_day))

    def end_lapses(self, unit: str) -> None:
        """End the lapsed memberships. On one visit, undo that and end them again."""
        to_end = [person for person in self.party.lapsed(unit) if not self.party.holds_role(person)]
        preview = self.call("GET", "membership", f"/lapses?unit={unit}")
        self.compare(f"lapses in {unit}", preview["to_end"], len(to_end))
        if not to_end:
            return
        request = {"unit": unit, "count": len(to_end)}
        ending = self.call("POST", "membership", "/lapses/endings", **request)
        if self.party.today == VISITS[5]:
            self.run_jobs()
            self.call("POST", "membership", f"/lapses/endings/{ending['id']}/undo")
            self.run_jobs()
            self.compare_boards()
            self.read_mail()  # The second ending rightly sends the same notice again.
            self.call("POST", "membership", "/lapses/endings", **request)
        self.run_jobs()
        for person in to_end:
            self.party.record_departure(person, person.without_renewal().left_on, "unpaid")

    def do_task(self, unit: str, to_do: Mapping[str, Any]) -> None:
        party = self.party
        year = to_do["year"]
        match to_do["kind"]:
            case "confirm_board":
                self.elect(unit, party.today.replace(year=party.today.year + 1) - ONE_DAY)
            case "set_targets":
                for goal in ("recruited",) if year == EXEMPT_YEAR else ("recruited", "chats"):
                    for target_unit in [PARTY] * (unit == PARTY) + party.children(unit):
                        self.set_target(goal, target_unit, year)
            case "print_report":
                self.settle("metrics")
                report = self.call("GET", "metrics", f"/annual-report?unit={unit}")
                expected = party.board(unit, date(year, 12, 31), is_over=True)["left"]
                [left] = [
                    reported_goal
                    for reported_goal in report["goals"]
                    if reported_goal["key"] == "left"
                ]
                self.compare(f"annual report of {unit}", {n: left[n] for n in expected}, expected)
                step = {"unit": unit, "steps": ["print_report"], "is_skipped": True}
                self.call("PUT", "mail", "/week/steps", **step)

    def compare_lapse_advice(self, unit: str) -> None:
        """Nobody is ever reminded here, so ending must wait unless only officers have lapsed."""
        party = self.party
        week = self.call("GET", "mail", f"/week?unit={unit}")
        lines = week["yearly_steps"] + week["to_dos"]
        states = {line["state"] or "open" for line in lines if line["kind"] == "end_lapses"}
        expected = set()
        # Every branch has a convenor, so no lapses go to the units above.
        if lapsed := unit in party.branches and party.lapsed(unit):
            waiting = {"later"} if party.today.month <= 4 else set()
            expected = {"open"} if all(map(party.holds_role, lapsed)) else waiting
        self.compare(f"advice on lapses in {unit}", states - {"done"}, expected)
        self.seen |= states

    def read_tasks(self, *, does_them: bool) -> None:
        for unit in self.party.units:
            self.compare_lapse_advice(unit)
        if does_them:
            self.end_lapses(PARTY)
        for unit in self.party.units:
            week = self.call("GET", "mail", f"/week?unit={unit}")
            listed = [to_do for to_do in week["to_dos"] if not to_do["state"]]
            steps = [step for step in week["yearly_steps"] if step["state"] == "open"]
            # The model follows the report and the targets only until the end of January.
            is_january = self.party.today.month == 1
            listed += steps if is_january else []
            to_dos = [to_do for to_do in listed if to_do["kind"] in YEARLY_TASKS]
            kinds = {to_do["kind"] for to_do in to_dos}
            self.compare(f"tasks of {unit}", kinds, self.party.tasks(unit))
            self.seen |= kinds
            for to_do in to_dos if does_them else ():
                self.do_task(unit, to_do)

    # The comparisons.

    def compare_boards(self) -> None:
        """Compare each unit's goal board of today, of yesterday and of last year."""
        today = self.party.today
        self.settle("metrics")
        for unit in self.party.units:
            self.compare_board(unit, today, "")
            self.compare_board(unit, today - ONE_DAY, f"&as_of={today - ONE_DAY}")
            self.compare_board(unit, date(today.year - 1, 12, 31), f"&year={today.year - 1}")

    def compare_board(self, unit: str, day: date, query: str) -> None:
        board = self.call("GET", "metrics", f"/goals?unit={unit}{query}")
        shown = {goal["key"]: goal for goal in board["goals"]}
        for key, expected in self.party.board(unit, day, is_over="year" in query).items():
            self.compare(f"{key} of {unit}{query}", {n: shown[key][n] for n in expected}, expected)
            self.seen |= {expected["status"], *(name for name in expected if expected[name])}
        elected = shown["elected"]["split"].get("due", 0)
        self.compare(f"elected of {unit}{query}", elected, self.party.count_elected(unit, day))

    def compare_register(self) -> None:
        """Compare who has been erased, and in January each branch's voting roll of last June."""
        party = self.party
        day = date(self.party.today.year - 1, 6, 15)
        erased = {person.id for person in party.people if person.is_erased(party.today)}
        listed = self.call("GET", "membership", f"/members?unit={PARTY}&status=erased&limit=100")
        self.compare("erased", {member["id"] for member in listed["items"]}, erased)
        self.seen |= {"erased"} if erased else set()
        for branch in party.branches if party.today.month == 1 else ():
            roll = self.call("GET", "membership", f"/voting-roll?unit={branch}&day={day}")
            members = {person.id for person in party.people if person.roll_on(day) == branch}
            shown = {voter["id"] for voter in roll["voters"]}, roll["unnamed"]
            self.compare(f"roll of {branch}", shown, (members - erased, len(members & erased)))

    def read_mail(self) -> list[str]:
        """Empty the mailbox, check that it has nothing twice, and return the recipients."""
        self.settle("mail")
        self.run_jobs()
        with closing(Maildir(self.home / "mailbox")) as mailbox:
            mail = Counter((parseaddr(message["To"])[1], topic_of(message)) for message in mailbox)
            mailbox.clear()
        self.compare("repeated mail", [key for key, count in mail.items() if count > 1], [])
        return [to for to, _ in mail.elements()]

    def check_weekly_mail(self) -> None:
        """Check that the weekly mail comes once, after a Monday on which no job has run."""
        today = self.party.today
        tuesday = today + timedelta(days=8 - today.weekday())
        self.run_jobs(tuesday, MORNING)
        recipients = self.read_mail()
        for term in self.party.held_terms():
            # Only a convenor is sure to have something to do.
            if term.unit in self.party.branches and term.role == "convenor":
                self.compare(f"weekly mail in {term.unit}", recipients.count(term.person.email), 1)
        self.run_jobs(tuesday + ONE_DAY, MORNING)
        self.compare("mail on Wednesday", self.read_mail(), [])

    def visit(self, day: date, *, does_tasks: bool) -> None:
        party = self.party
        party.today = day
        self.run_jobs(day)
        self.reorganise()
        if day.month != 11:
            self.live_a_quarter()
            self.run_jobs()
            self.compare_boards()
        if day.month in (1, 4, 11):
            self.compare_register()
            self.read_tasks(does_them=does_tasks)
        if day.month == 1:
            assert self.read_mail()
        if day == VISITS[5]:
            self.check_weekly_mail()

    def rebuild(self) -> None:
        self.call("POST", "metrics", "/rebuild")
        process.eventually(
            lambda: self.call("GET", "metrics", "/rebuild")["state"] == "done", "the rebuild ends"
        )


@contextmanager
def installation(folder: Path, env: Mapping[str, str]) -> Iterator[Life]:
    home = folder / "home"
    [port] = free_ports(1)
    start = timestamp(FIRST_DAY, NIGHT)
    env = {**env, PORT_VARIABLE: str(port), START_VARIABLE: str(start)}
    running = process.start(SERVICES, home, env, module=("tests.support.moved_clock",))
    with closing(running), time_machine.travel(start) as traveller:
        life = Life(running, home, f"http://127.0.0.1:{port}", traveller)
        try:
            yield life
        finally:
            errors = re.findall(r'.*"level": ?"error".*', running.log.read_text())
            assert not (faults := errors + life.differences), "\n".join(faults)


def live_three_years(life: Life, *, does_tasks: bool) -> None:
    life.run_jobs()
    life.found_party()
    for day in VISITS:
        life.visit(day, does_tasks=does_tasks)
    process.samtal(["verify"], life.home, life.running.env)
    life.rebuild()
    life.settle("metrics")
    last_year = VISITS[-1].year - 1
    for unit in life.party.units:
        for year in range(FIRST_YEAR, last_year + 1):
            life.compare_board(unit, date(year, 12, 31), f"&year={year}")


@pytest.mark.slow
@pytest.mark.parametrize("does_tasks", [True, False], ids=["diligent_officers", "idle_officers"])
def test_goal_boards_agree_with_a_plain_model_for_three_years(
    tmp_path: Path, does_tasks: bool
) -> None:
    with installation(tmp_path, {"SAMTAL_PROGRAMME": str(write_programme(tmp_path))}) as life:
        live_three_years(life, does_tasks=does_tasks)

    statuses = {"met", "on_pace", "behind", "missed", "too_early", "no_target"}
    assert life.seen >= {
        "lapsed",
        "later",
        "provisional",
        "carried_from",
        "erased",
        *statuses,
        *YEARLY_TASKS,
    }
