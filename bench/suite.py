"""`make test` and `make test-all` in a clone where everything is installed."""

import os
import subprocess
import sys
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from pathlib import Path
from statistics import median
from typing import Any
from xml.etree import ElementTree as ET

from bench import figures, table
from bench.table import Row
from tests.process import PROJECT

# Both limits are for the reference machine.
TEST_LIMIT_SECONDS = 300
TEST_ALL_LIMIT_SECONDS = 900

REQUIRED_RUNS = 10
RUNS = int(os.getenv("TEST_RUNS", REQUIRED_RUNS))
"""Ten runs take more than an hour, so `TEST_RUNS=1` is for a quick look."""

BUSY_RUNS = (3, 7)
"""The runs of `make test` that share the machine with a busy process."""


def measure_test(folder: Path) -> dict[str, Any]:
    """Run `make test` repeatedly. The times by folder are from the first run."""
    clone, runs = install(folder), []
    for number in range(1, RUNS + 1):
        is_busy = number in BUSY_RUNS
        print(f"make test: run {number} of {RUNS}", file=sys.stderr)
        with busy_process() if is_busy else nullcontext():
            runs.append({**run_tests(clone, "test"), "beside_busy_process": is_busy})
        # Printed now, since the series may be interrupted.
        print(runs[-1], file=sys.stderr)
    worker_seconds, *_ = [run.pop("worker_seconds") for run in runs]
    undisturbed = [run for run in runs if not run["beside_busy_process"]]
    return {
        "seconds": round(median(run["seconds"] for run in undisturbed)),
        "loop_seconds": round(median(run["loop_seconds"] for run in undisturbed), 2),
        "passed": all(run["passed"] for run in runs),
        "worker_seconds": worker_seconds,
        "runs": runs,
    }


def measure_test_all(folder: Path) -> dict[str, Any]:
    return run_tests(install(folder), "test-all")


@contextmanager
def busy_process() -> Iterator[None]:
    with subprocess.Popen([sys.executable, "-c", "while True: pass"]) as process:
        try:
            yield
        finally:
            process.kill()


def install(folder: Path) -> Path:
    clone = folder / "clone"
    subprocess.run(["git", "clone", "--quiet", str(PROJECT), str(clone)], check=True)
    # The tests' servers run as other users, who must reach the clone.
    folder.chmod(0o755)
    subprocess.run(["make", "setup"], cwd=clone, check=True)
    subprocess.run(["scripts/servers-install"], cwd=clone, check=True)
    return clone


def run_tests(clone: Path, target: str) -> dict[str, Any]:
    """Run `make TARGET`. The machine's speed is the mean of before and after."""
    report = clone / "build" / "tests.xml"
    loop_before, start = figures.time_loop(), time.perf_counter()
    make = subprocess.run(
        ["make", target, f"PYTEST_ARGS=--quiet --junit-xml {report}"], cwd=clone, check=False
    )
    return {
        "seconds": round(time.perf_counter() - start),
        "loop_seconds": round((loop_before + figures.time_loop()) / 2, 2),
        "passed": make.returncode == 0,
        "worker_seconds": seconds_by_folder(report),
    }


def seconds_by_folder(report: Path) -> dict[str, int]:
    """The time of all workers together, from the last run of pytest: containers are left out."""
    seconds: Counter[str] = Counter()
    for test in ET.parse(report).iter("testcase"):
        folder = test.attrib["classname"].removeprefix("tests.").partition(".")[0]
        seconds[folder] += round(float(test.attrib["time"]) * 1000)
    return {folder: round(milliseconds / 1000) for folder, milliseconds in seconds.most_common()}


def rows_of_test(results: dict[str, Any]) -> Iterator[Row]:
    yield row("make test, with everything installed: the median", results, TEST_LIMIT_SECONDS)
    runs = results["runs"]
    passed = sum(run["passed"] for run in runs)
    label, required = "… in a row, two of them beside a busy process", f"{REQUIRED_RUNS} pass"
    yield Row(
        label, f"{passed} of {len(runs)} pass", required, passed == len(runs) >= REQUIRED_RUNS
    )


def rows_of_test_all(results: dict[str, Any]) -> Iterator[Row]:
    yield row("make test-all, with everything installed", results, TEST_ALL_LIMIT_SECONDS)


def row(label: str, results: dict[str, Any], limit_seconds: int) -> Row:
    if not results["passed"]:
        return Row(label, "tests failed", "no failure", reached=False)
    return table.seconds(label, results["seconds"], limit_seconds * table.slowdown(results))
