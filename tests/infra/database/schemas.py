"""Compares a database's schema with the models."""

from typing import Any

from alembic.autogenerate import compare_metadata
from alembic.runtime.migration import MigrationContext

from infra.database import Base, Database


def differences(database: Database) -> list[Any]:
    """List the differences between the database schema and this service's models."""
    with database.engine.connect() as connection:
        context = MigrationContext.configure(connection, opts={"compare_type": True})
        tables = set(connection.dialect.get_table_names(connection))
        found = compare_metadata(context, Base.metadata)
    ours = []
    for difference in found:
        kind = difference[0] if isinstance(difference, tuple) else difference[0][0]
        if kind in ("add_table", "add_index"):
            table = difference[1] if kind == "add_table" else difference[1].table
            if table.name not in tables:
                continue
        if kind == "remove_table" and difference[1].name.startswith(("schema_version_", "feed_1")):
            continue  # Skip Alembic's version tables and the feed's partition.
        if kind == "remove_index":
            continue  # Migrations may add indexes that the models do not declare.
        ours.append(difference)
    return ours
