"""Segments of 100,000 members on PostgreSQL: reading them, and the daily counting.

The members join without a service. Then membership starts and counts, since nothing was counted
today, while units are read from it.
"""

import time
from collections.abc import Iterator
from datetime import UTC, date, datetime
from pathlib import Path
from random import Random
from typing import Any
from uuid import uuid4

from bench import board, figures, real, table
from bench.table import Row, show_latency
from infra.database import Database
from infra.organisation.units import VersionCache, load_tree
from infra.security.encryption import Cipher
from infra.validation.schema import load
from services.membership.lifecycle.joins import join_all
from services.membership.members.schemas import MemberRequest
from services.membership.personal_data.vault import Vaults
from tests.process import DATA_KEY, Running

MEMBERS = 100_000
BATCH_SIZE = 1000
READS = 300
TIMEOUT_SECONDS = 600.0
INTERESTS = ("arbete", "bostad", "facket", "klimat", "kultur", "skola", "trygghet", "vård", "äldre")
COMPETENCES = ("ekonomi", "it", "juridik", "ledarskap", "musik", "pedagogik", "språk", "teknik")


def measure(home: Path) -> dict[str, Any]:
    with real.real(home, hosted=("membership",)) as system:
        system.services.running["membership"].stop()
        fill(system.databases.url("membership"))
        start = time.perf_counter()
        membership = system.start_again("membership", home)
        during_count = read_until_counted(membership, start)
        seconds = time.perf_counter() - start
        processor_seconds = figures.processor([membership.process.pid])
        path, token = "/segments?unit=SE", membership.token()
        reads = [figures.read_ms(membership, "membership", path, token) for _ in range(READS)]
        return {
            "members": MEMBERS,
            "count_seconds": round(seconds, 1),
            "count_processor_seconds": round(processor_seconds, 1),
            "read_ms": figures.spread(reads),
            "beside_ms": figures.spread(during_count),
        }


def fill(url: str) -> None:
    database = Database(url.replace("postgresql://", "postgresql+psycopg2://"), "membership")
    vault = Vaults(Cipher([DATA_KEY])).open(database)
    trees, random, units = VersionCache(load_tree), Random(2026), list(board.branches())
    for _ in range(MEMBERS // BATCH_SIZE):
        with database.transaction() as session:
            requests = [new_member(random, units) for _ in range(BATCH_SIZE)]
            outcomes = join_all(session, trees.get(session), requests, vault)
        if not all(outcome.created for outcome in outcomes):
            raise AssertionError("not all members joined")
    database.close()


def new_member(random: Random, units: list[str]) -> MemberRequest:
    """A request to join. Some members are young, in a union, or one of its officials."""
    union = {
        "organisation": "Kommunal",
        "official": random.random() < 0.2,
        "consent_at": datetime.now(UTC).isoformat(),
    }
    request = {
        "id": str(uuid4()),
        "unit": random.choice(units),
        "joined_on": "2019-05-06",
        "source": "digital",
        "name": f"Medlem {random.getrandbits(60):x}",
        "birth_date": date(random.randrange(1935, 2003), 1, 1).isoformat(),
        "union": union if random.random() < 0.4 else None,
        "interests": random.sample(INTERESTS, 3),
        "competences": random.sample(COMPETENCES, 2),
    }
    return load(MemberRequest, request)


def read_until_counted(membership: Running, start: float) -> list[float]:
    """Milliseconds of reads of a unit until the segments are counted."""
    token, times = membership.token(), []
    while time.perf_counter() - start < TIMEOUT_SECONDS:
        times += [
            figures.read_ms(membership, "membership", "/units/1280", token) for _ in range(20)
        ]
        segments = membership.call("GET", "membership", "/segments?unit=SE", token=token).json()
        if segments["counted_on"] is not None:
            return times
    raise AssertionError(f"not counted in {TIMEOUT_SECONDS:.0f} s")


def rows(results: dict[str, Any]) -> Iterator[Row]:
    label = f"GET /segments?unit=SE, {results['members']:,} members"
    yield table.latency(label, results["read_ms"], 200)
    seconds, processor_seconds = results["count_seconds"], results["count_processor_seconds"]
    measured = f"{seconds:g} s with the start, {processor_seconds:g} s of a processor"
    yield Row("… counted once a day", measured, "under 120 s", processor_seconds < 120)
    yield Row("… GET /units/1280 meanwhile", show_latency(results["beside_ms"]))
