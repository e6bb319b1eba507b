"""Splits long work, so that it does not block the event loop."""

import time
from collections.abc import Iterable, Iterator
from itertools import islice
from typing import TypeVar

Item = TypeVar("Item")


def in_chunks(items: Iterable[Item], size: int) -> Iterator[list[Item]]:
    """Yield the items in chunks, and let other requests run between chunks.

    If the caller has an open transaction, its locks stay held during these pauses. On SQLite, those
    locks block all other writes in the service.
    """
    remaining = iter(items)
    chunk = list(islice(remaining, size))
    while chunk:
        yield chunk
        if chunk := list(islice(remaining, size)):
            # In a service, eventlet's `sleep` switches to another green thread.
            time.sleep(0)
