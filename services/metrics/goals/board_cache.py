"""A short-lived cache for goal boards (dashboards of a unit's goals), which many read at once."""

import time
from collections.abc import Callable, Hashable
from dataclasses import dataclass
from threading import Thread
from typing import Any, NamedTuple, TypeVar

from infra.database import BACKGROUND, Database

T = TypeVar("T")


class CachePolicy(NamedTuple):
    """How long a value is served from the cache.

    A value older than `fresh_seconds` is still served, but is refreshed in the background. A value
    older than `max_age_seconds` is not served, so the request waits for a new value. If
    `follows_events` is true, handling any event also marks the value for a background refresh.
    """

    fresh_seconds: float
    max_age_seconds: float
    follows_events: bool = False


FAST_CHANGING = CachePolicy(0.05, 0.25, follows_events=True)
"""The cache policy for values that any event can change.

The time limits are short because this process does not see events that other replicas handle.
"""

SLOW_CHANGING = CachePolicy(0.5, 1.0)


@dataclass
class CacheEntry:
    value: Any
    policy: CachePolicy
    started: float
    changes: int
    handled: int
    is_refreshing: bool = False

    @property
    def age(self) -> float:
        return time.monotonic() - self.started


class BoardCache:
    """Caches goal boards (dashboards of a unit's goals) and their inputs, by key.

    A database commit in this process invalidates all entries, unless an event handler made it.
    Changes made by event handlers become visible when an entry is refreshed under its CachePolicy,
    or after a call to `invalidate`.
    """

    def __init__(self, database: Database) -> None:
        self._database = database
        self._entries: dict[Hashable, CacheEntry] = {}
        self._invalidations = 0
        self._handled = 0
        database.after_commit(BACKGROUND, self._count_handled)

    def get(self, key: Hashable, read: Callable[[], T], policy: CachePolicy) -> T:
        entry = self._entries.get(key)
        if entry is None or entry.age >= policy.max_age_seconds or entry.changes != self._changes():
            return self._read(key, read, policy)
        is_behind = policy.follows_events and entry.handled != self._handled
        if (is_behind or entry.age >= policy.fresh_seconds) and not entry.is_refreshing:
            entry.is_refreshing = True
            Thread(target=self._refresh, args=(key, read, policy), daemon=True).start()
        value: T = entry.value
        return value

    def invalidate(self) -> None:
        """Invalidate all entries, including reads that are still in progress."""
        self._invalidations += 1

    def _count_handled(self) -> None:
        self._handled += 1

    def _changes(self) -> int:
        return self._database.commits + self._invalidations

    def _read(self, key: Hashable, read: Callable[[], T], policy: CachePolicy) -> T:
        entry = CacheEntry(None, policy, time.monotonic(), self._changes(), self._handled)
        entry.value = value = read()
        self._entries = {
            other: known
            for other, known in self._entries.items()
            if known.age < known.policy.max_age_seconds
        }
        # A slow read must not overwrite the result of a read that started later.
        if key not in self._entries or self._entries[key].started < entry.started:
            self._entries[key] = entry
        return value

    def _refresh(self, key: Hashable, read: Callable[[], Any], policy: CachePolicy) -> None:
        try:
            self._read(key, read, policy)
        except Exception:
            # Drop the entry, so that the next request reads synchronously and sees the error.
            self._entries.pop(key, None)
