"""Imports the register twice and a fee file, and mails everybody, under Compose's own limits.

It prints each container's peak memory, and fails if a container was killed. It needs Docker on
Linux, and removes its containers afterwards.
"""

import argparse
import json
import sys
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any, NamedTuple, cast

import requests

from bench.full_size.imports import FEE_FILE, IMPORT, Registrar
from bench.full_size.installation import poll
from bench.full_size.jobs import MAILING
from bench.full_size.meter import MB, SAMPLE_INTERVAL_SECONDS, memory_mb
from bench.full_size.people import as_csv, fee_table, register_table
from bench.full_size.report import FULL_SIZE
from infra.config import SERVICES
from tests.containers.stack import Stack
from tests.support.process import ServiceProcess

CONTAINERS = (*SERVICES, "rabbitmq", "postgres", "gateway")
TIMEOUT_SECONDS = 180


class Container(NamedTuple):
    pid: int
    limit_mb: int
    was_killed: bool
    """Whether it has been restarted, or the kernel has ended one of its processes for memory."""


@dataclass
class Gateway:
    """Sends requests as a `ServiceProcess` does, but through Compose's gateway."""

    stack: Stack

    def call(
        self, method: str, service: str, path: str, body: object = None, _token: None = None
    ) -> requests.Response:
        url = f"{self.stack.url()}/{service}{path}"
        return self.stack.http.request(method, url, json=body, timeout=TIMEOUT_SECONDS)

    def read(self, method: str, service: str, path: str, body: object = None) -> Any:
        response = self.call(method, service, path, body)
        response.raise_for_status()
        return response.json()


def main() -> int:
    """Returns exit code 1 if a container was killed."""
    parser = argparse.ArgumentParser(prog=f"python -m {__spec__.name}", description=__doc__)
    parser.add_argument("--members", type=int, default=FULL_SIZE, help="%(default)s by default")
    members = parser.parse_args().members
    register = as_csv(register_table(range(members)))
    fees = as_csv(fee_table(range(members)))
    jobs: dict[str, Callable[[Gateway, int], None]] = {
        IMPORT: partial(import_file, register, "created"),
        "importing the same file again": partial(import_file, register, "unchanged"),
        FEE_FILE: partial(import_file, fees, "changed", is_fees_only=True),
        "a mailing to everybody": mail_everybody,
    }
    with (
        tempfile.TemporaryDirectory(prefix="samtal-bench-") as folder,
        Stack.cloned(Path(folder)) as stack,
    ):
        stack.up("--build")
        containers = inspect(stack)
        print_row("job", "time", *containers)
        print_row(*["---"] * (2 + len(containers)))
        print_row("the limit", "", *(f"{c.limit_mb} MB" for c in containers.values()))
        for label, job in jobs.items():
            stack.authorise()  # A token would expire during a slow run.
            start = time.monotonic()
            peaks = peaks_during(partial(job, Gateway(stack), members), containers)
            print_row(label, f"{time.monotonic() - start:.0f} s", *(f"{mb} MB" for mb in peaks))
        killed = [name for name, container in inspect(stack).items() if container.was_killed]
    print(f"Killed: {', '.join(killed)}." if killed else "No container was killed.")
    return int(bool(killed))


def import_file(
    content: bytes, row_status: str, gateway: Gateway, members: int, *, is_fees_only: bool = False
) -> None:
    """Import a file. Fails unless every row ends with `row_status`."""
    registrar = Registrar(cast("ServiceProcess", gateway), is_fees_only=is_fees_only)
    import_id = registrar.upload(content)
    registrar.preview(import_id)
    state = registrar.apply(import_id)
    if state["problem"] or state["counts"].get(row_status) != members:
        raise AssertionError(state)


def mail_everybody(gateway: Gateway, members: int) -> None:
    """Send a mailing to the mail service's local mailbox. Fails unless everybody gets it."""
    mailing = gateway.read("POST", "mail", "/mailings", MAILING)
    read_mailing = partial(gateway.read, "GET", "mail", f"/messages/{mailing['id']}")
    poll(lambda: read_mailing()["is_finished"])
    deliveries = read_mailing()["deliveries"]
    if sum(group["count"] for group in deliveries if group["state"] == "sent") != members:
        raise AssertionError(deliveries)


def inspect(stack: Stack) -> dict[str, Container]:
    containers = {}
    for name in CONTAINERS:
        container_id = stack.compose("ps", "--all", "--quiet", name).strip()
        [details] = json.loads(stack.run("docker", "inspect", container_id))
        state = details["State"]
        containers[name] = Container(
            pid=state["Pid"],
            limit_mb=details["HostConfig"]["Memory"] // MB,
            was_killed=bool(details["RestartCount"] or state["OOMKilled"] or not state["Running"]),
        )
    return containers


def peaks_during(job: Callable[[], None], containers: dict[str, Container]) -> list[int]:
    """Run the job, and return each container's highest memory that cannot be paged out."""
    peaks = dict.fromkeys(containers, 0)
    with ThreadPoolExecutor() as pool:
        running = pool.submit(job)
        while not running.done():
            for name, container in containers.items():
                peaks[name] = max(peaks[name], memory_mb(container.pid))
            time.sleep(4 * SAMPLE_INTERVAL_SECONDS)
        running.result()
    return list(peaks.values())


def print_row(*cells: str) -> None:
    print(f"| {' | '.join(cells)} |", flush=True)


if __name__ == "__main__":
    sys.exit(main())
