"""Sends a mailing to the whole party through a local mail server, and urgent mail meanwhile.

BENCH_MEMBERS sets another number of members.
"""

import json
import os
import smtplib
import sys
import time
from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path
from typing import Any, BinaryIO

from bench.election import peak_memory_mb
from bench.importing import write_register
from bench.results import Results, Row, limit_row
from bench.system import BRANCHES, System, start_system
from infra import clock
from infra.config import SERVICES
from infra.mail_settings import DEFAULT_RATE
from tests.servers import free_ports
from tests.servers.smtp import SmtpServer
from tests.support import process
from tests.support.process import eventually

MEMBERS = 100_000
TEXT = "Välkommen på möte om skolan på torsdag. Ta gärna med en vän.\n\n" * 20
CONFIRMATION = b"text/calendar"
URGENT_INTERVAL_SECONDS = 2.0
TIMEOUT_SECONDS = 7200.0


class Arrivals:
    """Follows what the mail server receives, without keeping the texts."""

    def __init__(self, file: BinaryIO) -> None:
        self._file = file
        self.readers: list[str] = []
        self.confirmations = 0
        self.sample = b""

    def read(self) -> "Arrivals":
        while (line := self._file.readline()).endswith(b"\n"):
            if CONFIRMATION in line:
                self.confirmations += 1
            else:
                _, recipient, content = json.loads(line)
                self.readers.append(recipient)
                self.sample = content.encode("latin-1")
        self._file.seek(-len(line), os.SEEK_CUR)
        return self


def measure(
    home: Path, members: int = MEMBERS, rate: int = DEFAULT_RATE, *, is_second: bool = False
) -> Results:
    """Time a mailing. With `is_second`, another mailing and ANALYZE run first, as in daily use."""
    members = int(os.environ.get("BENCH_MEMBERS") or members)
    write_register(home / "members.csv", members)
    with SmtpServer(home / "smtp", free_ports(1)[0]) as smtp:
        with (
            start_system(home, SERVICES, smtp.env | {"SAMTAL_MAIL_RATE": str(rate)}) as system,
            (smtp.folder / "received").open("rb") as file,
        ):
            command = ["import", "members", str(home / "members.csv")]
            process.samtal(command, home, system.env, seconds=TIMEOUT_SECONDS)
            system.wait_for_consumers()
            if is_second:
                time_mailing(system, Arrivals(file), members)
                system.databases.execute("ANALYZE", database="mail")
            arrivals = Arrivals(file)
            results = {"members": members} | time_mailing(system, arrivals, members)
            results["peak_memory_mb"] = peak_memory_mb(system.services["mail"].process.pid)
        return results | {"smtplib_seconds": time_plain_loop(smtp.port, arrivals)}


def call(system: System, service: str, path: str, body: object = None) -> Any:
    response = system.services[service].call("POST" if body else "GET", service, path, body)
    if not response.ok:
        raise AssertionError(f"{path}: {response.text[:500]}")
    return response.json()


def time_mailing(system: System, arrivals: Arrivals, members: int) -> Results:
    """Send the mailing, and confirm sign-ups until it has arrived. Each member must get it once."""
    member_id = call(system, "membership", "/members?unit=SE&limit=1")["items"][0]["id"]
    delays: list[float] = []
    start = time.perf_counter()
    body = {"unit": "SE", "subject": "Nytt från oss", "text": TEXT}
    path = f"/messages/{call(system, 'mail', '/mailings', body)['id']}"
    next_urgent_at = start
    while len(arrivals.read().readers) < members:
        if time.perf_counter() > start + TIMEOUT_SECONDS:
            raise AssertionError(call(system, "mail", path))
        if time.perf_counter() > next_urgent_at:
            delays.append(time_confirmation(system, arrivals, member_id))
            next_urgent_at = time.perf_counter() + URGENT_INTERVAL_SECONDS
            if len(delays) % 20 == 0:
                print(f"  {len(arrivals.readers):,}, urgent {max(delays):.1f} s", file=sys.stderr)
        time.sleep(0.1)
    seconds = time.perf_counter() - start
    eventually(lambda: call(system, "mail", path)["is_finished"], "the mailing is finished")
    if not len(arrivals.read().readers) == len(set(arrivals.readers)) == members:
        raise AssertionError("a member got the mailing twice")
    urgent = {"urgent_messages": len(delays), "urgent_ms": round(max(delays) * 1000)}
    return {"seconds": round(seconds, 1), **urgent}


def time_confirmation(system: System, arrivals: Arrivals, member_id: str) -> float:
    """Return the seconds from a sign-up's request until the mail server has its confirmation."""
    starts_at = clock.now() + timedelta(days=5)
    activity = {
        "unit": BRANCHES[0],
        "kind": "theme_meeting",
        "title": "Skolan",
        "mode": "physical",
        "place": "Folkets hus",
        "starts_at": clock.rfc3339(starts_at),
        "ends_at": clock.rfc3339(starts_at + timedelta(hours=2)),
    }
    path = f"/activities/{call(system, 'campaign', '/activities', activity)['id']}/signups"
    before, start = arrivals.confirmations, time.perf_counter()
    call(system, "campaign", path, {"member_id": member_id})
    eventually(lambda: arrivals.read().confirmations > before, "the confirmation arrives")
    return time.perf_counter() - start


def time_plain_loop(port: int, arrivals: Arrivals) -> float:
    """Send one finished message to every address over one connection, and store nothing."""
    start = time.perf_counter()
    with smtplib.SMTP("127.0.0.1", port, "party.example") as client:
        for address in arrivals.readers:
            client.sendmail("hej@party.example", address, arrivals.sample)
    return round(time.perf_counter() - start, 1)


def rows(results: Results) -> Iterator[Row]:
    label = f"a mailing to {results['members']:,} members, until the mail server has it"
    row = limit_row(label, results["seconds"], 1800, "s")
    yield row._replace(result=f"{row.result} (a plain loop: {results['smtplib_seconds']:,.0f} s)")
    yield limit_row("… peak memory of the mail service", results["peak_memory_mb"], 200, "MB")
    label = f"… the slowest of {results['urgent_messages']:,} urgent messages meanwhile"
    yield limit_row(label, results["urgent_ms"], 5000, "ms")
