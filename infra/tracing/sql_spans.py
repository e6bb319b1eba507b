"""Records a span for each SQL statement and commit of a traced request, event or mail.

A span names only the statement's verb and tables, such as `UPDATE member`. Even without values, the
text could show that somebody's union was changed.

OpenTelemetry's instrumentation of SQLAlchemy does not fit. It records the text, and the database's
error messages, which quote values. It also starts a trace for each statement outside a trace, which
would show when a secret ballot was cast, and it leaves out commits.
"""

import re
from contextvars import ContextVar
from functools import cache

from sqlalchemy import Connection, Engine, event
from sqlalchemy.engine import ExceptionContext
from sqlalchemy.orm import Session

from infra import tracing
from infra.security import context
from infra.tracing import Span

QUOTED = re.compile(r"'[^']*'")
TARGET = re.compile(r"""\b(?:FROM|INTO|JOIN|UPDATE) "?([a-z_]\w*)\b(?![.(])|\b(pg_\w+)\(""")
"""A table, or one of PostgreSQL's functions, such as that which waits for an advisory lock."""

_running: ContextVar[Span] = ContextVar("sql_span", default=None)


def install(engine: Engine) -> None:
    """Trace an engine's statements. If tracing is off, add no listener, since each takes time."""
    if tracing.is_enabled():
        event.listen(engine, "before_cursor_execute", _start_statement)
        event.listen(engine, "after_cursor_execute", _finish)
        event.listen(engine, "commit", _start_commit)
        _listen_in_whole_process()


@cache
def _listen_in_whole_process() -> None:
    event.listen(Engine, "handle_error", _fail)
    event.listen(Session, "after_commit", _finish)  # An engine has no event for a commit's end.


def summarise(statement: str) -> str:
    """Return a statement's first word, followed by its tables."""
    text = QUOTED.sub("", statement)
    targets = dict.fromkeys(table or function for table, function in TARGET.findall(text))
    return " ".join([*text.split(maxsplit=1)[:1], *targets])


def _start_statement(connection: Connection, _cursor: object, statement: str, *_: object) -> None:
    if context.current().span is not None:
        span = tracing.start_step(summarise(statement))
        tracing.describe(span, attributes={"db.system.name": connection.dialect.name})
        _running.set(span)


def _start_commit(connection: Connection) -> None:
    _start_statement(connection, None, "COMMIT")


def _finish(*_: object) -> None:
    tracing.finish(_running.get())
    _running.set(None)


def _fail(failure: ExceptionContext) -> None:
    tracing.fail(_running.get(), type(failure.original_exception).__name__)
    _finish()
