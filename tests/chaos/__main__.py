"""Run the full chaos suite and print the results. Exit with 0 only if all checks pass."""

import argparse
import sys
import tempfile
import time
from collections.abc import Sequence
from contextlib import ExitStack
from pathlib import Path
from random import Random

from tests.chaos.disk import disk, may_mount
from tests.chaos.faults import ALL, Fault
from tests.chaos.faults.database import DISK_FULL
from tests.chaos.mail_traffic import Correspondent
from tests.chaos.report import line, table
from tests.chaos.run import (
    Injection,
    Outcome,
    schedule,
    under_faults,
    until,
    verify_counters,
    verify_mail,
)
from tests.chaos.stage import stage, watched
from tests.chaos.traffic import Appointer, traffic
from tests.chaos.truth import Truth

MUTATIONS = ("no-markers", "ack-first", "send-again")


def main() -> int:
    """Run the chaos suite, print the results, and return the exit status."""
    options = _options()
    # may_mount() must run before any other thread starts. Child processes inherit the mounts.
    can_mount = may_mount()
    if not can_mount:
        print(f"{DISK_FULL.name} is left out: this user may mount nothing here", flush=True)
    names = options.only or list(ALL)
    chosen = [ALL[name] for name in names if can_mount or ALL[name] is not DISK_FULL]
    if not chosen:
        return 1
    with tempfile.TemporaryDirectory(prefix="samtal-chaos-") as folder:
        good = False
        try:
            outcome = run(Path(folder), options, chosen)
            good = outcome.good
        finally:
            if options.keep and not good:
                _keep(Path(folder), options.keep)
    print(f"\n{table(outcome)}")
    return 0 if outcome.good else 1


def run(home: Path, options: argparse.Namespace, chosen: Sequence[Fault]) -> Outcome:
    """Start an empty platform, inject faults under traffic, and verify the counters."""
    outcome = Outcome(options.seed)
    truth = Truth()
    chance = Random(options.seed)
    plan = schedule(chosen, options.faults, chance)
    start = time.monotonic()
    print(f"seed {options.seed}: {options.faults} faults, {options.events} events", flush=True)
    with ExitStack() as stack:
        full = stack.enter_context(disk()) if DISK_FULL in chosen else None
        platform = stack.enter_context(stage(home, full, options.mutate))
        print(f"with {platform.describe_servers()}", flush=True)
        watch = stack.enter_context(watched(platform))
        writer = Correspondent(platform, truth, options.seed)
        appointer = Appointer(platform.urls, platform.token, truth, options.seed)
        with traffic(platform.urls, platform.token, truth, options.seed, writer, appointer) as busy:
            watch.await_progress("at the start")
            under_faults(platform, watch, busy, plan, outcome, chance, options.pace, _tell)
            until(options.events, truth, busy)
        outcome.asked = busy.asked
        verify_counters(platform, truth, outcome)
        verify_mail(platform, writer, outcome)
    outcome.lasted = time.monotonic() - start
    return outcome


def _keep(home: Path, place: Path) -> None:
    place.mkdir(parents=True, exist_ok=True)
    for log in home.glob("*.log"):
        (place / log.name).write_bytes(log.read_bytes())


def _tell(done: Injection) -> None:
    print(line(done), flush=True)


def _options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python -m tests.chaos", description=__doc__)
    parser.add_argument("--seed", type=int, default=int(time.time()))
    parser.add_argument("--events", type=int, default=100_000)
    parser.add_argument("--faults", type=int, default=200)
    parser.add_argument("--only", action="append", choices=sorted(ALL), metavar="NAME")
    parser.add_argument("--pace", type=float, default=1.0, help="how far to shorten what lasts")
    parser.add_argument("--mutate", choices=MUTATIONS, help="break a promise: the run must fail")
    parser.add_argument("--keep", type=Path, help="a folder for the services' logs of a bad run")
    return parser.parse_args()


if __name__ == "__main__":
    sys.exit(main())
