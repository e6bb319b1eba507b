"""Compares the columns that a service's code needs with those that its database has.

A service that lacked one would answer 500, and set events aside, while it looked healthy. Extra
tables and columns do no harm, and a rollback leaves some.
"""

from collections.abc import Collection

from sqlalchemy import Connection, inspect

from infra.core.errors import ConfigError
from infra.database.columns import Base

USED_BY = "used_by"
"""If only some services have one of `infra`'s tables, this key of its `Table.info` names them."""

MAX_NAMED = 3

Column = tuple[str, str]
"""The names of a table and of one of its columns."""


class UnusableTables(ConfigError):
    """A database has the wrong columns. The message names them and the remedy."""

    def __init__(self, service: str, fault: str, columns: Collection[Column], remedy: str) -> None:
        names = [f"the column {column} of the table {table}" for table, column in sorted(columns)]
        if len(names) > MAX_NAMED:
            names[MAX_NAMED:] = [f"and {len(names) - MAX_NAMED} more"]
        super().__init__(f"the database of {service} {fault} {', '.join(names)}. {remedy}")


MIGRATE = "Stop the version that ran before, and run: samtal migrate"
REPAIR = (
    "If the table was changed by hand, undo that, or restore a backup. If the data is older than "
    "format 2 (commit 69dc624eb) and is not format 1 (commit 40c929613), go on with the version "
    "that wrote it."
)


def read_columns(connection: Connection) -> set[Column]:
    tables = inspect(connection).get_multi_columns()
    return {(table, found["name"]) for (_, table), columns in tables.items() for found in columns}


def columns_needed_by(service: str) -> set[Column]:
    """Return the columns of the service's models and `infra`'s. Import the service first."""
    needed = set[Column]()
    for mapper in Base.registry.mappers:
        if not mapper.class_.__module__.startswith(("infra.", f"services.{service}.")):
            continue
        for table in mapper.tables:
            if service in Base.metadata.tables[table.name].info.get(USED_BY, [service]):
                needed |= {(table.name, column.name) for column in table.columns}
    return needed
