"""Splits long work, so that it does not block the event loop."""

import time
from collections.abc import Iterable, Iterator
from itertools import chain, islice
from typing import TypeVar

Item = TypeVar("Item")


def in_chunks(items: Iterable[Item], size: int) -> Iterator[list[Item]]:
    """The items in order, in lists of at most `size`. Other requests run between two lists.

    A transaction keeps its locks meanwhile. On SQLite, the service's other writers wait for it.
    """
    remaining = iter(items)
    chunk = list(islice(remaining, size))
    while chunk:
        yield chunk
        if chunk := list(islice(remaining, size)):
            # In a service, eventlet's `sleep` switches to another green thread.
            time.sleep(0)


def one_by_one(items: Iterable[Item], per_yield: int = 1) -> Iterator[Item]:
    """The items in order. Other requests run after every `per_yield` of them."""
    return chain.from_iterable(in_chunks(items, per_yield))
