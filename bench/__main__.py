"""Runs the benchmarks, and writes bench/results.json and the figures in the documentation.

Named parts are stored only if the other stored results are from the same machine and commit, or
with --add. The table then says on which commit those parts were measured.
With BENCH_SMOKE=1, everything runs at a tiny size, and nothing is stored or judged.
"""

import argparse
import json
import os
import sys
import tempfile
import time
from pathlib import Path

from bench import report
from bench.conditions import describe_conditions
from bench.report import PARTS
from bench.results import IS_SMOKE_RUN, Results
from infra.localisation import clock


def main() -> int:
    """Returns exit code 1 if a result is beyond its limit."""
    parser = argparse.ArgumentParser(prog="python -m bench", description=__doc__)
    parser.add_argument("parts", nargs="*", help=f"any of {', '.join(PARTS)}; all by default")
    parser.add_argument("--render", action="store_true", help="use the stored results")
    parser.add_argument("--add", action="store_true", help="store the named parts in any case")
    arguments = parser.parse_args()
    if unknown := set(arguments.parts) - set(PARTS):
        parser.error(f"Unknown: {', '.join(unknown)}. Choose from {', '.join(PARTS)}.")
    results = json.loads(report.RESULTS.read_text(encoding="utf-8"))
    if arguments.render:
        report.save(results)
    else:
        results = run(arguments.parts, results, adds=arguments.add)
    print(report.render_table(results))
    return int(not IS_SMOKE_RUN and not all(row.is_met for row in report.rows(results)))


def run(names: list[str], stored: Results, *, adds: bool) -> Results:
    conditions = describe_conditions()
    adds_to_stored = bool(names) and (adds or stored.get("conditions") == conditions)
    is_stored = not IS_SMOKE_RUN and (adds_to_stored or not names)
    results: Results = (
        stored if adds_to_stored else {"conditions": conditions, "date": str(clock.today())}
    )
    for name in names or PARTS:
        print(f"{name} ...", file=sys.stderr)
        start = time.monotonic()
        load = round(os.getloadavg()[0], 2)
        with tempfile.TemporaryDirectory(prefix="samtal-bench-") as folder:
            results[name] = {"load_before": load, **PARTS[name].measure(Path(folder))}
        if results["conditions"] != conditions:
            results[name] |= {"conditions": conditions, "date": str(clock.today())}
        print(f"{name} took {time.monotonic() - start:.0f} s", file=sys.stderr)
        if is_stored:
            report.save(results)
    if not is_stored:
        print("These results are not stored. See --help.", file=sys.stderr)
    return results


if __name__ == "__main__":
    sys.exit(main())
