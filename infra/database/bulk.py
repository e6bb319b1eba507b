"""Inserts, increments, upserts and updates many rows with one statement.

Each row is a dict by column name, or an instance of the model. SQLite runs the statement once for
each row, whereas PostgreSQL gets the rows as one JSON parameter, which the statement unpacks.

These statements bypass the ORM. Each function therefore tells `changes.py` which rows it writes
(`note_written`), so that events such as `member_changed` are still published for them.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from operator import itemgetter
from typing import Any, TypeVar

import orjson
from sqlalchemy import (
    inspect,
)
from sqlalchemy.orm import Session
from sqlalchemy.orm.attributes import set_committed_value

from infra.database.bulk_statements import (
    insert_ignore_statement,
    insert_statement,
    postgresql_update_statement,
    primary_key_names,
    sqlite_update_statement,
    upsert_statement,
)
from infra.database.changes import note_written
from infra.database.columns import Base

Row = Mapping[str, object]
"""A mapping from column name to value."""

Model = TypeVar("Model", bound=Base)

STATEMENT_ROWS = 4000
"""The maximum number of rows per statement.

It limits memory use, because a connection never frees the buffer of its longest statement.
"""


def build_unsaved(model: type[Model], **columns: object) -> Model:
    """Build an instance for `insert_ignore`, without the constructor's slow tracking of changes.

    Assign properties, and columns that have a validator, afterwards.
    """
    instance = model()
    vars(instance).update(columns)
    return instance


def insert_ignore(
    session: Session, model: type[Base], rows: Sequence[Row | Base], *, returning: str = "id"
) -> set[Any]:
    """Insert the rows, skipping duplicates, and return the keys of the inserted rows.

    `returning` names the key's column. If concurrent transactions insert the same row, only one of
    them reports it as inserted.
    """
    if not rows:
        return set()
    ordered = _flush_and_sort(session, model, rows)
    statement = insert_ignore_statement(
        model, tuple(ordered[0]), returning, _is_postgresql(session)
    )
    connection = session.connection()
    inserted: set[Any] = set()
    for batch in _parameter_batches(session, ordered):
        inserted.update(connection.scalars(statement, batch))
    note_written(session, model, (row for row in ordered if row[returning] in inserted))
    return inserted


def insert_all(session: Session, model: type[Base], rows: Sequence[Row]) -> None:
    """Insert rows in this order. Their primary keys must be new."""
    if rows:
        note_written(session, model, rows)
        statement = insert_statement(model, tuple(rows[0]), _is_postgresql(session))
        for batch in _parameter_batches(session, rows):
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

    A stored row that already has these values is left alone. The columns in `stamps`, such as
    `changed_at`, are updated too, but only if a column in `overwrite` gets a new value.
    """
    _upsert_all(session, model, rows, tuple(overwrite), stamps, add=False)


def update_all(
    session: Session, model: type[Base], rows: Sequence[Row], *columns: str, watched: bool = True
) -> None:
    """Update `columns` of existing rows by primary key. Missing rows are skipped.

    Every row is reported to `changes.py` as changed, even if it had these values before. Pass
    `watched=False` if readers see no difference, as when a value is only encrypted with a new key.
    """
    if not rows:
        return
    if watched:
        note_written(session, model, rows, columns)
    ordered = _flush_and_sort(session, model, rows)
    if _is_postgresql(session):
        for batch in _parameter_batches(session, ordered):
            session.connection().execute(postgresql_update_statement(model, columns), batch)
    else:
        names = (*primary_key_names(model), *columns)
        values = [{f"new_{name}": row[name] for name in names} for row in ordered]
        session.connection().execute(sqlite_update_statement(model, columns), values)


def flush_all(session: Session, model: type[Base], changed: Iterable[Base], *columns: str) -> None:
    """Save `columns` of these modified instances, whose rows the caller has locked.

    This takes one statement, whereas `session.flush()` would send an UPDATE for each instance.
    """
    rows = []
    for record in changed:
        row = {name: getattr(record, name) for name in (*primary_key_names(model), *columns)}
        rows.append(row)
        # Tell the ORM that the values are saved. Otherwise its next flush would write them again.
        for name in columns:
            set_committed_value(record, name, row[name])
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
    if not rows:
        return
    ordered = _flush_and_sort(session, model, rows)
    # We cannot tell which rows will be inserted and which updated, so each is noted as both.
    note_written(session, model, ordered)  # As inserted.
    note_written(session, model, ordered, columns)  # As updated.
    inserted_columns = tuple(ordered[0])
    statement = upsert_statement(
        model, inserted_columns, columns, stamps, add=add, is_postgresql=_is_postgresql(session)
    )
    for batch in _parameter_batches(session, ordered):
        session.connection().execute(statement, batch)


def _flush_and_sort(session: Session, model: type[Base], rows: Sequence[Row | Base]) -> list[Row]:
    """Flush the session, and sort the rows by primary key so that all writers lock in one order."""
    session.flush()
    return sorted(_as_dicts(model, rows), key=itemgetter(*primary_key_names(model)))


def _as_dicts(model: type[Base], rows: Sequence[Row | Base]) -> list[Row]:
    """Convert the model instances among `rows` to dicts.

    One statement needs the same columns in all rows. An attribute that is set on any instance is
    therefore sent for all of them, and is NULL where it is not set.
    """
    used_attributes = {name for row in rows if isinstance(row, Base) for name in vars(row)}
    column_names_by_attribute = {
        # A column's name can be a subclass of str, which orjson refuses as a key.
        attribute: str(table_column.name)
        for attribute, table_column in inspect(model).columns.items()
        if attribute in used_attributes
    }

    def as_dict(instance: Base) -> Row:
        names = column_names_by_attribute.items()
        return {column_name: getattr(instance, attribute) for attribute, column_name in names}

    return [as_dict(row) if isinstance(row, Base) else row for row in rows]


def _parameter_batches(session: Session, rows: Sequence[Row]) -> Iterator[Any]:
    """Yield the parameters for each statement.

    PostgreSQL gets the rows as JSON, which it reads twice as fast as arrays.
    """
    if not _is_postgresql(session):
        yield rows
        return
    for start in range(0, len(rows), STATEMENT_ROWS):
        batch = rows[start : start + STATEMENT_ROWS]
        yield {"json_rows": orjson.dumps(batch, default=_bytea_literal).decode()}


def _bytea_literal(value: Any) -> str:
    """Encode bytes, which JSON lacks, in the text form of PostgreSQL's type `bytea`."""
    return f"\\x{bytes(value).hex()}"


def _is_postgresql(session: Session) -> bool:
    return session.get_bind().dialect.name == "postgresql"
