"""Times every read and every long job, with a number of members and with a tenth of it.

Results are saved in build/full-size after each part, and added to those of the same machine, commit
and size. docs/contributing/full-size-benchmark.md is updated once all parts have run at full size.
"""

import argparse
import json
import os
import signal
import sys
import tempfile
import time
import traceback
from pathlib import Path

from bench.conditions import describe_conditions
from bench.full_size import report
from bench.full_size.installation import Installation
from bench.full_size.parts import PARTS, PARTS_BY_START
from bench.results import Results
from infra.localisation import clock
from tests.support.process import PROJECT

MIN_MEMBERS = 1000


def main() -> int:
    """Returns exit code 1 if a part has failed."""
    parser = argparse.ArgumentParser(prog="python -m bench.full_size", description=__doc__)
    parser.add_argument("parts", nargs="*", help=f"any of {', '.join(PARTS)}; all by default")
    parser.add_argument(
        "--members", type=int, default=report.FULL_SIZE, help="%(default)s by default"
    )
    parser.add_argument("--render", action="store_true", help="use the saved results")
    arguments = parser.parse_args()
    if unknown := set(arguments.parts) - set(PARTS):
        parser.error(f"Unknown: {', '.join(unknown)}. Choose from {', '.join(PARTS)}.")
    if arguments.members < MIN_MEMBERS:
        parser.error(f"--members is too small to fill every table. Use at least {MIN_MEMBERS}.")
    # Stop the services and servers after SIGTERM too.
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    run = Run(arguments.members)
    if not arguments.render:
        run.measure(arguments.parts or list(PARTS))
    print(report.render(run.results))
    print(report.render_refusals(run.results))
    print(f"All results are in {run.file}.", file=sys.stderr)
    if report.is_publishable(run.results):
        report.publish(run.results)
    return int(bool(report.failures(run.results)))


class Run:
    """Measures parts, and adds them to the results that are saved for these conditions."""

    def __init__(self, members: int) -> None:
        conditions = describe_conditions()
        self.members = members

        self.file = PROJECT / f"build/full-size/{conditions['commit']}-{members}.json"
        self.results: Results = {"conditions": conditions, "members": members, "parts": {}}
        self.load()

    def load(self) -> None:
        if self.file.exists():
            saved = json.loads(self.file.read_text(encoding="utf-8"))
            if saved["conditions"] == self.results["conditions"]:
                self.results = saved

    def measure(self, names: list[str]) -> None:
        # The small size comes first, so that a broken part shows within minutes.
        for size, members in (("tenth", self.members // 10), ("full", self.members)):
            for start, parts in PARTS_BY_START.items():
                chosen = [name for name in parts if name in names]
                if not chosen:
                    continue
                print(f"Starting an installation for {members:,} members ...", file=sys.stderr)
                with (
                    tempfile.TemporaryDirectory(prefix="samtal-bench-") as folder,
                    start(Path(folder), members) as installation,
                ):
                    for name in chosen:
                        self.save(name, size, self.measure_part(name, installation))

    def measure_part(self, name: str, installation: Installation) -> Results:
        """Run a part. If it fails, keep the error and the jobs that it has finished."""
        installation.results = {"load_before": round(os.getloadavg()[0], 2)}
        start = time.monotonic()
        try:
            PARTS[name](installation)
        except Exception as error:
            traceback.print_exc()
            installation.results["error"] = repr(error)
        print(f"{name} took {time.monotonic() - start:.0f} s", file=sys.stderr)
        return installation.results

    def save(self, name: str, size: str, results: Results) -> None:
        self.load()  # Another command may have saved a part meanwhile.
        self.results["date"] = str(clock.today())
        self.results["parts"].setdefault(name, {})[size] = results
        self.file.parent.mkdir(parents=True, exist_ok=True)
        self.file.write_text(json.dumps(self.results, indent=2) + "\n", encoding="utf-8")


if __name__ == "__main__":
    sys.exit(main())
