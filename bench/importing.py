"""Uploads, previews and applies a file of members, while somebody else works.

BENCH_MEMBERS sets another size.
"""

import csv
import os
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from dataclasses import replace
from datetime import date, timedelta
from pathlib import Path
from random import Random
from threading import Event
from typing import Any

from stdnum.luhn import calc_check_digit

from bench.results import Results, Row, size
from bench.system import BRANCHES, start_system
from infra.config import SERVICES
from tests.support.process import ServiceProcess, session
from tests.support.uploads import Uploader

MEMBERS = size(5000, smoke=100)
FIRST_JOIN = date(1990, 1, 1)
COLUMNS = ("unit", "joined_on", "source", "name", "email", "phone", "personal_number", "birth_date")


def measure(home: Path) -> Results:
    members = int(os.environ.get("BENCH_MEMBERS") or MEMBERS)
    write_register(home / "members.csv", members)
    content = (home / "members.csv").read_bytes()
    with start_system(home, SERVICES) as system:
        membership = system.services["membership"]
        uploader = Uploader(membership, wait_seconds=900)
        with other_work(membership) as seconds:
            start = time.perf_counter()
            import_id = uploader.upload(content)
            expect(uploader.preview(import_id), "created", members)
            previewed = time.perf_counter()
            expect(uploader.apply(import_id), "created", members)
            system.wait_for_goal("members_total", "SE", members, interval_seconds=0.1)
            applied = time.perf_counter()
            import_id = uploader.upload(content)
            uploader.preview(import_id)
            expect(uploader.apply(import_id), "unchanged", members)
            repeated = time.perf_counter()
    return {
        "members": members,
        "preview_seconds": round(previewed - start, 1),
        "seconds": round(applied - previewed, 1),
        "update_seconds": round(repeated - applied, 1),
        "slowest_other_ms": round(max(seconds) * 1000),
    }


def expect(state: Any, status: str, members: int) -> None:
    if state["counts"][status] != members or state["problem"]:
        raise AssertionError(state)


@contextmanager
def other_work(membership: ServiceProcess) -> Iterator[list[float]]:
    """List members and register a former member, twice a second. Yields each request's seconds."""
    seconds: list[float] = []
    is_done = Event()

    def work(other: ServiceProcess) -> None:
        # A former member takes the import's locks, and counts in no goal.
        days = {"joined_on": "2020-01-01", "left_on": "2021-01-01", "reason": "unpaid"}
        former = {"unit": "1280", "source": "import", "name": "Bo Ek", **days}
        while not is_done.wait(0.5):
            for method, path, body in (
                ("GET", "/members?unit=1280", None),
                ("POST", "/members", former),
            ):
                start = time.perf_counter()
                other.call(method, "membership", path, body).raise_for_status()
                seconds.append(time.perf_counter() - start)

    with session() as http, ThreadPoolExecutor(1) as pool:
        working = pool.submit(work, replace(membership, http=http))
        try:
            yield seconds
        finally:
            is_done.set()
        working.result()


def write_register(path: Path, members: int) -> None:
    """Write a CSV file of members with random branches and join dates."""
    random = Random(1)
    with path.open("w", encoding="utf-8", newline="") as file:
        writer = csv.writer(file)
        writer.writerow(COLUMNS)
        for number in range(members):
            born = date(1940, 1, 1) + timedelta(days=number % 12_000)
            digits = f"{born:%y%m%d}{number // 12_000:03}"
            writer.writerow(
                (
                    random.choice(BRANCHES),
                    FIRST_JOIN + timedelta(days=random.randrange(12_000)),
                    "import",
                    f"Förnamn Efternamn {number}",
                    f"medlem.{number}@example.se",
                    f"070{number:07}",
                    f"{born:%Y%m%d}-{digits[6:]}{calc_check_digit(digits)}",
                    born,
                )
            )


def rows(results: Results) -> Iterator[Row]:
    label = f"importing {results['members']:,} members: preview, and then until counted"
    yield Row(label, f"{results['preview_seconds']:,.0f} and {results['seconds']:,.0f} s")
    yield Row("… the same file again", f"{results['update_seconds']:,.0f} s")
    yield Row("… the slowest other request meanwhile", f"{results['slowest_other_ms']:,} ms")
