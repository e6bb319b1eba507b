"""Counts how often code lets other requests run."""

from collections.abc import Iterator
from contextlib import contextmanager
from unittest.mock import Mock, patch


@contextmanager
def count_switches() -> Iterator[Mock]:
    """Its `call_count` is how often `in_chunks` has let other requests run."""
    with patch("infra.chunks.time") as time:
        yield time.sleep
