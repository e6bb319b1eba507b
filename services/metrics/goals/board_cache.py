"""Caches goal boards, which every open overview asks for every two seconds."""

import time
from dataclasses import dataclass
from threading import Thread

from sqlalchemy import bindparam, func, select

from infra.database import Database
from infra.domain.organisation import units
from infra.localisation import clock
from services.metrics.counting.board_versions import ALL_UNITS, BoardVersion
from services.metrics.counting.unit_merges import MergedUnit
from services.metrics.goals.board import GoalReader
from services.metrics.goals.pace import Period
from services.metrics.goals.schemas import Board

FRESH_SECONDS = 0.05
"""After this time, a request starts a check of the board's version in the background."""

MAX_UNCHECKED_SECONDS = 0.25
"""After this time, a request waits for the check."""

MAX_AGE_SECONDS = 60.0
"""After this time, a board is read again, since manual SQL sets no versions."""

MAX_BOARDS = 1000

# Merged units are included, because a late report for one can change its successor's target.
VERSIONS = select(units.VERSION.scalar_subquery(), func.sum(BoardVersion.version)).where(
    BoardVersion.unit.in_([bindparam("unit"), ALL_UNITS])
    | BoardVersion.unit.in_(select(MergedUnit.unit))
)


@dataclass
class CacheEntry:
    board: Board
    version: tuple[object, ...]
    read_at: float
    checked_at: float
    changes: int
    is_refreshing: bool = False


class BoardCache:
    """Keeps each board until its version or the date changes. The check takes one statement.

    Requests that come close together share a check, unless this process has meanwhile committed
    something outside an event handler. A board has all goals, whatever its reader may see.
    """

    def __init__(self, database: Database) -> None:
        self._database = database
        self._tree = units.VersionCache(units.load_tree)
        self._entries: dict[tuple[str, Period], CacheEntry] = {}
        self._invalidations = 0

    def get(self, unit: str, period: Period) -> Board:
        entry = self._entries.get((unit, period))
        if entry is None or entry.changes != self._changes():
            return self._check(unit, period)
        unchecked_seconds = time.monotonic() - entry.checked_at
        if unchecked_seconds >= MAX_UNCHECKED_SECONDS:
            return self._check(unit, period)
        if unchecked_seconds >= FRESH_SECONDS and not entry.is_refreshing:
            entry.is_refreshing = True
            Thread(target=self._refresh, args=(unit, period), daemon=True).start()
        return entry.board

    def invalidate(self) -> None:
        """Make each board's next request check its version, even if a check is in progress."""
        self._invalidations += 1

    def _changes(self) -> int:
        return self._database.commits + self._invalidations

    def _check(self, unit: str, period: Period) -> Board:
        key = (unit, period)
        now = time.monotonic()
        changes = self._changes()
        with self._database.read_only() as session:
            # The version is read first, so that the next check notices a commit during the read.
            version = (clock.today(), *session.execute(VERSIONS, {"unit": unit}).one())
            known = self._entries.get(key)
            if known and known.version == version and now - known.read_at < MAX_AGE_SECONDS:
                board = known.board
                read_at = known.read_at
            else:
                reader = GoalReader(session, self._tree.get(session), period)
                board = reader.board(unit)
                read_at = now
        # A slow read must not overwrite the result of a read that started later.
        if key not in self._entries or self._entries[key].checked_at < now:
            self._entries[key] = CacheEntry(board, version, read_at, now, changes)
        if len(self._entries) > MAX_BOARDS:
            del self._entries[next(iter(self._entries))]
        return board

    def _refresh(self, unit: str, period: Period) -> None:
        try:
            self._check(unit, period)
        except Exception:
            # Drop the entry, so that the next request reads synchronously and sees the error.
            self._entries.pop((unit, period), None)
