"""Run the collisions with some seeds, and print what they find. Exit with 0 only if nothing."""

import argparse
import sys
import tempfile
from pathlib import Path

from tests.chaos.collisions.run import arena


def main() -> int:
    parser = argparse.ArgumentParser(prog="python -m tests.chaos.collisions", description=__doc__)
    parser.add_argument("--seed", type=int, default=1, help="the first seed")
    parser.add_argument("--seeds", type=int, default=20, help="how many seeds to run")
    options = parser.parse_args()
    failed = 0
    with (
        tempfile.TemporaryDirectory(prefix="samtal-collisions-") as home,
        arena(Path(home)) as started,
    ):
        for seed in range(options.seed, options.seed + options.seeds):
            result = started.run(seed)
            print(f"seed {seed}: statuses {dict(sorted(result.statuses.items()))}", flush=True)
            for complaint in result.complaints:
                print(f"WRONG  {complaint}", flush=True)
            failed += bool(result.complaints)
    print(f"{options.seeds - failed} of {options.seeds} seeds passed")
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
