"""Converts libraries' logs, warnings and printed output to log lines without personal data."""

import io
import logging
import sys
import warnings
from contextlib import AbstractContextManager, redirect_stderr
from logging.handlers import BufferingHandler
from typing import Any

import structlog

from infra.core.errors import ConfigError

ERRORS_ONLY = ("nameko", "eventlet", "amqp", "kombu", "alembic", "sqlalchemy", "urllib3")
MAX_MESSAGE_LENGTH = 500

log = structlog.get_logger(__name__)


def forward() -> None:
    """Start sending standard library logging, warnings and uncaught errors to Samtal's log."""
    root = logging.getLogger()
    for handler in root.handlers:
        # `samtal.main` buffers these during imports, before any personal data is read.
        if isinstance(handler, BufferingHandler):
            for record in handler.buffer:
                _log_record(record, record.getMessage())
    root.handlers = [RecordHandler()]
    root.setLevel(logging.WARNING)
    for name in ERRORS_ONLY:
        logging.getLogger(name).setLevel(logging.ERROR)
    # pika logs six errors for one failed connection, and then raises the error, which we report.
    logging.getLogger("pika").setLevel(logging.CRITICAL)
    warnings.showwarning = _log_warning
    sys.excepthook = lambda _type, error, _traceback: _log_uncaught(error)
    sys.unraisablehook = lambda unraisable: _log_uncaught(unraisable.exc_value)


def capture_prints() -> AbstractContextManager[Any]:
    """Log what is printed to standard error during the block."""
    return redirect_stderr(PrintLogger())


class RecordHandler(logging.Handler):
    def emit(self, record: logging.LogRecord) -> None:
        # The arguments can be personal data, so the placeholders stay unfilled.
        is_template = isinstance(record.msg, str)
        _log_record(record, record.msg if is_template else type(record.msg).__name__)


class PrintLogger(io.StringIO):
    """A replacement for standard error that logs what is printed, such as thread tracebacks."""

    _last_error: BaseException | None = None

    def write(self, text: str) -> int:
        error = sys.exception()
        if error is None:
            if message := text.strip()[:MAX_MESSAGE_LENGTH]:
                log.warning("library_warned", logger="stderr", message=message)
        elif isinstance(error, ConfigError):
            pass  # A service refuses to start, and the command ends with this error's sentence.
        elif error is not self._last_error:
            # A traceback arrives in many pieces, and includes the exception's text.
            self._last_error = error
            _log_uncaught(error)
        return len(text)


def _log_record(record: logging.LogRecord, message: str) -> None:
    error = record.exc_info[1] if record.exc_info else None
    fields = {"logger": record.name, "message": message[:MAX_MESSAGE_LENGTH], "exc_info": error}
    if record.levelno < logging.ERROR:
        log.warning("library_warned", **fields)
    else:
        log.error("library_warned", **fields)


def _log_warning(
    message: object,
    category: type[Warning],
    filename: str,
    lineno: int,
    file: object = None,
    line: object = None,
) -> None:
    """Log where a warning was raised, but not its message, which may contain personal data."""
    place = f"{filename}:{lineno}: {category.__name__}"
    log.warning("library_warned", logger="py.warnings", message=place)


def _log_uncaught(error: BaseException | None) -> None:
    log.error("thread_failed", exc_info=error)
