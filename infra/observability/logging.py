"""Logs: one JSON line per event, or readable text on a terminal. They hold no personal data.

Every line has timestamp, level, event, service and replica. Lines of a request or an event also
have its correlation_id, causation_id, caller and caller_unit, and its trace_id if tracing is on.
Each event is explained in samtal/monitoring/log_events.csv.
"""

import sys
from collections.abc import MutableMapping
from functools import partial
from typing import Any, TextIO

import orjson
import structlog
from structlog.dev import ConsoleRenderer
from structlog.processors import ExceptionRenderer, JSONRenderer

from infra import tracing
from infra.localisation import clock
from infra.observability import library_output, telemetry
from infra.observability.error_text import format_traceback
from infra.observability.log_dedup import LogDeduplicator
from infra.security import context

DEDUPLICATOR = LogDeduplicator()


def setup(level: str, form: str, replica: str, service: str) -> None:
    """Send every log line of this process to standard error.

    `form` is the log format: "json", "text" or "auto". "auto" means text on a terminal and JSON
    elsewhere. `service` is the process's name, for lines logged outside any request, event or job.
    """
    as_text = form == "text" or (form == "auto" and sys.stderr.isatty())
    renderer = ConsoleRenderer(colors=sys.stderr.isatty()) if as_text else JSONRenderer(_dumps)
    logger = StreamLogger(sys.stderr)
    structlog.configure(
        processors=[
            partial(_add_context, replica, service),
            DEDUPLICATOR,
            ExceptionRenderer(lambda exc_info: format_traceback(exc_info[1])),
            renderer,
        ],
        wrapper_class=structlog.make_filtering_bound_logger(level),
        logger_factory=lambda *_: logger,
        cache_logger_on_first_use=True,
    )
    library_output.forward()


class StreamLogger:
    """Writes lines to a stream. Lines that cannot be written are counted and dropped."""

    def __init__(self, stream: TextIO) -> None:
        self._stream = stream

    def msg(self, line: str) -> None:
        try:
            self._stream.write(line + "\n")
            self._stream.flush()
        except OSError:
            telemetry.LOG_WRITE_FAILURES.inc()

    debug = msg
    info = msg
    warning = msg
    error = msg
    critical = msg


def _add_context(
    replica: str, service: str, _logger: Any, method: str, line: MutableMapping[str, Any]
) -> MutableMapping[str, Any]:
    about = context.current()
    fields = {
        "timestamp": clock.rfc3339(clock.now()),
        "level": method,
        "event": line["event"],
        "service": about.service or service,
        "replica": replica,
        "correlation_id": about.correlation_id,
        "trace_id": tracing.trace_id(about.traceparent),
        "causation_id": about.causation_id,
        "caller": about.logged_as,
        "caller_unit": about.unit,
        **line,
    }
    return {name: value for name, value in fields.items() if value is not None}


def _dumps(event: dict[str, Any], **_: Any) -> str:
    return orjson.dumps(event, default=str).decode()
