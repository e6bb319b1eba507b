"""Counts how often code yields control to other requests."""

from collections.abc import Iterator
from contextlib import contextmanager
from unittest.mock import Mock, patch


@contextmanager
def count_switches() -> Iterator[Mock]:
    """Yield a mock whose `call_count` is the number of times `in_chunks` yielded control."""
    with patch("infra.chunks.time") as time:
        yield time.sleep
