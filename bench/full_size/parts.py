"""The benchmark's parts, grouped by the installation that they share."""

from collections.abc import Callable
from contextlib import AbstractContextManager
from pathlib import Path

from bench.full_size import commands, exports, imports, jobs, oversized, party, reads, webhooks
from bench.full_size.installation import Installation, start_installation

Start = Callable[[Path, int], AbstractContextManager[Installation]]
Part = Callable[[Installation], None]

PARTS_BY_START: dict[Start, dict[str, Part]] = {
    start_installation: {"oversized": oversized.measure, "import": imports.measure},
    # The order matters. `erasure` changes dates without events, so `verify` must precede it.
    # `merge` closes the largest branch, and the last two parts leave the services stopped.
    party.start_party: {
        "fill": party.count_rows,
        "reads": reads.measure,
        "exports": exports.measure,
        "mailing": jobs.measure_mailing,
        "consultation": jobs.measure_consultation,
        "webhook": webhooks.measure,
        "verify": commands.measure_verify,
        "rebuild": commands.measure_rebuild,
        "periodic": jobs.measure_periodic_jobs,
        "erasure": jobs.measure_erasure,
        "merge": jobs.measure_merge,
        "backup": commands.measure_backup_and_restore,
        "rotate-keys": commands.measure_key_rotation,
    },
}
PARTS = {name: part for parts in PARTS_BY_START.values() for name, part in parts.items()}
