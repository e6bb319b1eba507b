"""What a kind of removal consists of, and two kinds that need only a column to be declared."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import InstrumentedAttribute, Session

from infra.config import Config
from infra.core.errors import Problem
from infra.security.encryption import Cipher
from services.membership.member_details.vault import BlindIndex, Vault


@dataclass(frozen=True)
class History:
    """How the replaced data is related to the backup, which was taken at `taken_at`.

    `known_until` is the time of the latest backup that the replaced data has taken, or was restored
    from. `restored_at` is when it was last restored, or else created.
    """

    taken_at: datetime
    known_until: datetime
    restored_at: datetime
    has_same_keys: bool

    @property
    def has_had_backup(self) -> bool:
        """Whether the replaced data once had all that the backup has.

        Only then was something that it lacks removed. For example, the operator restores Monday's
        backup, and then Wednesday's over it. Monday's data lacks Tuesday's new pictures, although
        nobody deleted them. Once restored data has taken a backup of its own, it no longer shows
        which backup it came from.
        """
        may_be_lost = self.taken_at < self.restored_at < self.known_until
        return self.has_same_keys and self.taken_at <= self.known_until and not may_be_lost

    @property
    def is_complete(self) -> bool:
        """Whether the replaced data is sure to have every removal since the backup."""
        return self.has_had_backup and self.restored_at <= self.taken_at


@dataclass
class Outcome:
    """How many removals of a kind were repeated, left because an import made them, or refused."""

    repeated: int = 0
    imported: int = 0
    refused: int = 0
    notes: list[str] = field(default_factory=list)


@dataclass(frozen=True)
class Restored:
    """A transaction in one service's restored data, in which a kind repeats its removals.

    `index_converter` turns the replaced data's blind indexes into the restored data's, if it can.
    """

    session: Session
    settings: Config
    cipher: Cipher
    vault: Vault
    index_converter: BlindIndex | None
    history: History
    outcome: Outcome

    @contextmanager
    def repeat_one(self) -> Iterator[None]:
        """Count the block as one removal. If a rule refuses it, the others are still repeated."""
        try:
            with self.session.begin_nested():
                yield
        except Problem:
            self.outcome.refused += 1
        else:
            self.outcome.repeated += 1


@dataclass(frozen=True)
class Kind:
    """A kind of removal. `name` is for the operator, and several kinds may share it.

    `read` returns JSON values from the replaced data of `service`, which are saved under `key`. It
    does not know which backup will be restored. `repeat` compares them with the restored data, so
    that nothing is repeated twice. A kind that `goes_by_absence` takes whatever the replaced data
    lacks as removed, and is therefore repeated only if that data `has_had_backup`.
    """

    key: str
    name: str
    service: str
    read: Callable[[Session, Cipher], Any]
    repeat: Callable[[Restored, Any], None]
    goes_by_absence: bool = False


def deleted_rows(name: str, service: str, id_column: InstrumentedAttribute[Any]) -> Kind:
    """Declare a removal that deletes a row, and publishes no event."""
    model: Any = id_column.class_

    def read(session: Session, _: Cipher) -> list[str]:
        return [str(row_id) for row_id in session.scalars(select(id_column))]

    def repeat(restored: Restored, remaining_ids: list[str]) -> None:
        session = restored.session
        remaining = set(remaining_ids)
        for row_id in session.scalars(select(id_column)).all():
            if str(row_id) not in remaining:
                with restored.repeat_one():
                    session.delete(session.get_one(model, row_id))

    return Kind(model.__tablename__, name, service, read, repeat, goes_by_absence=True)


def cleared_column(
    name: str,
    service: str,
    id_column: InstrumentedAttribute[Any],
    column: InstrumentedAttribute[Any],
    cleared: bool | None = False,
) -> Kind:
    """Declare a removal that sets a column to the value `cleared`."""
    model: Any = id_column.class_
    set_ids = select(id_column).where(column.is_distinct_from(cleared))

    def read(session: Session, _: Cipher) -> list[str]:
        return [str(row_id) for row_id in session.scalars(set_ids)]

    def repeat(restored: Restored, remaining_ids: list[str]) -> None:
        session = restored.session
        remaining = set(remaining_ids)
        for row_id in session.scalars(set_ids).all():
            if str(row_id) not in remaining:
                with restored.repeat_one():
                    setattr(session.get_one(model, row_id), column.key, cleared)

    key = f"{model.__tablename__}.{column.key}"
    return Kind(key, name, service, read, repeat, goes_by_absence=True)
