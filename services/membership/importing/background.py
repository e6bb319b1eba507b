"""Moves imports on in small steps, with their uploaders' rights."""

from base64 import b64decode
from collections.abc import Collection, Generator, Iterator
from contextlib import closing, contextmanager
from dataclasses import asdict, dataclass
from typing import Any

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from infra import clock, context
from infra.database import DATABASE_ERRORS, Database
from infra.errors import Forbidden, Unavailable
from infra.organisation.tree import ROOT, Tree
from infra.organisation.units import VersionCache
from services.membership.importing.chunks import Chunk
from services.membership.importing.files.reader import NO_TABLE, Task
from services.membership.importing.files.reader_process import run_reader
from services.membership.importing.models import Import, ImportPiece
from services.membership.importing.queries import chosen_columns
from services.membership.importing.rows.schemas import FIELD_TYPES
from services.membership.importing.use_cases import delete_leftovers, fail_import
from services.membership.member_record.identities import lock_identities
from services.membership.member_record.vault import Vault, Vaults
from services.membership.posts.holders import check_still_holder

RIGHTS_ENDED = "The uploader's post or token has ended. Upload the file again to import the rest."
INTERNAL = "An unexpected error occurred. Upload the file again, and report the time if it recurs."


@dataclass(frozen=True)
class Background:
    """Every replica may work on the same import. Its row lock and `rows_done` keep that exact."""

    database: Database
    vaults: Vaults
    tree: VersionCache[Tree]
    revoked_subjects: Collection[str]

    def read_steps(self) -> Generator[bool, None, None]:
        """Read or preview the oldest file that waits for it, and yield True after each step."""
        if upload := self._oldest(Import.status.in_(("reading", "previewing"))):
            with self._failing(upload):
                yield from self._read(upload)
            yield True

    def apply_step(self) -> bool:
        """Apply a chunk of rows. Returns False if no import is being applied."""
        if upload := self._oldest(Import.status == "applying"):
            with self._failing(upload), self._chunk(upload) as chunk:
                if chunk:
                    chunk.apply()
        return upload is not None

    def delete_step(self) -> bool:
        """Delete a batch of leftovers, or of an expired import. Returns False if there is none."""
        if upload := self._oldest(Import.has_leftovers | (Import.expires_at <= clock.now())):
            vault = self._open_vault(upload)
            with self.database.transaction() as session:
                if locked := session.get(Import, upload.id, with_for_update=True):
                    delete_leftovers(session, vault, locked)
        return upload is not None

    def _oldest(self, condition: ColumnElement[bool]) -> Import | None:
        with self.database.read_only() as session:
            query = select(Import).where(condition).order_by(Import.created_at)
            return session.scalar(query.limit(1))

    def _read(self, upload: Import) -> Iterator[bool]:
        vault, position = self._open_vault(upload), 0
        with closing(run_reader(self._task(vault, upload), self._pieces(vault, upload))) as answers:
            for answer in answers:
                rows = answer.get("rows", ()) if answer else ()
                position += len(rows)
                # After a restart, the reader repeats the rows that are already stored.
                if not rows or position > upload.rows_done:
                    with self._chunk(upload) as chunk:
                        if chunk is None:
                            return
                        if answer:
                            _store_answer(chunk, answer, position)
                yield True
        with self._chunk(upload) as chunk:
            if chunk:
                chunk.upload.status = "previewed"

    def _task(self, vault: Vault, upload: Import) -> Task:
        details = upload.read_details(vault)
        task = Task(fields=list(FIELD_TYPES), layout=details.get("layout", {}))
        if choices := details.get("choices"):
            with self.database.read_only() as session:
                task["units"] = [asdict(node) for node in self.tree.get(session)]
            task["columns"], task["date_order"] = (
                dict(chosen_columns(details)),
                choices["date_order"],
            )
            task["unit"] = None if upload.unit == ROOT else upload.unit
        return task

    def _pieces(self, vault: Vault, upload: Import) -> Iterator[bytes]:
        pieces = select(ImportPiece).filter_by(import_id=upload.id).order_by(ImportPiece.start)
        start = -1
        while True:
            with self.database.read_only() as session:
                piece = session.scalar(pieces.where(ImportPiece.start > start).limit(1))
            if piece is None:
                return
            yield b64decode(vault.decrypt(piece.content)["base64"])
            start = piece.start

    def _open_vault(self, upload: Import) -> Vault:
        return self.vaults.open(self.database, f"{upload.who}@{upload.who_unit}")

    @contextmanager
    def _chunk(self, seen: Import) -> Iterator[Chunk | None]:
        """Open a transaction as the uploader. Yields None if the import must not go on as seen."""
        vault = self._open_vault(seen)
        with self.database.transaction() as session:
            tree = self.tree.get(session, lock=True)
            lock_identities(session)
            upload = _lock_unchanged(session, seen)
            if upload is None:
                yield None
            elif not self._has_rights(session, upload):
                fail_import(session, vault, upload, "rights_ended", RIGHTS_ENDED)
                yield None
            else:
                caller = upload.uploader
                about = context.current().of(caller.name, caller.unit, caller.person, caller.scopes)
                with context.working_on(about):
                    yield Chunk(session, tree, vault, upload)

    def _has_rights(self, session: Session, upload: Import) -> bool:
        caller = upload.uploader
        try:
            if caller.person is not None:
                check_still_holder(session, caller.person, caller.unit)
        except Forbidden:
            return False
        return caller.subject not in self.revoked_subjects

    @contextmanager
    def _failing(self, seen: Import) -> Iterator[None]:
        """Fail the import after an error that a retry would repeat, so that it blocks no other."""
        try:
            yield
        except (Unavailable, *DATABASE_ERRORS):
            raise
        except Exception:
            vault = self._open_vault(seen)
            with self.database.transaction() as session:
                if upload := _lock_unchanged(session, seen):
                    fail_import(session, vault, upload, "internal", INTERNAL)
            raise


def _lock_unchanged(session: Session, seen: Import) -> Import | None:
    unchanged = select(Import).filter_by(id=seen.id, attempt=seen.attempt, status=seen.status)
    return session.scalar(unchanged.with_for_update())


def _store_answer(chunk: Chunk, answer: dict[str, Any], position: int) -> None:
    """Store an answer of the reader. `position` is that of its last row."""
    upload = chunk.upload
    if "rows" in answer:
        if position > upload.rows_done:
            chunk.preview(answer["rows"])
        return
    if upload.status == "reading":
        table = answer.get("table", NO_TABLE)
        upload.update_details(chunk.vault, table=table)
        upload.status, upload.rows = "read", table.get("rows", 0)
    if problem := answer.get("problem"):
        fail_import(chunk.session, chunk.vault, upload, **problem)
