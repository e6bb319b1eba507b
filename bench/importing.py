"""Imports a register of 95,000 members from a file, with all services running."""

import csv
import time
from collections.abc import Iterator
from datetime import date, timedelta
from pathlib import Path
from random import Random

from stdnum.luhn import calc_check_digit

from bench.results import Results, Row, limit_row
from bench.system import BRANCHES, start_system
from infra.config import SERVICES
from tests import process

MEMBERS = 95_000
FIRST_JOIN = date(1990, 1, 1)
COLUMNS = ("unit", "joined_on", "source", "name", "email", "phone", "personal_number", "birth_date")


def measure(home: Path) -> Results:
    write_register(home / "members.csv", MEMBERS)
    command = ["import", "members", str(home / "members.csv")]
    with start_system(home, SERVICES) as system:
        start = time.perf_counter()
        process.samtal(command, home, system.env, seconds=900)
        system.wait_for_goal("members_total", "SE", MEMBERS, interval_seconds=0.1)
        imported = time.perf_counter()
        output = process.samtal([*command, "--update"], home, system.env, seconds=900).stdout
        updated = time.perf_counter()
    if f"0 created, 0 changed, {MEMBERS} exists" not in output:
        raise AssertionError(output)
    return {
        "members": MEMBERS,
        "seconds": round(imported - start, 1),
        "update_seconds": round(updated - imported, 1),
    }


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
    label = f"import {results['members']:,} members, until the board shows them"
    yield limit_row(label, results["seconds"], 180, "s")
    yield limit_row("… the same file again with `--update`", results["update_seconds"], 60, "s")
