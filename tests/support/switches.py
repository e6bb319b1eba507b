"""Counts how often long-running code pauses to let other requests run."""

from collections.abc import Iterator
from contextlib import contextmanager
from unittest.mock import Mock, patch


@contextmanager
def count_switches() -> Iterator[Mock]:
    """Yield a mock that counts how often `in_chunks` pauses to let other requests run."""
    with patch("infra.core.chunks.time") as time:
        yield time.sleep
