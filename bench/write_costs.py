"""Counts the SQL statements and commits that the three core writes cause in all services."""

import sys
import time
from collections.abc import Iterator
from contextlib import ExitStack
from dataclasses import dataclass
from pathlib import Path
from statistics import median

from bench.core_events import COMPLETION, CONVERSATION, JOIN, KINDS, Client, Item, Kind, connect
from bench.limits import STATEMENTS_AND_COMMITS
from bench.results import Results, Row, size
from bench.system import BRANCHES, start_system, wait_until
from infra.config import SERVICES
from tests.servers import free_ports
from tests.servers.smtp import SmtpServer
from tests.support import process

LONE_WRITES = size(5, smoke=1)
BATCH_WITHOUT_EMAIL = size(200, smoke=10)
BATCH_WITH_EMAIL = size(100, smoke=5)
UNITS = BRANCHES[:5]

QUIET_SECONDS = 1.5
"""Longer than the interval of the jobs that prepare and send a welcome."""


def measure(home: Path) -> Results:
    work_file = home / "work"
    mail_server = SmtpServer(home / "smtp", free_ports(1)[0])
    work_file.touch()
    settings = {"BENCH_WORK_FILE": str(work_file), "SAMTAL_MAIL_RATE": "500"}
    settings |= mail_server.env | process.SHARED
    with ExitStack() as stack:
        stack.callback(mail_server.start().stop)
        system = stack.enter_context(
            start_system(home, SERVICES, settings, module="bench.counted_services")
        )
        meter = Meter(stack.enter_context(connect(system)), mail_server, work_file)
        meter.warm_up()
        costs = {f"{name}, alone": meter.lone_cost(kind) for name, kind in KINDS.items()}
        costs["conversation, alone, with a key"] = meter.lone_cost(CONVERSATION, has_key=True)
        members = meter.new_members(BATCH_WITHOUT_EMAIL)
        costs["new member, in a batch, without e-mail"] = meter.cost(JOIN, members)
        members = with_email(meter.new_members(BATCH_WITH_EMAIL))
        costs["new member, in a batch, with e-mail"] = meter.cost(JOIN, members)
    return {"statements_and_commits": costs}


@dataclass
class Meter:
    """Sends writes, and adds up what `bench.counted_services` records about them."""

    client: Client
    mail_server: SmtpServer
    work_file: Path

    def new_members(self, number: int) -> list[Item]:
        members = self.client.new_items(JOIN, number)
        return [member | {"unit": UNITS[n % len(UNITS)]} for n, member in enumerate(members)]

    def warm_up(self) -> None:
        """Fill the caches, and give each of the UNITS its first writes of the day."""
        self.cost(JOIN, with_email(self.new_members(len(UNITS))))
        for kind in KINDS.values():
            self.client.post_batch(kind, self.client.new_items(kind, len(UNITS)))
        self.settled_totals()

    def lone_cost(self, kind: Kind, *, has_key: bool = False) -> list[float]:
        """Return the median statements and commits of writes that are sent one at a time."""
        items = self.client.new_items(kind, LONE_WRITES)
        if kind is JOIN:
            items = with_email(items)
        elif kind is COMPLETION:
            self.settled_totals()  # Its members have just joined.
        costs = [self.cost(kind, [item], has_key=has_key) for item in items]
        return [median(counts) for counts in zip(*costs, strict=True)]

    def cost(self, kind: Kind, items: list[Item], *, has_key: bool = False) -> list[float]:
        """Return the statements and commits per item, including all that follows from it."""
        before = self.totals()
        counted = self.client.total(kind) + len(items)
        mailed = len(self.mail_server.received()) + sum("email" in item for item in items)
        if len(items) == 1:
            self.client.post(kind, items[0], has_key=has_key)
        else:
            self.client.post_batch(kind, items)
        wait_until(lambda: self.client.total(kind) == counted)
        wait_until(lambda: len(self.mail_server.received()) == mailed)
        after = self.settled_totals()
        cost = [round((a - b) / len(items), 2) for a, b in zip(after, before, strict=True)]
        print(f"  {len(items)} to {kind.service}: {cost}", file=sys.stderr)
        return cost

    def totals(self) -> list[int]:
        numbers = [*map(int, self.work_file.read_text(encoding="utf-8").split())]
        return [sum(numbers[::2]), sum(numbers[1::2])]

    def settled_totals(self) -> list[int]:
        """Wait until no work has been recorded for QUIET_SECONDS, and return the totals."""
        wait_until(self.is_quiet)
        return self.totals()

    def is_quiet(self) -> bool:
        # Work is recorded when it ends, so a long batch would otherwise look like silence.
        wait_until(self.client.is_resting)
        before = self.totals()
        time.sleep(QUIET_SECONDS)
        return before == self.totals()


def with_email(members: list[Item]) -> list[Item]:
    return [member | {"email": f"{member['id']}@example.se"} for member in members]


def rows(results: Results) -> Iterator[Row]:
    start = "SQL statements and commits per"
    for name, (statements, commits) in results["statements_and_commits"].items():
        most_statements, most_commits = STATEMENTS_AND_COMMITS[name]
        yield Row(
            f"{start} {name}",
            f"{statements:g} and {commits:g}",
            f"at most {most_statements} and {most_commits}",
            statements <= most_statements and commits <= most_commits,
        )
        start = "… per"
