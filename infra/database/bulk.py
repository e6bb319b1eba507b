"""Bulk insert, increment, upsert and update statements, and snapshot reads."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cache
from operator import itemgetter
from typing import Any, cast

import orjson
from sqlalchemy import (
    Table,
    TableValuedAlias,
    Text,
    bindparam,
    column,
    func,
    inspect,
    or_,
    select,
    text,
    update,
)
from sqlalchemy.dialects import postgresql, sqlite
from sqlalchemy.orm import Session
from sqlalchemy.orm.attributes import set_committed_value

from infra.database.changes import note_written
from infra.database.columns import Base

Row = Mapping[str, object]
"""A mapping from column name to value."""

STATEMENT_ROWS = 4000
"""The maximum number of rows per statement.

It limits memory use, because a connection never frees the buffer of its longest statement.
"""


def insert_ignore(
    session: Session, model: type[Base], rows: Sequence[Row | Base], *, returning: str = "id"
) -> set[Any]:
    """Insert the rows, skipping duplicates, and return the keys of the inserted rows.

    `returning` names the key's column. If concurrent transactions insert the same row, only one of
    them reports it as inserted.
    """
    if not rows:
        return set()
    ordered = _prepare(session, model, rows)
    statement = _insert_ignore(model, tuple(ordered[0]), returning, _is_postgresql(session))
    connection = session.connection()
    inserted = {
        new for batch in _batches(session, ordered) for new in connection.scalars(statement, batch)
    }
    note_written(session, model, (row for row in ordered if row[returning] in inserted))
    return inserted


def insert_all(session: Session, model: type[Base], rows: Sequence[Row]) -> None:
    """Insert rows in this order. Their primary keys must be new."""
    if rows:
        note_written(session, model, rows)
        statement = _insert(model, tuple(rows[0]), _is_postgresql(session))
        for batch in _batches(session, rows):
            session.connection().execute(statement, batch)


def increment_all(
    session: Session, model: type[Base], rows: Sequence[Row | Base], *columns: str
) -> None:
    """Insert each row, or add its `columns` to the stored row if its primary key exists."""
    _upsert_all(session, model, rows, columns, add=True)


def upsert_all(
    session: Session,
    model: type[Base],
    rows: Sequence[Row | Base],
    *,
    overwrite: Iterable[str],
    stamps: tuple[str, ...] = (),
) -> None:
    """Insert the rows. On a primary key conflict, update the columns in `overwrite` instead.

    The columns in `stamps`, such as the time of the change, are overwritten only if others differ.
    """
    _upsert_all(session, model, rows, tuple(overwrite), stamps, add=False)


def update_all(
    session: Session, model: type[Base], rows: Sequence[Row], *columns: str, watched: bool = True
) -> None:
    """Update `columns` of existing rows by primary key. Missing rows are skipped.

    In a watched table, every row counts as changed (see `changes.py`), unless `watched` is false.
    """
    if not rows:
        return
    if watched:
        note_written(session, model, rows, columns)
    ordered = _prepare(session, model, rows)
    if _is_postgresql(session):
        for batch in _batches(session, ordered):
            session.connection().execute(_update_from_json(model, columns), batch)
    else:
        names = (*_keys(model), *columns)
        values = [{f"new_{name}": row[name] for name in names} for row in ordered]
        session.connection().execute(_update_one(model, columns), values)


def flush_all(session: Session, model: type[Base], changed: Iterable[Base], *columns: str) -> None:
    """Write `columns` of these locked rows in one statement. A flush sends one for each row."""
    rows = []
    for record in changed:
        rows.append({name: getattr(record, name) for name in (*_keys(model), *columns)})
        for name in columns:
            set_committed_value(record, name, rows[-1][name])
    update_all(session, model, rows, *columns)


def _upsert_all(
    session: Session,
    model: type[Base],
    rows: Sequence[Row | Base],
    columns: tuple[str, ...],
    stamps: tuple[str, ...] = (),
    *,
    add: bool,
) -> None:
    if rows:
        ordered = _prepare(session, model, rows)
        note_written(session, model, ordered)
        note_written(session, model, ordered, columns)
        statement = _upsert(model, tuple(ordered[0]), columns, stamps, add, _is_postgresql(session))
        for batch in _batches(session, ordered):
            session.connection().execute(statement, batch)


def _prepare(session: Session, model: type[Base], rows: Sequence[Row | Base]) -> list[Row]:
    """Flush the session, and sort the rows by primary key so that all writers lock in one order."""
    session.flush()
    # Convert model instances to dicts, using every column that is set on any instance.
    names_set = {name for row in rows if isinstance(row, Base) for name in vars(row)}
    # A column's name can be a subclass of str, which orjson refuses as a key.
    columns = inspect(model).columns.items()
    names = {key: str(table_column.name) for key, table_column in columns if key in names_set}
    mappings = [
        {name: getattr(row, key) for key, name in names.items()} if isinstance(row, Base) else row
        for row in rows
    ]
    return sorted(mappings, key=itemgetter(*_keys(model)))


def _batches(session: Session, rows: Sequence[Row]) -> Iterator[Any]:
    """Yield the parameters for each statement.

    PostgreSQL gets the rows as JSON, which it reads twice as fast as arrays.
    """
    if not _is_postgresql(session):
        yield rows
        return
    for start in range(0, len(rows), STATEMENT_ROWS):
        batch = rows[start : start + STATEMENT_ROWS]
        yield {"rows": orjson.dumps(batch, default=_hex).decode()}


def _hex(value: Any) -> str:
    return f"\\x{bytes(value).hex()}"


def _from_json(model: type[Base], names: Sequence[str]) -> TableValuedAlias:
    """Return a table expression over the JSON bind parameter `rows`."""
    columns = [column(name, _table(model).c[name].type) for name in names]
    rows = func.json_to_recordset(bindparam("rows", type_=Text))
    return rows.table_valued(*columns).render_derived("new", with_types=True)


# These statements use Core tables, because mapped classes double the time of a transaction.
@cache
def _insert(model: type[Base], names: tuple[str, ...], is_postgresql: bool) -> Any:
    table = _table(model)
    if not is_postgresql:
        return sqlite.insert(table)
    return postgresql.insert(table).from_select(names, select(*_from_json(model, names).c))


@cache
def _insert_ignore(model: type[Base], names: tuple[str, ...], key: str, is_postgresql: bool) -> Any:
    insert = _insert(model, names, is_postgresql)
    return insert.on_conflict_do_nothing().returning(_table(model).c[key])


@cache
def _upsert(
    model: type[Base],
    names: tuple[str, ...],
    columns: tuple[str, ...],
    stamps: tuple[str, ...],
    add: bool,
    is_postgresql: bool,
) -> Any:
    table = _table(model)
    insert = _insert(model, names, is_postgresql)
    values = {
        name: table.c[name] + insert.excluded[name] if add else insert.excluded[name]
        for name in columns + stamps
    }
    # A repeat must not count as a change. PostgreSQL can compare JSON only as text.
    changed_conditions = [
        table.c[n].cast(Text).is_distinct_from(values[n].cast(Text)) for n in columns
    ]
    where = None if add else or_(*changed_conditions)
    return insert.on_conflict_do_update(index_elements=_keys(model), set_=values, where=where)


@cache
def _update_one(model: type[Base], columns: tuple[str, ...]) -> Any:
    table = _table(model)
    same_key = [table.c[name] == bindparam(f"new_{name}") for name in _keys(model)]
    return update(table).where(*same_key).values({n: bindparam(f"new_{n}") for n in columns})


@cache
def _update_from_json(model: type[Base], columns: tuple[str, ...]) -> Any:
    table = _table(model)
    new = _from_json(model, (*_keys(model), *columns))
    same_key = [table.c[name] == new.c[name] for name in _keys(model)]
    return update(table).where(*same_key).values({name: new.c[name] for name in columns})


@cache
def _keys(model: type[Base]) -> list[str]:
    return [column.name for column in inspect(model).primary_key]


def _table(model: type[Base]) -> Table:
    return cast("Table", inspect(model).local_table)


def repeatable_read(session: Session) -> None:
    """Make the transaction read from a single snapshot.

    Call this before any other statement. SQLite always reads from a snapshot.
    """
    if _is_postgresql(session):
        session.execute(text("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ"))


def _is_postgresql(session: Session) -> bool:
    return session.get_bind().dialect.name == "postgresql"
