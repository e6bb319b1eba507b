"""Keeps rendered pages briefly, so that a link which spreads widely overloads no service."""

from collections.abc import Callable, Hashable
from dataclasses import dataclass, field
from math import inf
from threading import Lock
from time import monotonic
from typing import Generic, TypeVar

FRESH_SECONDS = 3.0

STALE_SECONDS = 10.0
"""How long an expired page is still served while another request renders it again."""

MAX_PAGES = 300

Page = TypeVar("Page")


@dataclass
class _Entry(Generic[Page]):
    page: Page | None = None
    expires_at: float = -inf
    lock: Lock = field(default_factory=Lock)


class PageCache(Generic[Page]):
    """Holds the most recently requested pages. Only one request at a time renders a given page."""

    def __init__(self) -> None:
        self._entries: dict[Hashable, _Entry[Page]] = {}

    def get(self, key: Hashable, render: Callable[[], Page]) -> Page:
        """Return the page for `key`, and call `render` first if it is missing or has expired."""
        entry = self._entries.pop(key, _Entry())
        self._entries[key] = entry
        if len(self._entries) > MAX_PAGES:
            # A request for an invented id leaves an empty entry, which must not push out a page.
            empty = (
                old
                for old, cached_entry in self._entries.items()
                if cached_entry.page is None and old != key
            )
            del self._entries[next(empty, next(iter(self._entries)))]
        is_recent = monotonic() < entry.expires_at + STALE_SECONDS
        if entry.page is not None and entry.lock.locked() and is_recent:
            return entry.page
        with entry.lock:
            if entry.page is None or monotonic() >= entry.expires_at:
                entry.page = render()
                entry.expires_at = monotonic() + FRESH_SECONDS
            return entry.page

    def clear(self) -> None:
        self._entries.clear()
