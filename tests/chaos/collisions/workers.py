"""The few records that a seed's workers compete for, and the steps that the workers take."""

import time
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from datetime import timedelta
from itertools import cycle
from random import Random
from typing import Any, TypeVar
from uuid import uuid4

from infra.localisation import clock
from tests.chaos.stage import Stage
from tests.support import process

T = TypeVar("T")

MEMBERS = 6
OFFICES = ("chair", "treasurer", "welcome_officer")
SEATS = 2
BUSY_SECONDS = 180.0
"""For how long a request is sent again while it gets 503, which a slow machine can cause."""


def day(offset: int = 0) -> str:
    return str(clock.today() + timedelta(days=offset))


def evening(offset: int) -> dict[str, str]:
    start = clock.start_of(clock.today() + timedelta(days=offset)) + timedelta(hours=18)
    return {"starts_at": start.isoformat(), "ends_at": (start + timedelta(hours=2)).isoformat()}


@dataclass
class Scene:
    """A new district with its records. `replicas` has the base URLs of each service."""

    stage: Stage
    replicas: Mapping[str, Sequence[str]]
    district: str
    branches: list[str] = field(default_factory=list)
    members: list[str] = field(default_factory=list)
    sessions: list[str] = field(default_factory=list)
    past_session: str = ""
    dates: list[str] = field(default_factory=list)
    past_activity: str = ""


class Worker:
    """Takes random steps. A step often undoes itself, so that there is always more to change."""

    def __init__(self, scene: Scene, seed: int) -> None:
        self._scene = scene
        self._random = Random(seed)
        self._turns = cycle((0, 1))
        self._http = process.session()
        self._http.headers["Authorization"] = f"Bearer {scene.stage.token}"
        self.statuses: Counter[int] = Counter()
        self.accepted: set[str] = set()
        """The names of the steps in which a change was accepted."""
        self.complaints: list[str] = []
        self._step = "set_up"
        self._last_answer = ""

    def set_up(self) -> None:
        """Create the scene's records."""
        scene = self._scene
        unit = {"unit": scene.district}
        self._add_unit(scene.district, "district", "SE")
        scene.branches = [self._add_unit(f"{scene.district}-{n}", "branch") for n in range(3)]
        scene.members = [self._add_member(number) for number in range(MEMBERS)]
        for member_id, role in zip(scene.members, OFFICES, strict=False):
            held = {"member_id": member_id, "role": role, "started_on": day(-10)}
            self._create("membership", "/roles", unit | held)
        process.eventually(scene.stage.is_current, "the services know the district", BUSY_SECONDS)

        place = unit | {"mode": "physical", "capacity": SEATS}
        course = {"kind": "member_education", "title": "Grundkurs"}
        planned = {"course_id": self._create("training", "/courses", unit | course), **place}
        scene.past_session, *scene.sessions = (
            self._create("training", "/sessions", planned | {"starts_on": day(n), "address": "Hus"})
            for n in (-1, 5, 6)
        )
        kind = self._ask("campaign", "/activity-kinds", method="GET")["items"][0]["word"]
        activity = place | {"kind": kind, "title": "Träff", "place": "Folkets hus"}
        series = activity | evening(3) | {"every": "week", "count": 2}
        self._create("campaign", "/activities/series", series)
        query = f"SELECT id FROM activity WHERE unit = '{scene.district}' ORDER BY starts_at"
        scene.dates = scene.stage.database.execute(query, database="campaign").split()
        scene.past_activity = self._create("campaign", "/activities", activity | evening(-2))

    def work(self, count: int, halfway: Callable[["Worker"], None] | None) -> None:
        """Take `count` random steps, and in the middle of them the step `halfway`."""
        steps = self._random.choices(list(STEPS), list(STEPS.values()), k=count)
        if halfway:
            steps.insert(count // 2, halfway)
        with self._http:
            for step in steps:
                self._step = step.__name__
                step(self)

    def leave(self) -> None:
        path = f"/members/{self._member()}"
        if self._ask("membership", f"{path}/leave", {"left_on": day(), "reason": "own_request"}):
            joining = {"unit": self._branch(), "joined_on": day(), "source": "digital"}
            if self._chance(0.85) or not self._ask("membership", f"{path}/rejoin", joining):
                self._ask("membership", f"{path}/leave/void", {"left_on": day()})

    def transfer(self) -> None:
        body = {"unit": self._branch(), "on": day()}
        self._ask("membership", f"/members/{self._member()}/transfer", body)

    def merge(self) -> None:
        def merge(duplicate: str, into: str) -> None:
            path = f"/members/{duplicate}/merge"
            if self._ask("membership", path, {"into": into}):
                self._ask("membership", f"{path}/void", {"are_different": False})

        self._perhaps_both_ways(merge, *self._two_members())

    def appoint(self) -> None:
        unit = self._random.choice([self._scene.district, self._branch()])
        held = {"member_id": self._member(), "role": self._random.choice(OFFICES)}
        self._ask("membership", "/roles", held | {"unit": unit, "started_on": day()})

    def remove(self) -> None:
        for role in self._open_roles()[:1]:
            action, body = self._random.choice([("end", {"ended_on": day()}), ("void", {})])
            self._ask("membership", f"/roles/{role['id']}/{action}", body)

    def succeed(self) -> None:
        def replace(role: dict[str, Any], successors_role: dict[str, Any]) -> None:
            old = {"replaces": role["id"], "unit": role["unit"], "role": role["role"]}
            new = {"member_id": successors_role["member_id"], "started_on": day()}
            self._ask("membership", "/successions", old | new)

        if len(roles := self._open_roles()) >= 2:
            self._perhaps_both_ways(replace, roles[0], roles[1])

    def elect(self) -> None:
        unit = self._scene.district
        elected = zip(self._two_members(), OFFICES, strict=False)
        seats = [{"member_id": member_id, "role": role} for member_id, role in elected]
        outgoing = [role["id"] for role in self._open_roles() if role["unit"] == unit]
        board = {"unit": unit, "elected_on": day(), "seats": seats, "outgoing": outgoing}
        self._ask("membership", "/boards", board)

    def enrol(self) -> None:
        self._ask("training", f"{self._session()}/enrolments", {"member_ids": self._two_members()})

    def withdraw(self) -> None:
        path = f"{self._session()}/enrolments/{self._member()}/withdraw"
        self._ask("training", path, {"mistake": self._chance(0.5)})

    def resize(self) -> None:
        self._ask("training", self._session(), {"capacity": self._capacity()}, "PATCH")

    def complete(self) -> None:
        path = f"/sessions/{self._scene.past_session}/completions"
        body = {"member_id": self._member(), "completed_on": day(-1)}
        if completion := self._ask("training", path, body):
            self._ask("training", f"/completions/{completion['id']}/void", {})

    def sign_up(self) -> None:
        path = f"{self._date()}/signups"
        signup = self._ask("campaign", path, {"member_id": self._member()})
        if signup and self._chance(0.4):
            self._ask("campaign", f"{path}/{signup['id']}/cancel", {})

    def edit_series(self) -> None:
        path = f"{self._date()}/series"
        edit = {"edit_id": str(uuid4())}
        change = self._random.choice(
            [{"capacity": self._capacity()}, {"leader_id": self._member()}]
        )
        body = {**edit, **change, "only_this": self._chance(0.3)}
        if self._ask("campaign", path, body, "PATCH") and self._chance(0.6):
            self._ask("campaign", f"{path}/revert", edit)

    def cancel_series(self) -> None:
        path = f"{self._date()}/series"
        edit = {"edit_id": str(uuid4())}
        if self._ask("campaign", f"{path}/cancel", edit | {"reason": "weather"}):
            self._ask("campaign", f"{path}/revert", edit)

    def attend(self) -> None:
        path = f"/activities/{self._scene.past_activity}/attendance"
        if self._ask("campaign", path, {"member_ids": self._two_members()}) and self._chance(0.5):
            self._ask("campaign", f"{path}/void", {})

    def report(self) -> None:
        body = {"unit": self._branch(), "arena": "door", "held_on": day(), "count": 2}
        report = self._ask("campaign", "/conversations", body | {"logged_by": self._member()})
        if report and self._chance(0.5):
            self._ask("campaign", f"/conversations/{report['id']}/void", {"reason": "mistake"})

    def rebuild(self) -> None:
        self._create("metrics", "/rebuild", {})

    def merge_branches(self) -> None:
        *_, into, merged = self._scene.branches
        self._ask("membership", f"/units/{merged}/merge", {"into": into})

    def erase(self) -> None:
        path = f"/members/{self._scene.members[-1]}"
        self._ask("membership", f"{path}/leave", {"left_on": day(), "reason": "own_request"})
        self._ask("membership", f"{path}/erase", {})

    def merge_for_good(self) -> None:
        duplicate, into = self._two_members()
        self._ask("membership", f"/members/{duplicate}/merge", {"into": into})

    def _perhaps_both_ways(self, change: Callable[[T, T], None], one: T, other: T) -> None:
        """Make a change between two records, and sometimes its mirror image at the same time."""
        pairs = [(one, other), (other, one)] if self._chance(0.5) else [(one, other)]
        with ThreadPoolExecutor() as pool:
            list(pool.map(lambda pair: change(*pair), pairs))

    def _ask(self, service: str, path: str, body: object = None, method: str = "POST") -> Any:
        """Send a request until a replica has time for it. Return the JSON, or None if refused."""
        deadline = time.monotonic() + BUSY_SECONDS
        while True:
            url = self._scene.replicas[service][next(self._turns)] + path
            answer = self._http.request(method, url, json=body, timeout=BUSY_SECONDS)
            self.statuses[answer.status_code] += 1
            is_busy = answer.status_code == 503 and "Retry-After" in answer.headers
            if not is_busy or time.monotonic() > deadline:
                break
            time.sleep(0.2)
        self._last_answer = f"{method} {path}: {answer.status_code} {answer.text[:300]}"
        if answer.status_code >= 500:
            self.complaints.append(self._last_answer)
        if answer.ok and method != "GET":
            self.accepted.add(self._step)
        return answer.json() if answer.ok else None

    def _create(self, service: str, path: str, body: Mapping[str, object]) -> str:
        """Send a request that must succeed, and return the id in its response, if any."""
        created = self._ask(service, path, body)
        assert created is not None, self._last_answer
        return str(created.get("id"))

    def _add_unit(self, code: str, kind: str, parent: str = "") -> str:
        unit = {"code": code, "name": code, "kind": kind, "on": day(-400)}
        self._create("membership", "/units", unit | {"parent": parent or self._scene.district})
        return code

    def _add_member(self, number: int) -> str:
        person = {"name": "Kim Larsson", "email": f"{self._scene.district}-{number}@example.se"}
        joining = {"unit": self._branch(), "joined_on": day(-100), "source": "digital"}
        return self._create("membership", "/members", person | joining)

    def _open_roles(self) -> list[dict[str, Any]]:
        """Return the roles in the district and its branches, in a random order."""
        path = f"/roles?unit={self._scene.district}&open=true"
        roles = self._ask("membership", path, method="GET")["items"]
        return self._random.sample(roles, len(roles))

    def _member(self) -> str:
        return self._random.choice(self._scene.members)

    def _two_members(self) -> list[str]:
        return self._random.sample(self._scene.members, 2)

    def _branch(self) -> str:
        return self._random.choice(self._scene.branches)

    def _session(self) -> str:
        return f"/sessions/{self._random.choice(self._scene.sessions)}"

    def _date(self) -> str:
        return f"/activities/{self._random.choice(self._scene.dates)}"

    def _capacity(self) -> int:
        return self._random.randint(SEATS - 1, SEATS + 1)

    def _chance(self, share: float) -> bool:
        return self._random.random() < share


STEPS: dict[Callable[[Worker], None], int] = {
    Worker.leave: 4,
    Worker.transfer: 3,
    Worker.merge: 2,
    Worker.appoint: 2,
    Worker.remove: 1,
    Worker.succeed: 4,
    Worker.elect: 1,
    Worker.enrol: 5,
    Worker.withdraw: 4,
    Worker.resize: 1,
    Worker.complete: 1,
    Worker.sign_up: 4,
    Worker.edit_series: 2,
    Worker.cancel_series: 1,
    Worker.attend: 1,
    Worker.report: 3,
}
"""The steps, with their weights."""

ONCE = (Worker.rebuild, Worker.merge_branches, Worker.erase, Worker.merge_for_good)
"""The steps that are taken once for each seed, by a worker each."""
