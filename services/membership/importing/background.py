"""The three background jobs of importing: reading files, applying them, and deleting them.

Each call takes one short step on the oldest import that is waiting for it, and returns whether
there was anything to do. Applying and deleting keep their progress in the database. Reading also
has a subprocess, which must survive between the steps, so it is a generator instead.
"""

from collections.abc import Generator
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from typing import Any

from nameko.extensions import DependencyProvider
from sqlalchemy import ColumnElement, select

from infra.database import Database
from infra.database.change_log import on_behalf_of
from infra.database.job_records import take_first
from infra.domain.organisation.units import VersionCache
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.tables.reader_process import run_reader
from services.membership.importing.applying import apply_rows, create_units
from services.membership.importing.files import reader
from services.membership.importing.jobs import ImportJob, ImportStopped
from services.membership.importing.leftovers import delete_leftovers
from services.membership.importing.models import Import
from services.membership.importing.reading import RunReader, read_file
from services.membership.member_details.index_keys import Vaults

READ_IN_SUBPROCESS = partial(run_reader, reader.__name__)


@dataclass(frozen=True)
class ImportRunner:
    database: Database
    vaults: Vaults
    tree: VersionCache[Tree]
    run_reader: RunReader = READ_IN_SUBPROCESS

    def read_steps(self) -> Generator[bool, None, None]:
        """Read or preview the oldest waiting file, and yield True after each step."""
        job = self._oldest_job(Import.status.in_(("reading", "previewing")))
        if job is None:
            return
        with job.fail_import_on_error(), suppress(ImportStopped):
            yield from read_file(job, self.run_reader)
        yield True

    def apply_step(self) -> bool:
        """Create an import's new associations if any remain, and otherwise apply its next rows."""
        job = self._oldest_job(Import.status == "applying")
        if job is None:
            return False
        has_new_units = bool(job.snapshot.read_details(job.open_vault()).get("new_units"))
        with (
            job.fail_import_on_error(),
            suppress(ImportStopped),
            job.open_chunk(changes_tree=has_new_units) as chunk,
        ):
            if has_new_units:
                create_units(chunk)
            else:
                # The change log names the uploader, and not the job.
                with on_behalf_of(chunk.session, "apply_import", chunk.upload):
                    apply_rows(chunk)
        return True

    def delete_step(self) -> bool:
        """Delete a batch of an import's obsolete or expired data."""
        job = self._oldest_job(Import.has_leftovers | (Import.expires_at <= clock.now()))
        if job is None:
            return False
        vault = job.open_vault()
        with self.database.transaction() as session:
            if upload := session.get(Import, job.snapshot.id, with_for_update=True):
                delete_leftovers(session, vault, upload)
        return True

    def _oldest_job(self, condition: ColumnElement[bool]) -> ImportJob | None:
        with self.database.read_only() as session:
            query = select(Import).where(condition).order_by(Import.created_at)
            snapshot = take_first(session, query, id_column=Import.id)
        return ImportJob(self.database, self.vaults, self.tree, snapshot) if snapshot else None


class ReaderProvider(DependencyProvider):
    """Holds the generator that is reading a file, from one call of the job to the next."""

    steps: Generator[bool, None, None] | None = None

    def get_dependency(self, worker_ctx: Any) -> "ReaderProvider":
        return self

    def step(self, runner: ImportRunner) -> bool:
        """Take one step in reading a file, and return whether there was a step to take."""
        steps = self.steps or runner.read_steps()  # Continue a file, or begin the next.
        self.steps = None  # If the step raises an error, the next call starts afresh.
        has_taken_step = next(steps, False)
        if has_taken_step:
            self.steps = steps
        return has_taken_step

    def stop(self) -> None:
        if self.steps is not None:
            self.steps.close()

    kill = stop  # Nameko calls one of the two when the service ends.
