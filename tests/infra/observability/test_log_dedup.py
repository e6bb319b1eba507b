"""Tests that a repeated warning is logged once and then counted."""

from collections.abc import Iterator
from typing import Any

import pytest
import structlog

from infra.observability.log_dedup import LogDeduplicator

Lines = list[dict[str, Any]]


@pytest.fixture
def deduplicator() -> LogDeduplicator:
    return LogDeduplicator()


@pytest.fixture
def written(deduplicator: LogDeduplicator) -> Iterator[Lines]:
    """Captures the log lines that pass the deduplicator."""
    lines: Lines = []

    def write(_logger: Any, method: str, line: Any) -> Any:
        lines.append({"level": method, **line})
        raise structlog.DropEvent

    previous = structlog.get_config()
    structlog.configure([deduplicator, write], cache_logger_on_first_use=False)
    yield lines
    structlog.configure(**previous)


def refuse(times: int, **about: Any) -> None:
    for number in range(times):
        structlog.get_logger().warning(
            "request_answered", status=503, correlation_id=number, **about
        )


def test_repeated_warning_is_logged_once_then_counted(
    deduplicator: LogDeduplicator, written: Lines
) -> None:
    refuse(1000, service="campaign")
    assert [line["correlation_id"] for line in written] == [0]
    deduplicator.log_repeats()
    counted = {
        "level": "warning",
        "event": "request_answered",
        "service": "campaign",
        "status": 503,
    }
    # The summary lists the request ids, so that an operator can find a request that a user reports.
    first = list(range(1, 101))
    assert written[1:] == [{**counted, "times": 999, "correlation_ids": first}]


def test_warning_is_logged_again_after_a_quiet_interval(
    deduplicator: LogDeduplicator, written: Lines
) -> None:
    refuse(2)
    deduplicator.log_repeats()
    refuse(1)
    deduplicator.log_repeats()
    assert [line.get("times") for line in written] == [None, 1, 1]
    deduplicator.log_repeats()
    refuse(1)
    assert len(written) == 4
    assert "times" not in written[3]


def fail(text: str) -> None:
    """Log an exception: ZeroDivisionError if the text is an integer, else ValueError."""
    try:
        number = int(text)
        print(number / 0)
    except ValueError:
        structlog.get_logger().exception("request_failed")
    except ZeroDivisionError as error:
        structlog.get_logger().error("request_failed", exc_info=error)


def test_different_services_and_errors_are_counted_separately(written: Lines) -> None:
    refuse(2, service="campaign")
    refuse(2, service="training")
    for _ in range(2):
        fail("no number")
        fail("1")
    assert [line["event"] for line in written] == ["request_answered"] * 2 + ["request_failed"] * 2


def test_info_lines_and_outage_warnings_are_never_dropped(written: Lines) -> None:
    log = structlog.get_logger()
    for _ in range(3):
        log.info("request_answered", status=200)
        log.warning("outage_started")
        log.info("outage_ended")
    assert len(written) == 9


def test_warning_about_something_else_is_no_repeat(written: Lines) -> None:
    log = structlog.get_logger()
    for name in ("backup", "certificate"):
        log.warning("watcher_job_failed", job=name)
        log.warning("status_changed", problems=[name])
    assert len(written) == 4


def test_repeat_about_an_event_loses_only_its_traceback(written: Lines) -> None:
    for name in "ab":
        structlog.get_logger().warning("failed", correlation_ids=[name], exc_info=KeyError())
    assert [line["correlation_ids"] for line in written] == [["a"], ["b"]]
    assert ["exc_info" in line for line in written] == [True, False]
