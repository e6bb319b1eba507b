"""Posts an election year's data in batches, then checks every unit's goal totals.

BENCH_MEMBERS sets another number of joins, in whole thousands, and scales the conversations too.
"""

import os
import re
import time
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from datetime import timedelta
from functools import partial
from pathlib import Path
from random import Random
from uuid import uuid4

from bench.results import Results, Row, limit_row
from bench.system import BRANCHES, PARENTS, System, start_system
from infra import clock
from infra.config import SERVICES
from infra.domain.programme.vocabulary import ARENAS

JOINS = int(os.environ.get("BENCH_MEMBERS") or 100_000)
CONVERSATIONS = 16 * JOINS
BATCH_SIZE = 1000
CLIENTS = 3

Totals = Counter[tuple[str, str]]
"""Totals keyed by (goal, unit)."""


def measure(home: Path) -> Results:
    with start_system(home, SERVICES) as system, ThreadPoolExecutor(CLIENTS) as pool:
        start = time.perf_counter()
        expected: Totals = Counter()
        for totals in pool.map(partial(post_share, system), range(JOINS // BATCH_SIZE)):
            expected += totals
        system.wait_for_consumers()
        seconds = time.perf_counter() - start
        for (goal, unit), total in expected.items():
            system.wait_for_goal(goal, unit, total, interval_seconds=0.1)
        memory = {name: peak_memory_mb(each.process.pid) for name, each in system.services.items()}
    return {
        "conversations": CONVERSATIONS,
        "joins": JOINS,
        "seconds": round(seconds),
        "peak_memory_mb": memory,
    }


def post_share(system: System, seed: int) -> Totals:
    """Post one batch of new members and several batches of conversations.

    Returns how much these batches add to each goal of each unit.
    """
    random, today = Random(seed), clock.today()
    days = [str(today - timedelta(days=n)) for n in range(today.timetuple().tm_yday)]
    totals: Totals = Counter()

    def new_item(goal: str, day_field: str, **fields: object) -> dict[str, object]:
        branch = random.choice(BRANCHES)
        totals.update((goal, unit) for unit in (branch, str(PARENTS[branch]), "SE"))
        return {"id": str(uuid4()), "unit": branch, day_field: random.choice(days), **fields}

    joins = [
        new_item("members_recruited", "joined_on", source="digital", name=f"Medlem {uuid4().hex}")
        for _ in range(BATCH_SIZE)
    ]
    system.post_batch("membership", "/members/batch", joins)
    for _ in range(CONVERSATIONS // JOINS):
        conversations = [
            new_item("conversations", "held_on", arena=random.choice(ARENAS), topics=["skola"])
            for _ in range(BATCH_SIZE)
        ]
        system.post_batch("campaign", "/conversations/batch", conversations)
    return totals


def peak_memory_mb(pid: int) -> int:
    status = Path(f"/proc/{pid}/status").read_text(encoding="utf-8")
    return int(re.findall(r"VmHWM:\s*(\d+)", status)[0]) // 1024


def rows(results: Results) -> Iterator[Row]:
    size = f"{results['conversations']:,} conversations and {results['joins']:,} joins"
    yield Row(f"an election year: {size}", f"{results['seconds']:,} s")
    memory = max(results["peak_memory_mb"].values())
    yield limit_row("… peak memory of the largest service", memory, 200, "MB")
