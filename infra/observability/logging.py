"""Logs: one JSON line per event, or readable text on a terminal. They hold no personal data.

Every line has timestamp, level, event, service and replica. Lines of a request or an event also
have its correlation_id, causation_id, caller and unit. Each event is explained in
docs/operating/monitor.md.
"""

import sys
import traceback
from collections.abc import MutableMapping
from functools import partial
from typing import Any, TextIO

import orjson
import structlog
from structlog.dev import ConsoleRenderer
from structlog.processors import ExceptionRenderer, JSONRenderer

from infra import clock, context
from infra.observability import library_output, telemetry
from infra.observability.log_dedup import LogDeduplicator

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
            ExceptionRenderer(lambda exc_info: _format_traceback(exc_info[1])),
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

    debug = info = warning = error = critical = msg


def _add_context(
    replica: str, service: str, _logger: Any, method: str, line: MutableMapping[str, Any]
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


def _format_traceback(error: BaseException | None) -> str:
    """Return the frames, type and error code of an exception and of its causes.

    The texts are left out. They can quote personal data, such as a duplicate key.
    """
    parts: dict[int, str] = {}
    while error is not None and id(error) not in parts:
        frames = "".join(traceback.format_tb(error.__traceback__))
        codes = [getattr(error, name, None) for name in ("pgcode", "sqlite_errorname", "errno")]
        code = "".join(f" [{each}]" for each in codes if each)
        parts[id(error)] = f"{frames}{type(error).__module__}.{type(error).__qualname__}{code}"
        error = error.__cause__ or (None if error.__suppress_context__ else error.__context__)
    return "\nwhich led to:\n".join(reversed(parts.values()))


def _dumps(event: dict[str, Any], **_: Any) -> str:
    return orjson.dumps(event, default=str).decode()
