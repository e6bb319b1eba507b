"""Caches scoreboards, which every open overview asks for every two seconds.

A scoreboard is the data behind the goal board: one unit's goals and figures for one period. Its
version changes whenever anything that it shows does (see `counting/scoreboard_versions.py`).

Reading a scoreboard takes many statements, but checking its version takes one. A cached scoreboard
is therefore reused for as long as a check finds the same version and the same date.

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
from services.metrics.counting.scoreboard_versions import ALL_UNITS, ScoreboardVersion
from services.metrics.counting.unit_merges import MergedUnit
from services.metrics.goals.pace import Period
from services.metrics.goals.schemas import Scoreboard
from services.metrics.goals.scoreboard import GoalReader

FRESH_SECONDS = 0.05
"""After this time, a request starts a check of the scoreboard's version in the background."""

MAX_UNCHECKED_SECONDS = 0.25
"""After this time, a request waits for the check."""

MAX_AGE_SECONDS = 60.0
"""After this time, a scoreboard is read again, since manual SQL sets no versions."""

MAX_SCOREBOARDS = 1000

# A version has two parts: the unit tree's version, and the sum of the rows below. Each row
# gets a new random number when it changes, so the sum changes too. The rows are those of the unit,
# of ALL_UNITS, and of merged units, since a late report for one can change its successor's target.
VERSIONS = select(units.VERSION.scalar_subquery(), func.sum(ScoreboardVersion.version)).where(
    ScoreboardVersion.unit.in_([bindparam("unit"), ALL_UNITS])
    | ScoreboardVersion.unit.in_(select(MergedUnit.unit))
)


@dataclass
class CacheEntry:
    scoreboard: Scoreboard
    version: tuple[object, ...]
    read_at: float
    """When the scoreboard was read, according to `time.monotonic()`."""
    checked_at: float
    """When the latest check of its version began."""
    local_changes: int
    """The result of `_count_local_changes` when that check began."""
    is_refreshing: bool = False


class ScoreboardCache:
    """The scoreboards of one process. A scoreboard has all goals, whatever its reader may see."""

    def __init__(self, database: Database) -> None:
        self._database = database
        self._tree = units.VersionCache(units.load_tree)
        self._entries: dict[tuple[str, Period], CacheEntry] = {}
        self._invalidations = 0

    def get(self, unit: str, period: Period) -> Scoreboard:
        entry = self._entries.get((unit, period))
        if entry is None or entry.local_changes != self._count_local_changes():
            return self._check(unit, period)
        unchecked_seconds = time.monotonic() - entry.checked_at
        if unchecked_seconds >= MAX_UNCHECKED_SECONDS:
            return self._check(unit, period)
        if unchecked_seconds >= FRESH_SECONDS and not entry.is_refreshing:
            entry.is_refreshing = True
            Thread(target=self._refresh, args=(unit, period), daemon=True).start()
        return entry.scoreboard

    def invalidate(self) -> None:
        """Make each scoreboard's next request check its version, even if a check is in progress."""
        self._invalidations += 1

    def _count_local_changes(self) -> int:
        """Return a number that rises whenever this process must check its scoreboards at once.

        `commits` leaves out background transactions, such as those of event handlers.
        """
        return self._database.commits + self._invalidations

    def _check(self, unit: str, period: Period) -> Scoreboard:
        """Check the version, read the scoreboard again if necessary, and cache the result."""
        key = (unit, period)
        started_at = time.monotonic()
        local_changes = self._count_local_changes()
        with self._database.read_only() as session:
            # The version is read first, so that the next check notices a commit during the read.
            version = (clock.today(), *session.execute(VERSIONS, {"unit": unit}).one())
            known = self._entries.get(key)
            if known and known.version == version and started_at - known.read_at < MAX_AGE_SECONDS:
                scoreboard = known.scoreboard
                read_at = known.read_at
            else:
                reader = GoalReader(session, self._tree.get(session), period)
                scoreboard = reader.scoreboard(unit)
                read_at = started_at
        # A slow read must not overwrite the result of a read that started later.
        if key not in self._entries or self._entries[key].checked_at < started_at:
            self._entries[key] = CacheEntry(scoreboard, version, read_at, started_at, local_changes)
        if len(self._entries) > MAX_SCOREBOARDS:
            oldest_key = next(iter(self._entries))
            del self._entries[oldest_key]
        return scoreboard

    def _refresh(self, unit: str, period: Period) -> None:
        try:
            self._check(unit, period)
        except Exception:
            # Drop the entry, so that the next request reads synchronously and sees the error.
            self._entries.pop((unit, period), None)
