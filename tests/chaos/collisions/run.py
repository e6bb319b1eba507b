"""Starts the replicas, and runs one seed after another on them."""

import re
from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import dataclass
from itertools import zip_longest
from pathlib import Path
from unittest.mock import patch

from infra.events import inbox
from tests.chaos.collisions import races, rules
from tests.chaos.collisions.workers import BUSY_SECONDS, ONCE, Scene, Worker
from tests.chaos.stage import Stage, stage
from tests.support.process import eventually

DOUBLED = ("membership", "campaign", "training", "metrics")
WORKERS = 8
STEPS_PER_WORKER = 12

DEADLOCK = re.compile(r"ERROR:  deadlock detected\n.*?(?=\n[^\n]*HINT: )", re.DOTALL)
"""Matches a deadlock in PostgreSQL's log, with the statements that waited for each other."""


@dataclass(frozen=True)
class Result:
    statuses: Counter[int]
    accepted: set[str]
    """The names of the steps that changed something."""
    complaints: list[str]


@dataclass
class Arena:
    """A stage with two replicas of some services. Each seed gets a district of its own."""

    stage: Stage
    replicas: Mapping[str, Sequence[str]]

    def run(self, seed: int) -> Result:
        """Let the seed's workers collide, and check the result."""
        log_start = self.stage.database.log.stat().st_size
        scene = Scene(self.stage, self.replicas, f"seed-{seed}")
        workers = [Worker(scene, seed * WORKERS + number) for number in range(WORKERS)]
        workers[0].set_up()
        with ThreadPoolExecutor(WORKERS) as pool:
            working = [
                pool.submit(worker.work, STEPS_PER_WORKER, halfway)
                for worker, halfway in zip_longest(workers, ONCE)
            ]
        for work in working:
            work.result()

        complaints = [complaint for worker in workers for complaint in worker.complaints]
        rebuild = eventually(self._finished_rebuild, "the rebuild has ended", BUSY_SECONDS)
        if rebuild["state"] != "done":
            complaints.append(f"the rebuild failed: {rebuild['error']}")
        self.stage.settle()
        complaints += rules.mistakes(self.stage)
        log = self.stage.database.log.read_bytes()[log_start:].decode(errors="replace")
        return Result(
            sum((worker.statuses for worker in workers), Counter()),
            set().union(*(worker.accepted for worker in workers)),
            complaints + DEADLOCK.findall(log),
        )

    def _finished_rebuild(self) -> dict[str, str] | None:
        rebuild: dict[str, str] = self.stage.get("metrics", "/rebuild")
        return None if rebuild["state"] == "running" else rebuild


@contextmanager
def arena(home: Path) -> Iterator[Arena]:
    def prepare(found: Stage) -> None:
        # No connection is cut here, so the proxies would only cost time.
        found.env["SAMTAL_DATABASE_URL"] = found.database.url_template
        found.env["SAMTAL_AMQP_URI"] = f"amqp://guest:guest@127.0.0.1:{found.broker.nodes[0].port}/"
        found.env[races.VARIABLE] = "1"

    with (
        # `samtal verify` runs in this process, and reads the markers too.
        patch.object(inbox, "BLOCK_POSITIONS", races.BLOCK_POSITIONS),
        stage(home, prepare=prepare, nodes=1) as platform,
    ):
        replicas = {}
        for name in DOUBLED:
            second = platform.replica(name, probe="ready")
            platform.running[f"second {name}"] = second  # The stage then stops it.
            replicas[name] = [platform.urls[name], second.url(name)]
        yield Arena(platform, replicas)
