"""Collects the ids of the records that a transaction changes.

Other systems keep copies of some *resources*, such as members and activities. Before the commit,
`infra/events/changed_records.py` publishes an event such as `activity_changed` for each id that was
collected here, so no use case has to do that. (Who made a change is recorded by `change_log.py`.)

`track_changes` declares which tables and columns to watch. Rows are written by a flush, by
`session.execute` with a model's statement, or by the functions in `bulk.py`, and all three are
watched. Raw SQL and statements on a `Table` or connection are not.
"""

from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from operator import itemgetter
from typing import Any, cast
from uuid import UUID

from sqlalchemy import ColumnElement, Result, RowMapping, Update, event, inspect, select, true
from sqlalchemy.orm import InstrumentedAttribute, Mapper, ORMExecuteState, PassiveFlag, Session
from sqlalchemy.orm.attributes import History, get_history

from infra.database.columns import Base
from infra.database.engine import WriteSession

CHANGED = "records_changed"
"""The `session.info` key for a list of (savepoint, resource, ids of its changed records).

When a savepoint is rolled back, `infra/events/outbox.py` removes its items from the list.
"""

UNWATCHED = {"watched": False}
"""Execution options for a statement that sets no watched column. They save the extra query."""


@dataclass(frozen=True)
class _Watch:
    """The arguments of one call of `track_changes`."""

    resource: type[Base]
    key: str
    columns: frozenset[str]
    inserts: bool


_WATCHES: dict[object, list[_Watch]] = {}
"""The watches on each model's table."""


def track_changes(
    resource: type[Base], key: InstrumentedAttribute[UUID], *columns: str, inserts: bool = True
) -> None:
    """Watch the table of the column `key`, which holds the id of a `resource`.

    For example, the API shows how many have signed up for an activity, so campaign declares:

        track_changes(Activity, Signup.activity_id, "status")

    An activity then counts as changed when one of its sign-ups is added or deleted, or gets another
    status. With `inserts=False`, an added row does not count. To watch the resource's own table,
    pass its id column, such as `Activity.id`.
    """
    watch = _Watch(resource, key.key, frozenset(columns), inserts)
    _WATCHES.setdefault(key.class_, []).append(watch)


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
    for watch in _WATCHES.get(model, ()):
        rows = list(rows)  # An iterator would be used up by the first watch.
        is_change = watch.inserts if columns is None else not watch.columns.isdisjoint(columns)
        if is_change:
            note_changed(session, watch.resource, (row[watch.key] for row in rows))


@event.listens_for(WriteSession, "after_flush")
def _note_flushed(session: Session, _context: object) -> None:
    new = session.new
    deleted = session.deleted
    for row in (*new, *session.dirty, *deleted):
        for watch in _WATCHES.get(type(row), ()):
            if row in new:
                is_change = watch.inserts
            elif row in deleted:
                is_change = True
            else:
                is_change = _has_new_value(row, watch.columns)
            if is_change:
                note_changed(session, watch.resource, [getattr(row, watch.key)])


def _has_new_value(row: Base, columns: frozenset[str]) -> bool:
    assigned = columns - inspect(row).unmodified_intersection(columns)
    return any(history_of(row, name).has_changes() for name in assigned)


def history_of(row: Base, column: str) -> History:
    """Return how the column has changed since the last flush.

    `inspect(row).attrs` says the same, but leaves an object for each of the row's columns, in a
    cycle that only a garbage collection frees.
    """
    return get_history(row, column, PassiveFlag.PASSIVE_NO_INITIALIZE)


@event.listens_for(WriteSession, "do_orm_execute")
def _note_executed(state: ORMExecuteState) -> Result[Any] | None:
    """Take over a `session.execute` that writes to a watched table, and note the changed rows.

    The statement runs with the watched columns added to its RETURNING clause. Its caller therefore
    gets extra columns at the end of each row, and no `rowcount`. For all other statements, this
    returns None, which makes SQLAlchemy run them as usual.
    """
    mapper = state.bind_mapper
    is_watched = not state.is_select and state.execution_options.get("watched", True)
    if not is_watched or mapper is None or mapper.class_ not in _WATCHES:
        return None
    statement = cast("Update", state.statement)
    columns = _columns_to_return(mapper)
    primary_key_of = itemgetter(*(column.name for column in mapper.primary_key))
    old_rows = {}
    if state.is_update:
        locked_rows = _lock_rows_to_update(state.session, statement, columns.values())
        old_rows = {primary_key_of(row): row for row in locked_rows}
    # A frozen result can be read twice: first here, and then by the caller.
    frozen_result = state.invoke_statement(statement.returning(*columns.values())).freeze()
    for row in frozen_result().mappings():
        old_row = old_rows.get(primary_key_of(row))
        if state.is_insert:
            note_written(state.session, mapper.class_, [row])
        elif old_row is None:
            # The row was deleted, or we lack its old values. All its columns count as changed.
            note_written(state.session, mapper.class_, [row], columns.keys())
        else:
            changed = [name for name in columns if old_row[name] != row[name]]
            note_written(state.session, mapper.class_, [row], changed)
    return frozen_result()


def _columns_to_return(mapper: Mapper[Any]) -> dict[str, ColumnElement[Any]]:
    """Return the primary key and the columns that the model's watches need, by attribute name."""
    names = {column.name for column in mapper.primary_key}
    for watch in _WATCHES[mapper.class_]:
        names |= {watch.key, *watch.columns}
    return {
        name: column if column.name == name else column.label(name)
        for name, column in mapper.columns.items()
        if name in names
    }


def _lock_rows_to_update(
    session: Session, statement: Update, columns: Iterable[ColumnElement[Any]]
) -> Iterable[RowMapping]:
    """Read the rows that `statement` is about to update, with the lock that it takes anyway."""
    condition = true() if statement.whereclause is None else statement.whereclause
    query = select(*columns).where(condition).with_for_update(key_share=True)
    session.flush()
    return session.connection().execute(query).mappings()
