"""Builds the SQL statements of `bulk.py`, once for each table and set of columns.

SQLite runs a statement once for each row. PostgreSQL gets all rows in the parameter `json_rows`,
such as `[{"id": 1, "unit": "1280"}, {"id": 2, "unit": "0180"}]`, which it unpacks into a table.

The statements use Core tables, because mapped classes double the time of a transaction.
"""

from collections.abc import Sequence
from functools import cache
from typing import Any, cast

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
    update,
)
from sqlalchemy.dialects import postgresql, sqlite

from infra.database.columns import Base


@cache
def insert_statement(model: type[Base], sent_columns: tuple[str, ...], is_postgresql: bool) -> Any:
    table = _table(model)
    if not is_postgresql:
        return sqlite.insert(table)
    return postgresql.insert(table).from_select(
        sent_columns, select(*_from_json(model, sent_columns).c)
    )


@cache
def insert_ignore_statement(
    model: type[Base], sent_columns: tuple[str, ...], returning: str, is_postgresql: bool
) -> Any:
    insert = insert_statement(model, sent_columns, is_postgresql)
    return insert.on_conflict_do_nothing().returning(_table(model).c[returning])


@cache
def upsert_statement(
    model: type[Base],
    sent_columns: tuple[str, ...],
    columns: tuple[str, ...],
    stamps: tuple[str, ...],
    *,
    add: bool,
    is_postgresql: bool,
) -> Any:
    """Insert `sent_columns`. If the row exists, add to its `columns`, or overwrite them.

    `stamps`, such as `changed_at`, are written with `columns`, but never cause an update.
    """
    table = _table(model)
    insert = insert_statement(model, sent_columns, is_postgresql)
    values = {name: insert.excluded[name] for name in columns + stamps}
    if add:
        sums = {name: table.c[name] + value for name, value in values.items()}
        return insert.on_conflict_do_update(index_elements=primary_key_names(model), set_=sums)
    # Update only the rows that differ. Compare as text, because PostgreSQL cannot compare JSON.
    differs_condition = or_(
        *(table.c[name].cast(Text).is_distinct_from(values[name].cast(Text)) for name in columns)
    )
    return insert.on_conflict_do_update(
        index_elements=primary_key_names(model), set_=values, where=differs_condition
    )


@cache
def sqlite_update_statement(model: type[Base], columns: tuple[str, ...]) -> Any:
    """Update one row, whose values are in parameters such as `new_id` and `new_unit`."""
    table = _table(model)
    key_conditions = [
        table.c[name] == bindparam(f"new_{name}") for name in primary_key_names(model)
    ]
    new_values: dict[str, object] = {name: bindparam(f"new_{name}") for name in columns}
    return update(table).where(*key_conditions).values(new_values)


@cache
def postgresql_update_statement(model: type[Base], columns: tuple[str, ...]) -> Any:
    table = _table(model)
    new = _from_json(model, (*primary_key_names(model), *columns))
    key_conditions = [table.c[name] == new.c[name] for name in primary_key_names(model)]
    return update(table).where(*key_conditions).values({name: new.c[name] for name in columns})


@cache
def primary_key_names(model: type[Base]) -> list[str]:
    return [column.name for column in inspect(model).primary_key]


def _from_json(model: type[Base], sent_columns: Sequence[str]) -> TableValuedAlias:
    """Return a table expression over the bind parameter `json_rows`."""
    columns = [column(name, _table(model).c[name].type) for name in sent_columns]
    rows = func.json_to_recordset(bindparam("json_rows", type_=Text))
    return rows.table_valued(*columns).render_derived("new", with_types=True)


def _table(model: type[Base]) -> Table:
    return cast("Table", inspect(model).local_table)
