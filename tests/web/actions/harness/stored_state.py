"""Reads and puts back all that an installation has stored. This runs in the services' process.

A mark is a named copy of all tables and of the mailbox. Going back to one takes milliseconds,
whereas a new installation would take seconds. `installation.py` sends the requests.
"""

import math
import pickle
import time
import traceback
from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from datetime import timedelta
from email import message_from_bytes, policy
from functools import cache
from importlib import import_module
from os import environ
from pathlib import Path
from typing import Any

from sqlalchemy import URL, Engine, event, inspect, select

from infra import config
from infra.database import Base, Database, clock_leaps
from infra.events import local_bus, relay
from tests.support import job_control

SETTLE_SECONDS = 20
FEED_END = "SELECT head, (SELECT count(*) FROM outbox) FROM feed_head"
SQLITE_TRIGGERS = "SELECT name, sql FROM sqlite_master WHERE type = 'trigger' AND tbl_name = ?"
NO_WORK_FOR_JOBS = {"cursor", "processed_events", "access_log", "unchecked_reading", "attempt"}

Row = dict[str, Any]


@dataclass(frozen=True)
class Table:
    """A table's rows, both as the driver returns them and with their columns' types."""

    raw: list[tuple]
    rows: list[Row]


@dataclass(frozen=True)
class Mark:
    tables: dict[tuple[str, str], Table]
    mail_files: set[Path]


_marks: dict[str, Mark] = {}
_latest: dict[tuple[str, str], Table] = {}
_committed: set[URL] = set()
"""The databases that may have changed since `_latest` was read."""
_may_have_work: set[str] = set()
"""The services whose tables have changed since their jobs ran."""


def install() -> None:
    # A consumer that polled would see one database put back and another not yet. A commit wakes it.
    local_bus.POLL_INTERVAL_SECONDS = job_control.NEVER_SECONDS
    relay.POLL_INTERVAL_SECONDS = job_control.NEVER_SECONDS
    # The hourly renewal would write a row in the middle of whichever case runs after an hour.
    clock_leaps.RENEW_TRUST_AFTER = timedelta(days=1)
    # Allow PostgreSQL without RabbitMQ, whose queues could not be put back to a mark.
    config._check_mode = lambda amqp_uri, database_url: None
    job_control.HANDLERS["/stored"] = _answer
    event.listen(Engine, "commit", lambda connection: _committed.add(connection.engine.url))


def _answer(body: bytes) -> bytes:
    command, *arguments = body.decode().split()
    function = {"settle": settle, "mark": mark, "back_to": back_to, "changes": changes}[command]
    try:
        return pickle.dumps(function(*arguments))
    except Exception:
        return pickle.dumps(AssertionError(traceback.format_exc()))


def settle() -> None:
    """Return when all events are handled, and the frequent jobs have nothing left to do."""
    deadline = time.monotonic() + SETTLE_SECONDS
    while True:
        with job_control.jobs_paused():
            _wait_for_rest(deadline)
            _read_all()
        services = sorted(_may_have_work)
        if not services:
            break
        _may_have_work.clear()
        job_control.run_jobs(services)
        assert time.monotonic() < deadline, f"The jobs of {services} do not come to rest."
    _let_timers_rest()
    for (service, name), table in _latest.items():
        assert name != "dead_letter" or not table.rows, f"{service} has dead letters: {table.rows}"


def mark(name: str) -> str:
    """Remember what is stored. Returns it as text, in which to look for ids that are not new."""
    settle()
    _marks[name] = Mark(dict(_latest), _mail_files())
    tables = _marks[name].tables.items()
    first = next(iter(_marks.values())).tables
    return str([table.rows for key, table in tables if name == "empty" or table != first[key]])


def changes(name: str) -> dict[str, tuple[list[Row], list[Row]]]:
    """Return the rows that each table has lost and gained since a mark. The mailbox is a table."""
    settle()
    found = {}
    for (service, table_name), table in _latest.items():
        earlier = _marks[name].tables[service, table_name]
        if table != earlier:
            found[f"{service}.{table_name}"] = (_only_in(earlier, table), _only_in(table, earlier))
    sent = [_read_mail(file) for file in _mail_files() - _marks[name].mail_files]
    return {**found, "mail.mailbox": ([], sent)}


def back_to(name: str) -> None:
    with job_control.jobs_paused():
        _wait_for_rest(time.monotonic() + SETTLE_SECONDS)
        wanted = _marks[name].tables
        stale = [key for key, table in _read_all().items() if table != wanted[key]]
        for service, database in _databases().items():
            tables = {key[1]: wanted[key] for key in stale if key[0] == service}
            if tables:
                _replace_rows(database, tables)
        _latest.update(wanted)
        for file in _mail_files() - _marks[name].mail_files:
            file.unlink()
        _may_have_work.clear()
        _let_timers_rest()
        _empty_caches()


def _wait_for_rest(deadline: float) -> None:
    while any(database.busy for database in _databases().values()) or not _are_events_handled():
        assert time.monotonic() < deadline, "The services do not come to rest."
        time.sleep(0.02)


def _let_timers_rest() -> None:
    for database in _databases().values():
        database.written_at = -math.inf


def _databases() -> dict[str, Database]:
    return {service: feed.database for service, feed in local_bus.BUS.feeds.items()}


@contextmanager
def _cursor(database: Database) -> Iterator[Any]:
    with closing(database.engine.raw_connection()) as connection:
        yield connection.cursor()
        connection.commit()


def _query(database: Database, statement: str) -> list[tuple]:
    with _cursor(database) as cursor:
        cursor.execute(statement)
        return list(cursor.fetchall())


def _are_events_handled() -> bool:
    # A handler commits its own events before it moves its cursor, so the cursors are read first.
    databases = _databases()
    cursors = [
        _query(database, "SELECT source, position FROM cursor") for database in databases.values()
    ]
    ends = {service: _query(database, FEED_END)[0] for service, database in databases.items()}
    is_read = all(ends[source][0] == position for own in cursors for source, position in own)
    return is_read and not any(waiting for _, waiting in ends.values())


@cache
def _table_names(database: Database) -> list[str]:
    """PostgreSQL also lists the feed's partitions, whose rows the feed itself shows."""
    names = inspect(database.engine).get_table_names()
    return [name for name in names if "alembic" not in name and name in Base.metadata.tables]


@cache
def _stored_columns(name: str) -> str:
    """List a table's columns for SQL, without the generated ones, which cannot be inserted."""
    columns = Base.metadata.tables[name].c
    return ", ".join(f'"{column.name}"' for column in columns if column.computed is None)


def _read_all() -> dict[tuple[str, str], Table]:
    for service, database in _databases().items():
        if database.engine.url not in _committed:
            continue
        _committed.discard(database.engine.url)
        for name, raw in _read_raw(database).items():
            if (service, name) not in _latest or _latest[service, name].raw != raw:
                _latest[service, name] = Table(raw, _read_typed(database, name))
                if name not in NO_WORK_FOR_JOBS:
                    _may_have_work.add(service)
    return dict(_latest)


def _read_raw(database: Database) -> dict[str, list[tuple]]:
    names = _table_names(database)
    if database.is_sqlite:
        with _cursor(database) as cursor:
            return {
                name: cursor.execute(f'SELECT {_stored_columns(name)} FROM "{name}"').fetchall()
                for name in names
            }
    tables: dict[str, list[tuple]] = {name: [] for name in names}
    selects = [f"""SELECT '{name}', whole::text FROM "{name}" AS whole""" for name in names]
    for name, row in _query(database, " UNION ALL ".join(selects)):
        tables[name].append((row,))
    return tables


def _read_typed(database: Database, name: str) -> list[Row]:
    """A number that the database counts up is left out, since PostgreSQL's never goes back."""
    table = Base.metadata.tables[name]
    columns = [column for column in table.c if column is not table.autoincrement_column]
    with database.engine.connect() as connection:
        return [dict(row) for row in connection.execute(select(*columns or table.c)).mappings()]


def _only_in(table: Table, other: Table) -> list[Row]:
    unmatched = list(other.rows)
    rows = []
    for row in table.rows:
        if row in unmatched:
            unmatched.remove(row)
        else:
            rows.append(row)
    return rows


def _replace_rows(database: Database, tables: dict[str, Table]) -> None:
    """Foreign keys and triggers are off meanwhile, or they would spread or refuse a deletion."""
    with _cursor(database) as cursor:
        (_replace_in_sqlite if database.is_sqlite else _replace_in_postgresql)(cursor, tables)


def _replace_in_sqlite(cursor: Any, tables: dict[str, Table]) -> None:
    cursor.executescript("PRAGMA foreign_keys=OFF; BEGIN IMMEDIATE")
    for name, table in tables.items():
        triggers = cursor.execute(SQLITE_TRIGGERS, [name]).fetchall()
        for trigger, _ in triggers:
            cursor.execute(f'DROP TRIGGER "{trigger}"')
        cursor.execute(f'DELETE FROM "{name}"')
        if table.raw:
            places = ", ".join("?" * len(table.raw[0]))
            insert = f'INSERT INTO "{name}" ({_stored_columns(name)}) VALUES ({places})'
            cursor.executemany(insert, table.raw)
        for _, definition in triggers:
            cursor.execute(definition)
    cursor.executescript("PRAGMA foreign_keys=ON")  # A script begins with a commit.


def _replace_in_postgresql(cursor: Any, tables: dict[str, Table]) -> None:
    cursor.execute("SET LOCAL session_replication_role = replica")
    for name, table in tables.items():
        cursor.execute(f'DELETE FROM "{name}"')
        columns = _stored_columns(name)
        rows = f'SELECT {columns} FROM unnest(%s::text[]::"{name}"[])'
        texts = [text for (text,) in table.raw]
        cursor.execute(f'INSERT INTO "{name}" ({columns}) OVERRIDING SYSTEM VALUE {rows}', [texts])


def _empty_caches() -> None:
    import_module("services.campaign.campaigns.topics")._cached_topics.clear()
    import_module("services.membership.member_details.vocabulary")._cached.clear()
    for database in _databases().values():
        database.commits += 1  # The goal board's cache follows this count.
    for container in job_control.containers():
        for extension in container.extensions:
            if hasattr(extension, "units"):
                extension.units.invalidate()
            if getattr(extension, "attr_name", None) == "page_cache":
                extension.setup()


def _mail_files() -> set[Path]:
    return set(Path(environ["SAMTAL_HOME"]).glob("mailbox/new/*"))


def _read_mail(file: Path) -> Row:
    message = message_from_bytes(file.read_bytes(), policy=policy.default)
    body = message.get_body(("plain",))
    text = body.get_content() if body else None
    return {"to": str(message["To"]), "subject": str(message["Subject"]), "text": text}
