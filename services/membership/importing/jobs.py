"""Gives a background job short transactions on one import, with the uploader's permissions.

A job begins with an unlocked `snapshot` of the import. For each step it opens a `Chunk`, which is a
transaction that has locked the import, so that two replicas never handle the same row. If the
import's status or attempt has changed since the snapshot, for example because the uploader has
cancelled, opening the chunk raises `ImportStopped`.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Forbidden, Unavailable
from infra.database import Database, is_outage
from infra.domain.organisation.units import VersionCache
from infra.programme.tree import Tree
from infra.security import context
from services.membership.importing.chunks import Chunk
from services.membership.importing.models import Import
from services.membership.importing.stopping import fail_import
from services.membership.member_details.identities import lock_identities
from services.membership.member_details.index_keys import Vaults
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.roles.holders import check_still_holder

RIGHTS_ENDED = "The uploader's role or token has ended. Upload the file again to import the rest."
INTERNAL = "An unexpected error occurred. Upload the file again, and report the time if it recurs."


class ImportStopped(Exception):
    """Raised to end a job whose import has been cancelled or restarted, or has failed."""


@dataclass(frozen=True)
class ImportJob:
    database: Database
    vaults: Vaults
    tree: VersionCache[Tree]
    snapshot: Import

    def open_vault(self) -> Vault:
        return self.vaults.open(self.database, f"{self.snapshot.who}@{self.snapshot.who_unit}")

    @contextmanager
    def open_chunk(self, *, changes_tree: bool = False) -> Iterator[Chunk]:
        """Yield a Chunk with the uploader's permissions, or raise ImportStopped.

        `changes_tree` locks the unit tree for creating units, whereas it is otherwise only kept
        from changing. If the uploader has lost their role, this marks the import as failed.
        """
        vault = self.open_vault()
        with self.database.transaction() as session:
            tree = lock_tree(session) if changes_tree else self.tree.get(session, lock=True)
            lock_identities(session)
            upload = _lock_unchanged(session, self.snapshot)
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
        raise ImportStopped

    def _has_rights(self, session: Session, upload: Import) -> bool:
        """Return whether the uploader still holds their role. A system needs no role."""
        caller = upload.uploader
        try:
            if caller.person is not None:
                check_still_holder(session, caller.person, caller.unit)
        except Forbidden:
            return False
        return True

    @contextmanager
    def fail_import_on_error(self) -> Iterator[None]:
        """Mark the import as failed after a permanent error, so that later imports can run."""
        try:
            yield
        except Exception as error:
            if isinstance(error, Unavailable) or is_outage(error):
                raise
            vault = self.open_vault()
            with self.database.transaction() as session:
                if upload := _lock_unchanged(session, self.snapshot):
                    fail_import(session, vault, upload, "internal", INTERNAL)
            raise


def _lock_unchanged(session: Session, snapshot: Import) -> Import | None:
    """Lock and return the import, or None if its status or attempt differs from the snapshot's."""
    unchanged = select(Import).filter_by(
        id=snapshot.id, attempt=snapshot.attempt, status=snapshot.status
    )
    return session.scalar(unchanged.with_for_update())
