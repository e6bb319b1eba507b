"""Logs: one JSON line per event, or readable text on a terminal. They hold no personal data.

Every line has timestamp, level, event, service and replica. Lines of a request or an event also
have its correlation_id, causation_id, caller and unit. Each event is explained in
docs/operating/monitor.md.
"""

import logging
import sys
from collections.abc import MutableMapping
from functools import partial
from typing import Any

import orjson
import structlog
from structlog.dev import ConsoleRenderer, plain_traceback
from structlog.processors import ExceptionRenderer, JSONRenderer

from infra import clock, context
from infra.observability import telemetry
from infra.observability.log_dedup import LogDeduplicator

# Tracebacks omit local variables, which may hold personal data.
TRACEBACKS = ExceptionRenderer(structlog.tracebacks.ExceptionDictTransformer(show_locals=False))
ERRORS_ONLY = ("nameko", "eventlet", "amqp", "kombu", "alembic", "sqlalchemy", "urllib3")
DEDUPLICATOR = LogDeduplicator()

log = structlog.get_logger(__name__)


def setup(level: str, form: str, replica: str, service: str | None = None) -> None:
    """Send every log line of this process to standard error.

    `form` is the log format: "json", "text" or "auto". "auto" means text on a terminal and JSON
    elsewhere. `service` is the service name for lines logged outside any request, event or job.
    """
    as_text = form == "text" or (form == "auto" and sys.stderr.isatty())
    renderers: list[Any] = [TRACEBACKS, JSONRenderer(_dumps)]
    if as_text:
        renderers = [
            ConsoleRenderer(colors=sys.stderr.isatty(), exception_formatter=plain_traceback)
        ]
    structlog.configure(
        processors=[partial(_add_context, replica, service), DEDUPLICATOR, *renderers],
        wrapper_class=structlog.make_filtering_bound_logger(level),
        logger_factory=lambda *_: StderrLogger(),
        cache_logger_on_first_use=True,
    )
    _redirect_library_logs()


class StderrLogger:
    """Writes lines to standard error. Lines that cannot be written are counted and dropped."""

    def msg(self, line: str) -> None:
        try:
            sys.stderr.write(line + "\n")
            sys.stderr.flush()
        except OSError:
            telemetry.LOG_WRITE_FAILURES.inc()

    debug = info = warning = error = critical = msg


def _add_context(
    replica: str, service: str | None, _logger: Any, method: str, line: MutableMapping[str, Any]
) -> MutableMapping[str, Any]:
    """Add the timestamp, replica and request context to a log line."""
    about = context.current()
    fields = {
        "timestamp": clock.rfc3339(clock.now()),
        "level": method,
        "event": line["event"],
        "service": about.service or service,
        "replica": replica,
        "correlation_id": about.correlation_id,
        "causation_id": about.causation_id,
        "caller": about.caller,
        "unit": about.unit,
        **line,
    }
    return {name: value for name, value in fields.items() if value is not None}


class StdlibLogHandler(logging.Handler):
    """Forwards library warnings and errors to structlog as `library_warned`."""

    def emit(self, record: logging.LogRecord) -> None:
        error = record.exc_info[1] if record.exc_info else None
        fields = {"logger": record.name, "message": record.getMessage()[:500], "exc_info": error}
        if record.levelno < logging.ERROR:
            log.warning("library_warned", **fields)
        else:
            log.error("library_warned", **fields)


def _redirect_library_logs() -> None:
    logging.captureWarnings(True)
    root = logging.getLogger()
    root.handlers = [StdlibLogHandler()]
    root.setLevel(logging.WARNING)
    for name in ERRORS_ONLY:
        logging.getLogger(name).setLevel(logging.ERROR)


def _dumps(event: dict[str, Any], **_: Any) -> str:
    return orjson.dumps(event, default=str).decode()
