"""Records who changed what, in the transaction that makes the change. No values are recorded.

`@http` records requests. A job that works on an officer's order uses `on_behalf_of`.
"""

from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any
from uuid import UUID

from sqlalchemy import Connection, String, Text, event
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.ids import new_id
from infra.database.bulk import insert_all, insert_ignore
from infra.database.columns import Base, UtcDateTime
from infra.database.engine import WriteSession
from infra.localisation import clock

LOGS_READS = "logs_reads"
"""The `Table.info` key for a table that reading writes to, so that its rows are no changes."""

_WRITES = "write_cursors"


class ActorMixin:
    """Mixin for rows that record who performed an action.

    `who` and `who_unit` are the subject and the unit of the access token. For a person, `who` is
    the member id, and `who_roles` has the token's roles, separated by spaces. For a system it is
    None.
    """

    who: Mapped[str] = mapped_column(Text)
    who_roles: Mapped[str | None] = mapped_column(Text)
    who_unit: Mapped[str | None] = mapped_column(String(64))

    @property
    def actor_id(self) -> UUID | None:
        """The member who acted, or None if a system did."""
        return None if self.who_roles is None else UUID(self.who)


class ChangeEntry(ActorMixin, Base):
    """A change that an operation made. The chairs of `unit` and of the units above can read it.

    `record` is the id of what was changed, and `effect` says what happened to a membership.
    `who_roles` is empty for a person, because a role can reveal union work.
    """

    __tablename__ = "change_entry"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    at: Mapped[datetime] = mapped_column(UtcDateTime)
    operation: Mapped[str] = mapped_column(Text)
    effect: Mapped[str | None] = mapped_column(Text)
    unit: Mapped[str] = mapped_column(Text)
    record: Mapped[str | None] = mapped_column(Text)
    is_routine: Mapped[bool]


@dataclass
class Action:
    """An operation in progress. It gets one entry, however many transactions it commits."""

    operation: str
    who: str
    who_unit: str | None
    is_person: bool
    is_routine: bool = False
    needs_entry: bool = True
    unit: str | None = None
    record: str | None = None
    id: UUID = field(default_factory=new_id)

    def as_entry(self) -> dict[str, object]:
        return {
            "id": self.id,
            "at": clock.now(),
            "operation": self.operation,
            "unit": self.unit or self.who_unit,
            "record": self.record,
            "is_routine": self.is_routine,
            "who": self.who,
            "who_roles": "" if self.is_person else None,
            "who_unit": self.who_unit,
        }


_ACTION: ContextVar[Action | None] = ContextVar("action", default=None)


@contextmanager
def recording(action: Action | None) -> Iterator[None]:
    """Record the action if a transaction that begins and commits in the block changes a row."""
    token = _ACTION.set(action)
    try:
        yield
    finally:
        _ACTION.reset(token)


@contextmanager
def on_behalf_of(session: Session, operation: str, order: ActorMixin | None) -> Iterator[None]:
    """Record each membership that the block ends, moves or restores under the author of `order`.

    `operation` names the route that took the order. If the author is unknown, Samtal is named.
    """
    who = order.who if order else "service:membership"
    unit = order.who_unit if order else None
    session.flush()
    with recording(Action(operation, who, unit, bool(order and order.actor_id), needs_entry=False)):
        yield
        session.flush()


def record_effects(session: Session, effects: Iterable[tuple[str | None, str | None, str]]) -> None:
    """Add a lasting entry for each (record, effect, unit), if an action is being recorded."""
    if (action := _ACTION.get()) is None:
        return
    entries = []
    for record, effect, unit in effects:
        about = {"record": record, "effect": effect, "unit": unit, "is_routine": False}
        entries.append({**action.as_entry(), **about, "id": new_id()})
        if record == action.record:
            action.needs_entry = False
    insert_all(session, ChangeEntry, entries)


@event.listens_for(WriteSession, "after_begin")
def _watch_writes(session: Session, _transaction: object, connection: Connection) -> None:
    if _ACTION.get() is None or _WRITES in session.info:
        return
    # The cursors are kept, because SQLite counts a statement's rows only once they are fetched.
    cursors: list[object] = []
    session.info[_WRITES] = cursors

    @event.listens_for(connection, "after_cursor_execute", named=True)
    def keep_cursor(cursor: object, context: Any, **_: object) -> None:
        if context.is_crud and not context.compiled.statement.table.info.get(LOGS_READS):
            cursors.append(cursor)


@event.listens_for(WriteSession, "before_commit")
def _record_action(session: Session) -> None:
    if (action := _ACTION.get()) is None or session.in_nested_transaction():
        return
    session.flush()
    if action.needs_entry and any(cursor.rowcount for cursor in session.info.get(_WRITES, ())):
        insert_ignore(session, ChangeEntry, [action.as_entry()])
