"""Deduplicates repeated warnings.

The first occurrence is logged in full. Repeats are logged as a count, once a minute. A line about
particular events, which has `correlation_ids`, is needed for tracing and loses only its traceback.
"""

import sys
from collections.abc import MutableMapping
from dataclasses import dataclass, field
from types import TracebackType
from typing import Any

import structlog

Key = tuple[tuple[str, Any], ...]

KEY_FIELDS = (
    "service",
    "subscription",
    "source",
    "type",
    "status",
    "logger",
    "message",
    "webhook",
    "exhausted",
    "code",
    "job",
    "operation",
    "kind",
    "problem",
    "reason",
)
"""Log lines that differ in any of these fields are counted separately."""

MAX_CORRELATIONS = 100
"""The maximum number of correlation ids listed with a repeat count."""

STATE_EVENTS = frozenset({"outage_started", "outage_continued", "status_changed"})
"""The warnings that are never deduplicated, because each one reports a dependency's state."""


@dataclass
class Repeats:
    """The repeat count of a log line, and the correlation ids of the first repeats."""

    times: int = 0
    correlation_ids: list[str] = field(default_factory=list)


class LogDeduplicator:
    """A structlog processor that counts repeated warnings and errors.

    `log_repeats` must be called every minute.
    """

    def __init__(self) -> None:
        self._repeats: dict[tuple[str, str, Key], Repeats] = {}

    def __call__(self, _logger: Any, method: str, line: MutableMapping[str, Any]) -> Any:
        """Pass the line through, or raise DropEvent if it is a repeat."""
        if method in ("info", "debug") or line["event"] in STATE_EVENTS:
            return line
        is_summary_of_repeats = "times" in line
        if is_summary_of_repeats:
            return line
        fields = tuple((name, line[name]) for name in KEY_FIELDS if name in line)
        key = (method, line["event"], (*fields, ("fault", _raised_at(line.get("exc_info")))))
        repeats = self._repeats.get(key)
        if repeats is None:
            self._repeats[key] = Repeats()
            return line
        # A line with the plural field traces particular events, so only its traceback is dropped.
        if "correlation_ids" in line:
            line.pop("exc_info", None)
            return line
        repeats.times += 1
        correlation_id = line.get("correlation_id")
        has_room = len(repeats.correlation_ids) < MAX_CORRELATIONS
        if correlation_id and has_room and correlation_id not in repeats.correlation_ids:
            repeats.correlation_ids.append(correlation_id)
        raise structlog.DropEvent

    def log_repeats(self) -> None:
        """Log how often each warning was repeated, and forget the warnings that were not."""
        all_repeats = self._repeats
        self._repeats = {}
        for key, repeats in all_repeats.items():
            if repeats.times:
                self._repeats[key] = Repeats()
                method, event, key_fields = key
                fields = {name: value for name, value in key_fields if value is not None}
                if repeats.correlation_ids:
                    fields["correlation_ids"] = repeats.correlation_ids
                getattr(structlog.get_logger(), method)(event, times=repeats.times, **fields)


def _raised_at(error: object) -> str | None:
    """Return the `file:line` where an exception was raised, to distinguish errors."""
    raised = sys.exc_info()[1] if error is True else error
    trace: TracebackType | None = getattr(raised, "__traceback__", None)
    if trace is None:
        return None
    while trace.tb_next is not None:
        trace = trace.tb_next
    return f"{trace.tb_frame.f_code.co_filename.rpartition('/')[2]}:{trace.tb_lineno}"
