"""Runs the benchmarks, and updates bench/results.json and the table in docs/performance.md.

`python -m bench PART…` runs the named parts and keeps the results of the others.
"""

import json
import os
import platform
import sys
import sysconfig
import tempfile
from pathlib import Path

from bench import (
    ballots,
    counting,
    election,
    growth,
    idle,
    importing,
    latency,
    mailing,
    mailing_rate,
    overview,
    page,
    posting,
    public_pages,
    register,
    screens,
)
from bench.results import Results, Row
from infra import clock
from tests.support.machine_lock import machine_lock
from tests.support.process import PROJECT

RESULTS = PROJECT / "bench/results.json"
DOCUMENT = PROJECT / "docs/performance.md"
TABLE_HEAD = (
    "| what | result | target | met | date | Python |\n| --- | --- | --- | --- | --- | --- |\n"
)

PARTS = {
    "counting": counting,
    "posting": posting,
    "latency": latency,
    "import": importing,
    "page": page,
    "screens": screens,
    "overview": overview,
    "public-pages": public_pages,
    "register": register,
    "mailing": mailing,
    "mailing-rate": mailing_rate,
    "ballots": ballots,
    "election": election,
    "growth": growth,
    "idle": idle,
}
DEFAULT_PARTS = ("counting", "posting", "latency", "import", "page")


def main(names: list[str]) -> int:
    """Run the named benchmarks. Returns exit code 1 if any misses its target."""
    if unknown := set(names) - set(PARTS):
        print(f"Unknown: {', '.join(unknown)}. Choose from {', '.join(PARTS)}.", file=sys.stderr)
        return 2
    results = json.loads(RESULTS.read_text(encoding="utf-8"))
    rows: list[Row] = []
    for name in names or DEFAULT_PARTS:
        print(f"{name} ...", file=sys.stderr)
        conditions = {"date": str(clock.today()), "load_before": round(os.getloadavg()[0], 2)}
        conditions["python"] = describe_interpreter()
        with tempfile.TemporaryDirectory(prefix="samtal-bench-") as folder:
            results[name] = conditions | PARTS[name].measure(Path(folder))
        rows += PARTS[name].rows(results[name])
        save(results)
    print(render_table(results))
    return 1 if any(row.met is False for row in rows) else 0


def describe_interpreter() -> str:
    """Return Python's version, and whether it was built with profile-guided optimisation."""
    is_optimised = "--enable-optimizations" in (sysconfig.get_config_var("CONFIG_ARGS") or "")
    return f"{platform.python_version()}, {'optimised' if is_optimised else 'plain'}"


def save(results: dict[str, Results]) -> None:
    RESULTS.write_text(json.dumps(results, indent=2) + "\n", encoding="utf-8")
    before, _, rest = DOCUMENT.read_text(encoding="utf-8").partition(TABLE_HEAD)
    after = rest[rest.index("\n#") :]
    DOCUMENT.write_text(before + render_table(results) + after, encoding="utf-8")


def render_table(results: dict[str, Results]) -> str:
    table = TABLE_HEAD
    for name, part in PARTS.items():
        if name not in results:
            table += f"| {name} | not measured on this code | | | | |\n"
            continue
        python = results[name].get("python", "not recorded")
        for row in part.rows(results[name]):
            met = {None: "", True: "yes", False: "**no**"}[row.met]
            cells = (row.label, row.result, row.target, met, results[name]["date"], python)
            table += f"| {' | '.join(cells)} |\n"
    return table


if __name__ == "__main__":
    with machine_lock():
        sys.exit(main(sys.argv[1:]))
