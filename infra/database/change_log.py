"""Records who changed what, in the transaction that makes the change. No values are recorded.

For example, an officer cancels an activity:

1. `@http` describes the request as an `Action`, with the route's name, the caller, the unit and the
   activity's id. It then runs the route inside `recording(action)`.
2. When a transaction begins, `_watch_writes` starts to collect its writing statements.
3. Before the commit, `_record_action` stores the action as a `ChangeEntry`, provided that one of
   those statements affected a row. A repeated request that changes nothing thus leaves no entry.

Some changes need more detailed entries, such as one for each membership that an import ends. The
service adds those with `record_effects`.
"""

from collections.abc import Iterable, Iterator, Mapping
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass, field
from datetime import datetime
from typing import Any
from uuid import UUID

from sqlalchemy import Connection, String, Text, event
from sqlalchemy.orm import Mapped, Session, SessionTransaction, mapped_column

from infra.core.ids import new_id
from infra.database.bulk import insert_all, insert_ignore
from infra.database.columns import Base, UtcDateTime
from infra.database.engine import WriteSession
from infra.localisation import clock

IS_SIDE_EFFECT = "is_side_effect"
"""A key in the `info` of a table that even a repeated request writes. That is no change."""

LOGS_READS = "logs_reads"
"""Set this key in the `Table.info` of a table that logs reads, such as the access log.

A request that writes only to such tables has changed nothing, so it gets no entry.
"""

PERSON_WITHOUT_ROLES = ""
"""The `who_roles` of a person whose roles are not recorded."""

SYSTEM_ROLES = None
"""The `who_roles` of a system. This is how a row tells a system from a person."""

_WRITE_CURSORS = "write_cursors"
"""The `session.info` key for the database cursors of the transaction's writing statements."""


class ActorMixin:
    """Mixin for rows that record who performed an action.

    `who` and `who_unit` are the subject and the unit of the access token. For example:

                                    who            who_roles          who_unit
        an officer                  her member id  "chair secretary"  "1280"
        the same, without roles     her member id  ""                 "1280"
        the fee system              "fees"         NULL               "SE"
    """

    who: Mapped[str] = mapped_column(Text)
    who_roles: Mapped[str | None] = mapped_column(Text)
    who_unit: Mapped[str | None] = mapped_column(String(64))

    @property
    def actor_id(self) -> UUID | None:
        """The member who acted, or None if a system did."""
        return None if self.who_roles == SYSTEM_ROLES else UUID(self.who)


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
    # Routine entries are deleted sooner. They come from routes with change_log_retention="short".
    is_routine: Mapped[bool]


@dataclass
class Action:
    """A request or job in progress, with the values for its `ChangeEntry`.

    `@http` fills in `unit` and `record` from the request, or else from the route's result. The
    entry gets the action's `id`, so it is stored only once even if several transactions commit.
    """

    operation: str
    who: str
    who_unit: str | None
    is_person: bool
    is_routine: bool = False
    needs_entry: bool = True
    """False if the action is recorded only by the entries from `record_effects`."""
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
            "who_roles": PERSON_WITHOUT_ROLES if self.is_person else SYSTEM_ROLES,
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
def on_behalf_of(session: Session, operation: str, asked_by: ActorMixin | None) -> Iterator[None]:
    """In a job, attribute the block's `record_effects` to the officer who asked for the work.

    For example, an officer calls the route `apply_import`, and a job later changes the
    memberships. The job passes that `operation`, and the upload's row as `asked_by`.
    """
    if asked_by is None:
        action = Action(operation, "service:membership", who_unit=None, is_person=False)
    else:
        is_person = asked_by.actor_id is not None
        action = Action(operation, asked_by.who, asked_by.who_unit, is_person)
    action.needs_entry = False
    # Membership calls `record_effects` whenever the session flushes. The two flushes ensure that
    # the action gets exactly the changes that were made in the block.
    session.flush()
    with recording(action):
        yield
        session.flush()


def record_effects(session: Session, effects: Iterable[tuple[str | None, str | None, str]]) -> None:
    """Add an entry for each (record, effect, unit), if an action is being recorded.

    For example, `(member_id, "member_renamed", "1280")` says what a request did to a member. The
    entry has the action's operation and author, and is never routine.

    An entry about the action's own record replaces the action's entry, which would say less. The
    record of a batch is None, so its entry is replaced if it adds `(None, None, unit)` for a unit.
    """
    action = _ACTION.get()
    if action is None:
        return
    entries = []
    for record, effect, unit in effects:
        about = {"record": record, "effect": effect, "unit": unit, "is_routine": False}
        entries.append({**action.as_entry(), **about, "id": new_id()})
        if record == action.record:
            action.needs_entry = False
    insert_all(session, ChangeEntry, entries)


def record_each_change(session: Session, units_by_record: Mapping[Any, str | None]) -> None:
    """Give each of the several records that an action has changed an entry in its own unit's log.

    These entries replace the action's entry, which would name no record. If a record's unit is
    None, its entry gets the action's unit.
    """
    action = _ACTION.get()
    if action is None or not units_by_record:
        return
    action.needs_entry = False
    entry = action.as_entry()
    entries = [
        entry | {"id": new_id(), "record": str(record), "unit": unit or entry["unit"]}
        for record, unit in units_by_record.items()
    ]
    insert_all(session, ChangeEntry, entries)


@event.listens_for(WriteSession, "after_begin")
def _watch_writes(session: Session, _transaction: object, connection: Connection) -> None:
    """Collect the cursor of every INSERT, UPDATE and DELETE in the transaction."""
    is_already_watched = _WRITE_CURSORS in session.info
    if _ACTION.get() is None or is_already_watched:
        return
    # Keep the cursors and not their row counts, which SQLite knows only once the rows are fetched.
    cursors: list[object] = []
    session.info[_WRITE_CURSORS] = cursors

    @event.listens_for(connection, "after_cursor_execute", named=True)
    def keep_cursor(cursor: object, context: Any, **_: object) -> None:
        if not context.is_crud:
            return
        table_info = context.compiled.statement.table.info
        if not table_info.get(LOGS_READS) and not table_info.get(IS_SIDE_EFFECT):
            cursors.append(cursor)


@event.listens_for(WriteSession, "before_commit")
def _record_action(session: Session) -> None:
    action = _ACTION.get()
    if action is None or session.in_nested_transaction():
        return
    session.flush()
    cursors = session.info.get(_WRITE_CURSORS, ())
    if action.needs_entry and any(cursor.rowcount for cursor in cursors):
        insert_ignore(session, ChangeEntry, [action.as_entry()])


@event.listens_for(WriteSession, "after_transaction_end")
def _release_cursors(session: Session, transaction: SessionTransaction) -> None:
    """Each cursor holds its whole statement, and `keep_cursor` lives until garbage is collected."""
    if transaction.parent is None:
        session.info.get(_WRITE_CURSORS, []).clear()
