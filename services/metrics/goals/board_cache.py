"""Caches goal boards, which every open overview asks for every two seconds.

Reading a board takes many statements, but checking its version takes one. A cached board is
therefore reused for as long as a check finds the same version and the same date.

Requests that come close together also share a check, within the time limits below. The exception
is that this process has just committed a request, such as a new target. The next read then checks
at once, so that the officer sees their own change.
"""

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

# A board's version has two parts: the unit tree's version, and the sum of the rows below. Each row
# gets a new random number when it changes, so the sum changes too. The rows are those of the unit,
# of ALL_UNITS, and of merged units, since a late report for one can change its successor's target.
VERSIONS = select(units.VERSION.scalar_subquery(), func.sum(BoardVersion.version)).where(
    BoardVersion.unit.in_([bindparam("unit"), ALL_UNITS])
    | BoardVersion.unit.in_(select(MergedUnit.unit))
)


@dataclass
class CacheEntry:
    board: Board
    version: tuple[object, ...]
    read_at: float
    """When the board was read, according to `time.monotonic()`."""
    checked_at: float
    """When the latest check of its version began."""
    local_changes: int
    """The result of `_count_local_changes` when that check began."""
    is_refreshing: bool = False


class BoardCache:
    """The boards of one process. A board has all goals, whatever its reader may see."""

    def __init__(self, database: Database) -> None:
        self._database = database
        self._tree = units.VersionCache(units.load_tree)
        self._entries: dict[tuple[str, Period], CacheEntry] = {}
        self._invalidations = 0

    def get(self, unit: str, period: Period) -> Board:
        entry = self._entries.get((unit, period))
        if entry is None or entry.local_changes != self._count_local_changes():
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

    def _count_local_changes(self) -> int:
        """Return a number that rises whenever this process must check its boards at once.

        `commits` leaves out background transactions, such as those of event handlers.
        """
        return self._database.commits + self._invalidations

    def _check(self, unit: str, period: Period) -> Board:
        """Check the board's version, read the board again if necessary, and cache the result."""
        key = (unit, period)
        started_at = time.monotonic()
        local_changes = self._count_local_changes()
        with self._database.read_only() as session:
            # The version is read first, so that the next check notices a commit during the read.
            version = (clock.today(), *session.execute(VERSIONS, {"unit": unit}).one())
            known = self._entries.get(key)
            if known and known.version == version and started_at - known.read_at < MAX_AGE_SECONDS:
                board = known.board
                read_at = known.read_at
            else:
                reader = GoalReader(session, self._tree.get(session), period)
                board = reader.board(unit)
                read_at = started_at
        # A slow read must not overwrite the result of a read that started later.
        if key not in self._entries or self._entries[key].checked_at < started_at:
            self._entries[key] = CacheEntry(board, version, read_at, started_at, local_changes)
        if len(self._entries) > MAX_BOARDS:
            oldest_key = next(iter(self._entries))
            del self._entries[oldest_key]
        return board

    def _refresh(self, unit: str, period: Period) -> None:
        try:
            self._check(unit, period)
        except Exception:
            # Drop the entry, so that the next request reads synchronously and sees the error.
            self._entries.pop((unit, period), None)
