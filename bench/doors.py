"""The next doors of areas, with 1 million households on PostgreSQL, 100 requests per second.

The areas are created without a service, and SQL adds their households. Some were visited in the
current round, some in the round before. One more area has the largest size that is allowed.
"""

import json
import sys
import time
from collections.abc import Iterator, Sequence
from pathlib import Path
from random import Random
from typing import Any
from uuid import UUID

from bench import board, real, table
from bench.asking import read_at_rate
from bench.table import Row
from infra.database import Database
from infra.organisation import units
from infra.validation.schema import load
from services.campaign.areas.schemas import MAX_HOUSEHOLDS, AreaRequest
from services.campaign.areas.use_cases import create_area
from tests.process import Running

AREAS = 5_000
HOUSEHOLDS = 200
BATCH_SIZE = 500
READS_PER_SECOND = 100
READ_SECONDS = 30
WARM_UP_READS = 200
PAGE_SIZE = 20
FILL = """
INSERT INTO household (id, area_id, reference, ordinal, round, outcome, visited_at)
SELECT gen_random_uuid(), id, 'hus ' || number, number, last, outcome, visited_at
FROM area, generate_series(1, households) AS number, LATERAL (
    SELECT CASE WHEN number % 7 < 4 THEN area.round ELSE area.round - 1 END AS last
) AS visit, LATERAL (
    SELECT CASE WHEN last > 0
        THEN (ARRAY['no_answer', 'declined', 'return_later', 'conversation'])[1 + number % 4]
    END AS outcome, CASE WHEN last > 0 THEN now() END AS visited_at
) AS result
"""
SET_ROUNDS = "UPDATE area SET round = 1 + abs(hashtext(id::text)) % 3"


def measure(home: Path) -> dict[str, Any]:
    """Milliseconds of `GET /areas/{id}/next` for random areas, and for the largest one."""
    with real.real(home, hosted=("membership", "campaign")) as system:
        start = time.perf_counter()
        url = system.databases.url("campaign")
        areas = create_areas(url, [HOUSEHOLDS] * AREAS)
        largest = create_areas(url, [MAX_HOUSEHOLDS])
        # Autovacuum would do the same a minute later.
        system.databases.execute(SET_ROUNDS, FILL, "VACUUM ANALYZE", database="campaign")
        seconds = time.perf_counter() - start
        print(f"  {AREAS * HOUSEHOLDS + MAX_HOUSEHOLDS:,} doors, {seconds:.0f} s", file=sys.stderr)
        campaign = system.services.running["campaign"]
        return {
            "households": AREAS * HOUSEHOLDS,
            "a_second": READS_PER_SECOND,
            "next_ms": read_next_doors(campaign, areas),
            "largest": MAX_HOUSEHOLDS,
            "largest_ms": read_next_doors(campaign, largest),
        }


def create_areas(url: str, households: Sequence[int]) -> list[UUID]:
    """Create an area for each number of households, over all branches in turn."""
    database = Database(url.replace("postgresql://", "postgresql+psycopg2://"), "campaign")
    codes = list(board.branches())
    ids = []
    for start in range(0, len(households), BATCH_SIZE):
        with database.transaction() as session:
            tree = units.load_tree(session)
            for number, count in enumerate(households[start : start + BATCH_SIZE], start=start):
                request = area_request(codes[number % len(codes)], count)
                ids.append(create_area(session, tree, request)[0].id)
    database.close()
    return ids


def area_request(unit: str, households: int) -> AreaRequest:
    ring = [[13.0, 55.59], [13.02, 55.59], [13.02, 55.6], [13.0, 55.6], [13.0, 55.59]]
    request = {
        "unit": unit,
        "name": "Område",
        "polygon": {"type": "Polygon", "coordinates": [ring]},
        "households": households,
        "exclusive": False,
    }
    return load(AreaRequest, request)


def read_next_doors(campaign: Running, areas: Sequence[UUID]) -> dict[str, Any]:
    random = Random(5)

    def path() -> str:
        return f"/areas/{random.choice(areas)}/next?limit={PAGE_SIZE}"

    count = WARM_UP_READS + READS_PER_SECOND * READ_SECONDS
    reads = read_at_rate(campaign, "campaign", path, READS_PER_SECOND, count)
    for body in reads.bodies:
        if len(json.loads(body)["doors"]) != PAGE_SIZE:
            raise AssertionError(f"not {PAGE_SIZE} doors: {body[:500]!r}")
    return reads.spread(WARM_UP_READS)


def rows(results: dict[str, Any]) -> Iterator[Row]:
    size = f"{results['households']:,} households, {results['a_second']} a second"
    yield table.latency(f"GET /areas/{{id}}/next, {size}", results["next_ms"], 30)
    yield table.latency(f"… of an area of {results['largest']:,}", results["largest_ms"], 30)
