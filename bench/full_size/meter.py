"""Measures a long job's time, processor time and memory, and how long it holds up other writes."""

import resource
import subprocess
import sys
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from dataclasses import replace
from datetime import timedelta
from pathlib import Path
from threading import Event

import psutil

from bench.full_size.installation import JOB_TIMEOUT_SECONDS, Installation
from bench.results import Results
from infra.localisation import clock
from tests.support.process import session

SAMPLE_INTERVAL_SECONDS = 0.05
WRITE_INTERVAL_SECONDS = 0.5
WRITING_BRANCH = "1280"
MB = 2**20


@contextmanager
def measure_job(
    installation: Installation, label: str, service: str, *, has_writes: bool = True
) -> Iterator["Meter"]:
    """Measure the block, and add the job to the installation's results if the block succeeds.

    `service` is the service that does the job, or "command" for `Meter.run_command`.
    """
    writes = ordinary_writes() if has_writes else {}
    # A process's first write is slow by itself, which says nothing about the job.
    for name, (path, body) in writes.items():
        installation.call("POST", name, path, body)
    meter = Meter(installation)
    pids = meter.pids
    database_pid = installation.system.databases.pid
    memory_before = {name: memory_mb(pid) for name, pid in pids.items()}
    processor_before = {name: processor_seconds(pid) for name, pid in pids.items()}
    database_before = processor_seconds(database_pid)
    with ThreadPoolExecutor() as pool:
        watchers = [pool.submit(meter.sample_memory)]
        watchers += [pool.submit(meter.keep_writing, name, *writes[name]) for name in writes]
        start = time.perf_counter()
        try:
            yield meter
        finally:
            seconds = time.perf_counter() - start
            meter.is_done.set()
    for watcher in watchers:
        watcher.result()
    for name, before in processor_before.items():
        meter.processor_seconds[name] = round(processor_seconds(pids[name]) - before, 2)
    job = {
        "service": service,
        "items": meter.items,
        "seconds": round(seconds, 2),
        "processor_seconds": meter.processor_seconds,
        "database_seconds": round(processor_seconds(database_pid) - database_before, 2),
        "before_mb": memory_before,
        "peak_mb": meter.peak_mb,
        "after_mb": {name: memory_mb(pids[name]) for name in memory_before},
        "longest_write_seconds": meter.longest_write_seconds,
        "refused_writes": meter.refused_writes,
        "details": meter.details,
    }
    installation.results.setdefault("jobs", {})[label] = job
    print(f"  {label}: {seconds:.1f} s", file=sys.stderr)


class Meter:
    """What is observed during one job. The job itself sets `items` and `details`."""

    def __init__(self, installation: Installation) -> None:
        self.installation = installation
        self.pids = {name: s.process.pid for name, s in installation.system.services.items()}
        self.is_done = Event()
        self.items: int | None = None
        """The number of rows, mails or events that the job has handled."""
        self.details: Results = {}
        self.processor_seconds: dict[str, float] = {}
        self.peak_mb: dict[str, int] = {}
        self.longest_write_seconds: dict[str, float] = {}
        self.refused_writes: list[str] = []

    @contextmanager
    def step(self, name: str) -> Iterator[None]:
        """Add the block's time to the details."""
        start = time.perf_counter()
        yield
        self.details[f"{name}_seconds"] = round(time.perf_counter() - start, 2)

    def run_command(self, module: str, *arguments: str) -> None:
        """Run `python -m module` as a part of the job. Fails unless the command succeeds."""
        system = self.installation.system
        before = resource.getrusage(resource.RUSAGE_CHILDREN)
        with subprocess.Popen(
            [sys.executable, "-m", module, *arguments],
            cwd=system.code,
            env=system.env,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
        ) as child:
            self.pids["command"] = child.pid
            try:
                output, _ = child.communicate(timeout=JOB_TIMEOUT_SECONDS)
            finally:
                child.kill()
        if child.returncode:
            raise AssertionError(f"{module} {arguments[0]}: {output[-1500:]}")
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        used = after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime
        self.processor_seconds["command"] = round(used, 2)

    def sample_memory(self) -> None:
        while True:
            for name, pid in self.pids.copy().items():
                self.peak_mb[name] = max(self.peak_mb.get(name, 0), memory_mb(pid))
            if self.is_done.wait(SAMPLE_INTERVAL_SECONDS):
                return

    def keep_writing(self, service: str, path: str, body: object) -> None:
        with session() as http:
            writer = replace(self.installation, http=http)
            while True:
                start = time.perf_counter()
                response = writer.request("POST", service, path, json=body)
                seconds = round(time.perf_counter() - start, 3)
                longest = self.longest_write_seconds.get(service, 0)
                self.longest_write_seconds[service] = max(longest, seconds)
                if not response.ok:
                    self.refused_writes.append(f"{path}: {response.status_code}")
                if self.is_done.wait(WRITE_INTERVAL_SECONDS):
                    return


def ordinary_writes() -> dict[str, tuple[str, object]]:
    """Return the path and the body of an everyday write, by service."""
    today = clock.today()
    # A former member takes the same locks as a new member, and leaves the number of members alone.
    former_member = {
        "unit": WRITING_BRANCH,
        "source": "import",
        "name": "Bo Ek",
        "joined_on": str(today - timedelta(days=800)),
        "left_on": str(today - timedelta(days=30)),
        "reason": "unpaid",
    }
    conversation = {"unit": WRITING_BRANCH, "arena": "door", "held_on": str(today)}
    return {"membership": ("/members", former_member), "campaign": ("/conversations", conversation)}


def memory_mb(pid: int) -> int:
    """Return the memory that a process and its descendants hold, and that cannot be paged out."""
    total = 0
    for member in family(pid):
        with suppress(psutil.NoSuchProcess):
            memory = psutil.Process(member).memory_info()
            total += memory.rss - memory.shared
    return round(total / MB)


def processor_seconds(pid: int) -> float:
    """Return the processor time of a process and its descendants, including those that ended."""
    total = 0.0
    for member in family(pid):
        with suppress(psutil.NoSuchProcess):
            times = psutil.Process(member).cpu_times()
            total += times.user + times.system + times.children_user + times.children_system
    return total


def family(pid: int) -> list[int]:
    """Return the ids of a process and its descendants.

    psutil would read every process of the machine for this, which is too slow for sampling.
    """
    pids = [pid]
    with suppress(FileNotFoundError, ProcessLookupError):  # The process has just ended.
        for thread in Path(f"/proc/{pid}/task").iterdir():
            for child in (thread / "children").read_text(encoding="utf-8").split():
                pids += family(int(child))
    return pids
