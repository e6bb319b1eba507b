"""An empty copy of a live database, in which tables are rebuilt.

On PostgreSQL it is a schema in the same database. On SQLite it is a file in the same folder.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any, cast

from sqlalchemy import (
    JSON,
    ColumnElement,
    FromClause,
    MetaData,
    Table,
    Text,
    and_,
    delete,
    insert,
    inspect,
    or_,
    select,
    text,
    tuple_,
)
from sqlalchemy.orm import Session
from sqlalchemy.schema import CreateSchema, DropSchema

from infra.database import DATABASE_ERRORS, Base, Database, migrate
from infra.database.psycopg_eventlet import statement_timeout

PREFIX = "rebuild_"

TABLE_TIMEOUT_SECONDS = 600.0
"""The statement timeout for replacing a table, which may have millions of rows."""


class ShadowDatabase:
    def __init__(self, live: Database, rebuild_id: str) -> None:
        self._live = live
        self._name = PREFIX + rebuild_id
        # An advisory lock covers all schemas of a database. If the replay took the handlers' locks,
        # it would hold up live counting, and could deadlock with it.
        self.database = Database(self._url(), live.service, is_only_writer=True)

    def create(self) -> None:
        """Create and migrate the shadow database. Leftovers from earlier rebuilds are dropped."""
        self._drop_all(PREFIX)
        if not self._live.is_sqlite:
            with self._live.engine.begin() as connection:
                connection.execute(CreateSchema(self._name))
        migrate.upgrade(self.database.engine, self.database.service)

    def drop(self) -> None:
        """Drop the shadow database. If the server is unreachable, the next rebuild drops it."""
        self.database.close()
        with suppress(*DATABASE_ERRORS):
            self._drop_all(self._name)

    def replace_live_tables(self, session: Session, models: Sequence[type[Base]]) -> None:
        """Replace the contents of the live tables with the rebuilt rows.

        Only rows that differ are written. `session` is a transaction on the live database.
        """
        if self._live.is_sqlite:
            connection = session.connection()
            # Keep this connection out of the pool, because the shadow file stays attached to it.
            connection.detach()
            path = {"path": self._file(self._name)}
            connection.execute(text(f"ATTACH :path AS {self._name}"), path)
        with statement_timeout(TABLE_TIMEOUT_SECONDS):
            for model in models:
                self._replace_live_table(session, cast("Table", inspect(model).local_table))

    def _replace_live_table(self, session: Session, live: Table) -> None:
        if not self._live.is_sqlite:
            session.execute(text(f"SET LOCAL statement_timeout = '{TABLE_TIMEOUT_SECONDS}s'"))
            session.execute(text(f"ANALYZE {self._name}.{live.name}"))
        rebuilt = live.to_metadata(MetaData(), schema=self._name)
        _delete_outdated_rows(session, live, rebuilt)
        _insert_missing_rows(session, live, rebuilt)

    def _url(self) -> str:
        url = self._live.engine.url
        if self._live.is_sqlite:
            url = url.set(database=self._file(self._name))
        else:
            options = f"{url.query.get('options', '')} -csearch_path={self._name}".strip()
            url = url.update_query_dict({"options": options})
        return url.render_as_string(hide_password=False)

    def _file(self, name: str) -> str:
        return f"{self._live.engine.url.database}.{name}"

    def _drop_all(self, prefix: str) -> None:
        if self._live.is_sqlite:
            path = Path(self._file(prefix))
            for file in path.parent.glob(f"{path.name}*"):
                file.unlink(missing_ok=True)
            return
        with self._live.engine.begin() as connection:
            for schema in inspect(connection).get_schema_names():
                if schema.startswith(prefix):
                    connection.execute(DropSchema(schema, cascade=True))


@contextmanager
def shadow_database(live: Database, rebuild_id: str) -> Iterator[ShadowDatabase]:
    """Create an empty copy of `live`, and drop it when the `with` block ends."""
    shadow = ShadowDatabase(live, rebuild_id)
    try:
        shadow.create()
        yield shadow
    finally:
        shadow.drop()


def _delete_outdated_rows(session: Session, live: Table, rebuilt: Table) -> None:
    """Delete the live rows that the rebuilt table lacks, or has with other values."""
    # The subquery needs an alias, because it reads the table from which the statement deletes.
    current = live.alias("there")
    keys = [column.name for column in live.primary_key]
    differences = [
        _distinct_condition(current.c[column.name], rebuilt.c[column.name]) for column in live.c
    ]
    # Joining on the primary key is six times faster than comparing the rows as sets.
    outdated_keys = (
        select(*(current.c[name] for name in keys))
        .select_from(current.outerjoin(rebuilt, _same_key_condition(current, rebuilt, keys)))
        .where(or_(*differences))
    )
    session.execute(delete(live).where(tuple_(*live.primary_key).in_(outdated_keys)))


def _insert_missing_rows(session: Session, live: Table, rebuilt: Table) -> None:
    """Copy the rebuilt rows that the live table lacks, including those that were outdated."""
    current = live.alias("there")
    keys = [column.name for column in live.primary_key]
    no_match_condition = current.c[keys[0]].is_(None)
    missing = (
        select(rebuilt)
        .select_from(rebuilt.outerjoin(current, _same_key_condition(current, rebuilt, keys)))
        .where(no_match_condition)
    )
    session.execute(insert(live).from_select([column.name for column in live.c], missing))


def _same_key_condition(
    left: FromClause, right: FromClause, keys: list[str]
) -> ColumnElement[bool]:
    return and_(*(left.c[name] == right.c[name] for name in keys))


def _distinct_condition(left: ColumnElement[Any], right: ColumnElement[Any]) -> ColumnElement[bool]:
    """SQL condition: the values differ. JSON is compared as text, as PostgreSQL requires."""
    if isinstance(left.type, JSON):
        return left.cast(Text).is_distinct_from(right.cast(Text))
    return left.is_distinct_from(right)
