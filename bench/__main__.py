"""Measures all requirements, prints one table and writes bench/results.json.

`python -m bench PART…` measures some parts and keeps the results of the others.
"""

import json
import os
import platform
import sys
import tempfile
from collections.abc import Callable, Iterator
from datetime import UTC, datetime
from pathlib import Path
from typing import Any, NamedTuple

from bench import (
    areas,
    backfill,
    broker,
    burst,
    containers,
    deadlines,
    doors,
    drain,
    election,
    embedded,
    evening,
    exports,
    figures,
    first_run,
    flow,
    goals,
    growth,
    importing,
    interruptions,
    large_requests,
    members,
    overhead,
    page,
    pages,
    peers,
    phones,
    post,
    publishing,
    segments,
    suite,
    table,
)
from bench.table import Row

RESULTS = Path(__file__).resolve().parent / "results.json"


class Part(NamedTuple):
    measure: Callable[[Path], dict[str, Any]]
    rows: Callable[[dict[str, Any]], Iterator[Row]]


PARTS = {
    "make_run": Part(first_run.measure, first_run.rows),
    "make_test": Part(suite.measure_test, suite.rows_of_test),
    "make_test_all": Part(suite.measure_test_all, suite.rows_of_test_all),
    "embedded": Part(embedded.measure, embedded.rows),
    "flow": Part(broker.measure_flow, flow.rows),
    "post": Part(broker.measure_posts, post.rows),
    "drain": Part(broker.measure_drain, drain.rows),
    "interruptions": Part(interruptions.measure, interruptions.rows),
    "large_requests": Part(large_requests.measure, large_requests.rows),
    "overhead": Part(overhead.measure, overhead.rows),
    "publishing": Part(broker.measure_publishing, publishing.rows),
    "import": Part(importing.measure, importing.rows),
    "election": Part(election.measure, election.rows),
    "growth": Part(growth.measure, growth.rows),
    "goals": Part(goals.measure, goals.rows),
    "members": Part(members.measure, members.rows),
    "segments": Part(segments.measure, segments.rows),
    "deadlines": Part(deadlines.measure, deadlines.rows),
    "backfill": Part(backfill.measure, backfill.rows),
    "burst": Part(burst.measure, burst.rows),
    "areas_race": Part(areas.measure, areas.rows),
    "doors": Part(doors.measure, doors.rows),
    "containers": Part(containers.measure, containers.rows),
    "page": Part(page.measure, page.rows),
    "phones": Part(phones.measure, phones.rows),
    "pages": Part(pages.measure, pages.rows),
    "evening": Part(evening.measure, evening.rows),
    "exports": Part(exports.measure, exports.rows),
}


def main(parts: list[str]) -> int:
    """Returns 0 if all requirements are reached."""
    unknown = set(parts) - set(PARTS)
    if unknown:
        print(f"Unknown: {', '.join(unknown)}. Choose from {', '.join(PARTS)}.", file=sys.stderr)
        return 2
    peers.environment()
    results = json.loads(RESULTS.read_text(encoding="utf-8")) if parts else {}
    for part in parts or PARTS:
        print(f"{part} ...", file=sys.stderr)
        with tempfile.TemporaryDirectory(prefix="samtal-bench-") as folder:
            measured_at = datetime.now(UTC).isoformat(timespec="seconds")
            conditions = {"measured_at": measured_at, **describe_machine()}
            results[part] = {**conditions, **PARTS[part].measure(Path(folder))}
        RESULTS.write_text(json.dumps(results, indent=2) + "\n", encoding="utf-8")
    rows = [
        row for name, part in PARTS.items() if name in results for row in part.rows(results[name])
    ]
    table.show(rows)
    return 0 if all(row.reached is not False for row in rows) else 1


def describe_machine() -> dict[str, Any]:
    return {
        "cores": os.cpu_count(),
        "load_before": round(os.getloadavg()[0], 2),
        "python": platform.python_version(),
        "loop_seconds": figures.time_loop(),
    }


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
