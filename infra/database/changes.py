"""Notes which records a transaction changes, so that no use case has to remember to say so.

Rows are written by a flush, by `session.execute` with a model's statement, or by the functions in
`bulk.py`, and all three are watched. Raw SQL and statements on a `Table` or connection are not.
"""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from operator import itemgetter
from typing import Any, cast
from uuid import UUID

from sqlalchemy import Result, Update, event, inspect, select, true
from sqlalchemy.orm import InstrumentedAttribute, ORMExecuteState, Session

from infra.database.columns import Base
from infra.database.engine import WriteSession

CHANGED = "records_changed"
"""The `session.info` key for a list of (savepoint, model, ids of its changed records)."""

UNWATCHED = {"watched": False}
"""Execution options that save a query, for a frequent statement that sets no watched column."""


@dataclass(frozen=True)
class _Watch:
    resource: type[Base]
    key: str
    columns: frozenset[str]
    inserts: bool


_WATCHES: dict[object, list[_Watch]] = {}


def track_changes(
    resource: type[Base], key: InstrumentedAttribute[UUID], *columns: str, inserts: bool = True
) -> None:
    """Note a record of `resource` whenever a row is added, deleted, or changed in `columns`.

    The rows are those of `key`'s table, and `key` holds the record's id. That is the resource's own
    table, or one from which the resource's fields are derived, such as a session's enrolments.
    """
    watched = _Watch(resource, key.key, frozenset(columns), inserts)
    _WATCHES.setdefault(key.class_, []).append(watched)


def note_changed(session: Session, resource: type[Base], ids: Iterable[UUID]) -> None:
    """Note that these records have changed. Use it only where `track_changes` cannot be used."""
    if changed := set(ids):
        savepoint = session.get_nested_transaction()
        session.info.setdefault(CHANGED, []).append((savepoint, resource, changed))


def note_written(
    session: Session,
    model: type[Base],
    rows: Iterable[Mapping[Any, Any]],
    columns: Collection[str] | None = None,
) -> None:
    """Note rows whose `columns` were overwritten. Without `columns`, the rows are new."""
    for watched in _WATCHES.get(model, ()):
        rows = list(rows)
        if watched.inserts if columns is None else watched.columns.intersection(columns):
            note_changed(session, watched.resource, (row[watched.key] for row in rows))


@event.listens_for(WriteSession, "after_flush")
def _note_flushed(session: Session, _context: object) -> None:
    new = session.new
    deleted = session.deleted
    for row in (*new, *session.dirty, *deleted):
        for watched in _WATCHES.get(type(row), ()):
            if watched.inserts if row in new else row in deleted or _differs(row, watched.columns):
                note_changed(session, watched.resource, [getattr(row, watched.key)])


def _differs(row: Base, columns: frozenset[str]) -> bool:
    state = inspect(row)
    assigned = columns - state.unmodified_intersection(columns)
    return any(state.attrs[name].history.has_changes() for name in assigned)


@event.listens_for(WriteSession, "do_orm_execute")
def _note_executed(state: ORMExecuteState) -> Result[Any] | None:
    """Run a statement that writes to a watched table, and note the rows that it really changes.

    The result gets the watched columns after those that the statement returns, and no `rowcount`.
    """
    mapper = state.bind_mapper
    is_watched = not state.is_select and state.execution_options.get("watched", True)
    if not is_watched or mapper is None or mapper.class_ not in _WATCHES:
        return None
    statement = cast("Update", state.statement)
    keys = [column.name for column in mapper.primary_key]
    names = {
        name for watch in _WATCHES[mapper.class_] for name in (*keys, watch.key, *watch.columns)
    }
    columns = [
        column if column.name == name else column.label(name)
        for name, column in mapper.columns.items()
        if name in names
    ]
    key_of = itemgetter(*keys)
    before = {}
    if state.is_update:
        condition = true() if statement.whereclause is None else statement.whereclause
        # This is the lock that the update takes anyway.
        query = select(*columns).where(condition).with_for_update(key_share=True)
        state.session.flush()
        before = {key_of(row): row for row in state.session.connection().execute(query).mappings()}
    result = state.invoke_statement(statement.returning(*columns)).freeze()
    for row in result().mappings():
        old = before.get(key_of(row))
        changed = [name for name in names if old is None or old[name] != row[name]]
        note_written(state.session, mapper.class_, [row], None if state.is_insert else changed)
    return result()
