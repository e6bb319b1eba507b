"""Runs imports in the background, in short transactions and with the uploader's permissions.

Three jobs call `ImportRunner`: one reads and previews files, one applies them, and one deletes what
is no longer needed. A file is parsed by the reader, a subprocess that runs twice:

- For an import that is "reading", it sends one message, which describes the table.
- For one that is "previewing", it sends messages with validated rows, which are previewed here.

A job holds an unlocked `snapshot` of the import from when it began. Each step opens a `Chunk`,
which is a transaction that has locked the current import. If that has changed since the snapshot,
for example because the uploader has cancelled, opening the chunk raises `_ImportStopped`.
"""

import time
from base64 import b64decode
from collections.abc import Callable, Generator, Iterator
from contextlib import closing, contextmanager, suppress
from dataclasses import asdict, dataclass
from typing import Any

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from infra.core.errors import Forbidden, Unavailable
from infra.database import Database, is_outage
from infra.database.change_log import on_behalf_of
from infra.database.job_records import take_first
from infra.domain.organisation.units import VersionCache
from infra.localisation import clock
from infra.programme.tree import ROOT, Tree
from infra.security import context
from services.membership.importing.applying import apply_rows, create_units
from services.membership.importing.chunks import Chunk
from services.membership.importing.files.reader import NO_TABLE, Describe, Task, Validate
from services.membership.importing.files.reader_process import run_reader
from services.membership.importing.leftovers import delete_leftovers
from services.membership.importing.memory import recall
from services.membership.importing.models import Import, ImportPiece, PieceContent
from services.membership.importing.preview import finish_preview, preview_rows
from services.membership.importing.queries import chosen_columns, left_out_columns
from services.membership.importing.recruiters import link_next_recruiters
from services.membership.importing.use_cases import fail_import, replace_file
from services.membership.member_details.identities import lock_identities
from services.membership.member_details.vault import Vault, Vaults
from services.membership.organisation.units import lock_tree
from services.membership.roles.holders import APPOINT_SCOPE, check_still_holder

MIN_PREVIEW_ROWS = 50
PREVIEW_SECONDS = 0.3
"""How long one preview transaction should take. The number of rows in it is adjusted to fit."""

RIGHTS_ENDED = "The uploader's role or token has ended. Upload the file again to import the rest."
INTERNAL = "An unexpected error occurred. Upload the file again, and report the time if it recurs."


Message = dict[str, Any] | None
"""A message from the reader, or None if the reader is still busy."""


class _ImportStopped(Exception):
    """Raised to end a job whose import has been cancelled or restarted, or has failed."""


@dataclass(frozen=True)
class ImportRunner:
    """Runs imports in short steps. Each step locks the import, so replicas never repeat a row."""

    database: Database
    vaults: Vaults
    tree: VersionCache[Tree]
    run_reader: Callable[[Task, Iterator[bytes]], Generator[Message, None, None]] = run_reader

    def read_steps(self) -> Generator[bool, None, None]:
        """Read or preview the oldest waiting file, and yield True after each step."""
        if upload := self._find_oldest(Import.status.in_(("reading", "previewing"))):
            with self._fail_on_error(upload), suppress(_ImportStopped):
                yield from self._read(upload)
            yield True

    def apply_step(self) -> bool:
        """Apply the next batch of an import's rows. Returns False if no import is being applied."""
        if upload := self._find_oldest(Import.status == "applying"):
            has_new_units = bool(upload.read_details(self._open_vault(upload)).get("new_units"))
            with (
                self._fail_on_error(upload),
                suppress(_ImportStopped),
                self._open_chunk(upload, changes_tree=has_new_units) as chunk,
            ):
                if has_new_units:
                    create_units(chunk)
                else:
                    with on_behalf_of(chunk.session, "apply_import", chunk.upload):
                        apply_rows(chunk)
        return upload is not None

    def delete_step(self) -> bool:
        """Delete a batch of obsolete import data. Returns False if there is nothing to delete."""
        if upload := self._find_oldest(Import.has_leftovers | (Import.expires_at <= clock.now())):
            vault = self._open_vault(upload)
            with self.database.transaction() as session:
                if locked := session.get(Import, upload.id, with_for_update=True):
                    delete_leftovers(session, vault, locked)
        return upload is not None

    def _find_oldest(self, condition: ColumnElement[bool]) -> Import | None:
        with self.database.read_only() as session:
            query = select(Import).where(condition).order_by(Import.created_at)
            return take_first(session, query, id_column=Import.id)

    def _read(self, snapshot: Import) -> Iterator[bool]:
        """Run the reader, and handle its messages. Yields after each transaction."""
        vault = self._open_vault(snapshot)
        task = self._build_task(vault, snapshot)
        with closing(self.run_reader(task, self._read_pieces(vault, snapshot))) as messages:
            yield from self._handle_messages(snapshot, messages)
        if snapshot.status == "previewing":
            while self._link_recruiters(snapshot):
                yield True
            with self._open_chunk(snapshot) as chunk:
                finish_preview(chunk)

    def _handle_messages(self, snapshot: Import, messages: Iterator[Message]) -> Iterator[bool]:
        rows_received = 0
        part_size = MIN_PREVIEW_ROWS
        for message in messages:
            rows = message.get("rows") if message else None
            if not rows:  # The reader is busy, or has sent the table's description or a problem.
                # Open a chunk even while the reader is busy, so that a cancellation is noticed.
                with self._open_chunk(snapshot) as chunk:
                    if message:
                        _store_table_or_problem(chunk, message)
                yield True
            while rows:
                part = rows[:part_size]
                rows = rows[part_size:]
                # After a restart, the reader repeats the rows that are already stored.
                is_stored = rows_received + len(part) <= snapshot.rows_done
                if not is_stored:
                    started = time.monotonic()
                    self._preview_part(snapshot, part, rows_before=rows_received)
                    rows_per_second = len(part) / (time.monotonic() - started)
                    part_size = max(int(rows_per_second * PREVIEW_SECONDS), MIN_PREVIEW_ROWS)
                rows_received += len(part)
                yield True

    def _preview_part(self, snapshot: Import, part: list[dict[str, Any]], rows_before: int) -> None:
        with self._open_chunk(snapshot) as chunk:
            # If the part has rows 101 to 150, and another replica has stored 120, skip 20.
            already_stored = chunk.upload.rows_done - rows_before
            if new_rows := part[already_stored:]:
                preview_rows(chunk, new_rows)

    def _link_recruiters(self, snapshot: Import) -> bool:
        """Look up a batch of the rows' recruiters. Returns False when there is no more to do."""
        with self._open_chunk(snapshot) as chunk:
            return link_next_recruiters(chunk)

    def _build_task(self, vault: Vault, upload: Import) -> Task:
        """Tell the reader to describe the table or, once columns are chosen, to validate it."""
        details = upload.read_details(vault)
        with self.database.read_only() as session:
            tree = self.tree.get(session)
            remembered = recall(session, vault, upload.memory_key)["columns"]
        step: Describe | Validate = Describe(name="describe", remembered=remembered)
        if choices := details.get("choices"):
            step = Validate(
                name="validate",
                columns=dict(chosen_columns(details)),
                left_out=left_out_columns(details, is_fees_only=upload.is_fees_only),
                answers=choices["answers"],
                may_create=APPOINT_SCOPE in upload.rights["scopes"] and not upload.is_fees_only,
                unit=None if upload.unit == ROOT else upload.unit,
                units=[asdict(node) for node in tree],
            )
        return Task(
            source="screened_copy" if details.get("is_screened") else "upload",
            fields=upload.fields,
            layout=details.get("layout", {}),
            step=step,
        )

    def _read_pieces(self, vault: Vault, upload: Import) -> Iterator[bytes]:
        """Yield the uploaded file's bytes, one stored piece at a time."""
        pieces = select(ImportPiece).filter_by(import_id=upload.id).order_by(ImportPiece.start)
        previous_start = -1  # The first piece starts at 0.
        while True:
            with self.database.read_only() as session:
                piece = session.scalar(pieces.where(ImportPiece.start > previous_start).limit(1))
            if piece is None:
                return
            yield b64decode(vault.decrypt_as(PieceContent, piece.content)["base64"])
            previous_start = piece.start

    def _open_vault(self, upload: Import) -> Vault:
        return self.vaults.open(self.database, f"{upload.who}@{upload.who_unit}")

    @contextmanager
    def _open_chunk(self, snapshot: Import, *, changes_tree: bool = False) -> Iterator[Chunk]:
        """Yield a Chunk with the uploader's permissions, or raise _ImportStopped.

        If the uploader has lost their role, this also marks the import as failed.
        """
        vault = self._open_vault(snapshot)
        with self.database.transaction() as session:
            tree = lock_tree(session) if changes_tree else self.tree.get(session, lock=True)
            lock_identities(session)
            upload = _lock_unchanged(session, snapshot)
            if upload and self._has_rights(session, upload):
                caller = upload.uploader
                uploader_context = context.current().of(
                    caller.name, caller.unit, caller.person, caller.scopes
                )
                with context.use_context(uploader_context):
                    yield Chunk(session, tree, vault, upload)
                return
            if upload:
                fail_import(session, vault, upload, "rights_ended", RIGHTS_ENDED)
        # Raise this after the commit, so that the failure above is stored.
        raise _ImportStopped

    def _has_rights(self, session: Session, upload: Import) -> bool:
        """Return whether an officer still holds their role. An operator's token has no role."""
        caller = upload.uploader
        try:
            if caller.person is not None:
                check_still_holder(session, caller.person, caller.unit)
        except Forbidden:
            return False
        return True

    @contextmanager
    def _fail_on_error(self, snapshot: Import) -> Iterator[None]:
        """Mark the import as failed after a permanent error, so that later imports can run."""
        try:
            yield
        except Exception as error:
            if isinstance(error, Unavailable) or is_outage(error):
                raise
            vault = self._open_vault(snapshot)
            with self.database.transaction() as session:
                if upload := _lock_unchanged(session, snapshot):
                    fail_import(session, vault, upload, "internal", INTERNAL)
            raise


def _lock_unchanged(session: Session, snapshot: Import) -> Import | None:
    """Lock and return the import, or None if its status or attempt differs from the snapshot's."""
    unchanged = select(Import).filter_by(
        id=snapshot.id, attempt=snapshot.attempt, status=snapshot.status
    )
    return session.scalar(unchanged.with_for_update())


def _store_table_or_problem(chunk: Chunk, message: dict[str, Any]) -> None:
    upload = chunk.upload
    if upload.status == "reading":
        # The reader sends a copy of the file if it has removed people with protected details.
        if copy := message.get("copy"):
            replace_file(chunk.session, chunk.vault, upload, copy)
        table = message.get("table", NO_TABLE)
        upload.update_details(chunk.vault, table=table)
        upload.status = "read"
        upload.rows = table.get("rows", 0)
    if problem := message.get("problem"):
        fail_import(chunk.session, chunk.vault, upload, **problem)
