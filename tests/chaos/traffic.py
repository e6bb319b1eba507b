"""Simulated HTTP clients that retry each request until it succeeds."""

import random
import threading
import time
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Any
from uuid import UUID

import requests

from tests.chaos.truth import Truth

ARENAS = ("door", "workplace", "neighbourhood", "online", "phone")
SOURCES = ("digital", "recruiter", "conversation")
REASONS = ("own_request", "unpaid")
STEPS = {"one": 8, "batch": 5, "join": 4, "joins": 2, "leave": 2, "transfer": 2, "void": 3}
STEPS |= {"leaflets": 3, "void_leaflets": 1}
PAUSE_SECONDS = 0.25
"""Leaves a slow machine some time. At full load, a run measures the processor, not the recovery."""


class Reporter(threading.Thread):
    """A thread that keeps sending random reports and membership changes."""

    steps: tuple[tuple[str, int], ...] = tuple(STEPS.items())

    def __init__(self, urls: Mapping[str, str], token: str, truth: Truth, seed: int) -> None:
        super().__init__(daemon=True)
        self._urls = urls
        self._truth = truth
        self._random = random.Random(seed)
        self._http = requests.Session()
        self._http.headers["Authorization"] = f"Bearer {token}"
        self._reports: list[dict[str, Any]] = []
        self._counter_reports: list[dict[str, Any]] = []
        self._members: list[dict[str, Any]] = []
        self.pause = PAUSE_SECONDS
        self.turn = threading.Lock()
        """Held during each step. A fault takes it to pause the reporter."""
        self.most = 20
        self.asked = 0
        self.asked_again = 0
        self.stopping = False
        self.failure: str | None = None

    def run(self) -> None:
        """Send random requests until stopped. A request in progress is always completed."""
        names, weights = zip(*self.steps, strict=True)
        try:
            while not self.stopping and self.failure is None:
                (step,) = self._random.choices(names, weights)
                with self.turn:
                    getattr(self, f"_{step}")()
                time.sleep(self.pause)
        # Store the error for the main thread, which would not see it otherwise.
        except Exception as error:
            self.failure = f"{type(error).__name__}: {error}"

    def hurry(self) -> None:
        """Send large batches without pausing."""
        self.pause = 0.0
        self.most = 400

    def report_on(self, day: str) -> None:
        """Send one report for this day, which is never voided."""
        with self.turn:
            report = self._report() | {"held_on": day}
            self._ask("campaign", "/conversations", report)
            self._truth.logged(report)

    def _one(self) -> None:
        report = self._report()
        self._ask("campaign", "/conversations", report)
        self._logged([report])

    def _batch(self) -> None:
        reports = [self._report() for _ in range(self._random.randint(2, self.most))]
        self._ask_batch("campaign", "/conversations/batch", reports)
        self._logged(reports)

    def _join(self) -> None:
        member = self._member()
        self._ask("membership", "/members", member)
        self._joined([member])

    def _joins(self) -> None:
        members = [self._member() for _ in range(self._random.randint(2, 8))]
        self._ask_batch("membership", "/members/batch", members)
        self._joined(members)

    def _leave(self) -> None:
        if not self._members:
            return
        member = self._take(self._members)
        day = f"2026-10-{self._random.randint(1, 28):02}"
        reason = self._random.choice(REASONS)
        body = {"left_on": day, "reason": reason}
        self._ask("membership", f"/members/{member['id']}/leave", body)
        self._truth.leaves(member["unit"], day, reason)

    def _transfer(self) -> None:
        if not self._members:
            return
        # Transfer each member only once, because a second transfer could look like a retry.
        member = self._take(self._members)
        day = f"2026-09-{self._random.randint(1, 28):02}"
        unit = self._home(but=member["unit"])
        self._ask("membership", f"/members/{member['id']}/transfer", {"unit": unit, "on": day})
        self._truth.transfers(member["unit"], unit, day)

    def _void(self) -> None:
        if not self._reports:
            return
        report = self._take(self._reports)
        self._ask("campaign", f"/conversations/{report['id']}/void", {"reason": "mistake"})
        self._truth.logged(report, -1)

    def _leaflets(self) -> None:
        reports = [self._counter_report() for _ in range(self._random.randint(2, self.most))]
        self._ask("campaign", "/counter-reports", reports[0])
        self._ask_batch("campaign", "/counter-reports/batch", reports[1:])
        for report in reports:
            self._truth.counted(report)
        self._counter_reports = (self._counter_reports + reports)[-500:]

    def _void_leaflets(self) -> None:
        if not self._counter_reports:
            return
        report = self._take(self._counter_reports)
        self._ask("campaign", f"/counter-reports/{report['id']}/void", {})
        self._truth.counted(report, -1)

    def _logged(self, reports: list[dict[str, Any]]) -> None:
        for report in reports:
            self._truth.logged(report)
        self._reports = (self._reports + reports)[-500:]

    def _joined(self, members: list[dict[str, Any]]) -> None:
        for member in members:
            self._truth.joins(member)
        self._members = (self._members + members)[-500:]

    def _ask_batch(self, service: str, path: str, items: list[dict[str, Any]]) -> None:
        answer = self._ask(service, path, {"items": items})
        if answer["created"] + answer["exists"] != len(items):
            raise AssertionError(f"a good item was rejected: {answer}")

    def _ask(self, service: str, path: str, body: dict[str, Any]) -> Any:
        """Send a POST request, retry until it succeeds, and return the JSON response.

        Raises AssertionError for any error status except 503.
        """
        self.asked += 1
        while True:
            try:
                answer = self._http.post(self._urls[service] + path, json=body, timeout=30)
            except requests.RequestException:
                pass  # The outcome is unknown after a disconnect or timeout, so retry.
            else:
                if answer.status_code in (200, 201):
                    return answer.json()
                if answer.status_code != 503:
                    refusal = f"{path}: {answer.status_code} {answer.text[:300]}"
                    raise AssertionError(f"{refusal} for {str(body)[:500]}")
            self.asked_again += 1
            time.sleep(0.1)

    def _report(self) -> dict[str, Any]:
        return {
            "id": self._id(),
            "unit": self._random.choice(self._truth.units),
            "arena": self._random.choice(ARENAS),
            "held_on": f"{self._random.choice((2025, 2026))}-0{self._random.randint(1, 9)}-10",
            "count": self._random.randint(1, 9),
        }

    def _counter_report(self) -> dict[str, Any]:
        report = self._report()
        shared = {name: report[name] for name in ("id", "unit", "count")}
        return shared | {"counter": "leaflets", "day": report["held_on"]}

    def _member(self) -> dict[str, Any]:
        return {
            "id": self._id(),
            "unit": self._home(),
            "joined_on": f"{self._random.choice((2025, 2026))}-0{self._random.randint(1, 8)}-15",
            "source": self._random.choice(SOURCES),
            "name": "Kim Larsson",
        }

    def _home(self, but: str = "") -> str:
        return self._random.choice([code for code in self._truth.branches if code != but])

    def _take(self, some: list[dict[str, Any]]) -> dict[str, Any]:
        return some.pop(self._random.randrange(len(some)))

    def _id(self) -> str:
        return str(UUID(int=self._random.getrandbits(128), version=4))


class Appointer(Reporter):
    """Gives new members a role and an elected office. Later it removes or erases some of them."""

    steps = (("appoint", 3), ("remove", 1), ("erase", 1))

    def __init__(
        self, urls: Mapping[str, str], token: str, truth: Truth, seed: int, role: str = "chair"
    ) -> None:
        super().__init__(urls, token, truth, seed * 1000 + 999)
        self.pause = 0.5
        self._role = role
        self._used_units: set[str] = set()

    def hurry(self) -> None:
        """Keep the pace, since roles cannot be sent in batches."""

    def appoint_secretary(self) -> dict[str, Any]:
        """Make a new member a secretary of the party, and return the member with their `roles`."""
        member = self._member()
        self._ask("membership", "/members", member)
        self._truth.joins(member)
        held = {"member_id": member["id"], "unit": "SE", "started_on": "2026-09-01"}
        role = held | {"id": self._id(), "role": "secretary"}
        self._ask("membership", "/roles", role)
        return member | {"roles": [role]}

    def correct_roles(self, member: dict[str, Any]) -> None:
        """Record a departure and take it back, which raises the revisions of the member's roles."""
        path = f"/members/{member['id']}/leave"
        self._ask("membership", path, {"left_on": "2026-10-01", "reason": "own_request"})
        self._ask("membership", f"{path}/void", {"left_on": "2026-10-01"})

    def end_roles(self, member: dict[str, Any]) -> None:
        for role in member["roles"]:
            self._ask("membership", f"/roles/{role['id']}/end", {"ended_on": "2026-10-01"})

    def _appoint(self) -> None:
        member = self._member()
        # All terms begin on the same day, so even an office that has ended is in the way.
        if member["unit"] in self._used_units:
            return
        self._used_units.add(member["unit"])
        self._ask("membership", "/members", member)
        held = {"member_id": member["id"], "unit": member["unit"], "started_on": "2026-09-01"}
        office = {"role": "elected_office", "title": f"Deputy {self._role}", "sphere": "party"}
        roles = [held | role | {"id": self._id()} for role in ({"role": self._role}, office)]
        for role in roles:
            self._ask("membership", "/roles", role)
        self._joined([member | {"roles": roles}])

    def _remove(self) -> None:
        if self._members:
            self.end_roles(self._take(self._members))

    def _erase(self) -> None:
        if self._members:
            member = self._take(self._members)
            day = "2026-10-01"
            reason = "own_request"
            path = f"/members/{member['id']}"
            self._ask("membership", f"{path}/leave", {"left_on": day, "reason": reason})
            self._truth.leaves(member["unit"], day, reason)
            self._ask("membership", f"{path}/erase", {})


class Traffic:
    """A group of reporter threads."""

    def __init__(self, reporters: list[Reporter]) -> None:
        self.reporters = reporters

    @property
    def asked(self) -> tuple[int, int]:
        """The number of requests and the number of retries."""
        return sum(r.asked for r in self.reporters), sum(r.asked_again for r in self.reporters)

    def check(self) -> None:
        """Raise AssertionError if any reporter has failed."""
        failures = [reporter.failure for reporter in self.reporters if reporter.failure]
        if failures:
            raise AssertionError(f"a reporter gave up: {failures[0]}")

    def hurry(self) -> None:
        """Make all reporters send large batches without pausing."""
        for reporter in self.reporters:
            reporter.hurry()


@contextmanager
def traffic(
    urls: Mapping[str, str], token: str, truth: Truth, seed: int, *others: Reporter
) -> Iterator[Traffic]:
    """Run reporter threads during the block, then wait for their requests to finish."""
    busy = Traffic([*(Reporter(urls, token, truth, seed * 1000 + n) for n in range(4)), *others])
    for reporter in busy.reporters:
        reporter.start()
    try:
        yield busy
    finally:
        for reporter in busy.reporters:
            reporter.stopping = True
        for reporter in busy.reporters:
            reporter.join(120)
    busy.check()
    if any(reporter.is_alive() for reporter in busy.reporters):
        raise AssertionError("a reporter was never answered")
