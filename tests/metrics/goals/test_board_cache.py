"""Tests the expiry, background refresh and invalidation of the goal board cache."""

from typing import Any

import pytest

from infra.database import BACKGROUND, Database
from services.metrics.goals.board_cache import BoardCache, CachePolicy
from tests.support.process import eventually

LONG = CachePolicy(60.0, 60.0)
RENEWED = CachePolicy(0.0, 60.0)


class CountingCache:
    """A board cache whose loader returns the number of times it has been called."""

    def __init__(self, database: Database) -> None:
        self.loads, self.error = 0, False
        self.boards = BoardCache(database)

    def load(self) -> int:
        self.loads += 1
        if self.error:
            raise RuntimeError
        return self.loads

    def get(self, which: str = "SE", policy: CachePolicy = LONG) -> int:
        return self.boards.get(which, self.load, policy)


@pytest.fixture
def cache(database: Database) -> CountingCache:
    return CountingCache(database)


def commit(database: Database, **noted: Any) -> None:
    with database.transaction() as session:
        session.info.update(noted)


def test_fresh_board_is_served_from_cache(cache: CountingCache) -> None:
    assert [cache.get(which) for which in ("SE", "SE", "skane")] == [1, 1, 2]


def test_expired_board_is_reloaded_synchronously(cache: CountingCache) -> None:
    assert [cache.get(policy=CachePolicy(0.0, 0.0)) for _ in range(2)] == [1, 2]


def test_stale_board_is_served_during_background_refresh(cache: CountingCache) -> None:
    cache.get(policy=RENEWED)
    assert cache.get(policy=RENEWED) == 1
    eventually(lambda: cache.get(policy=RENEWED) > 1, "the new one is given")


def test_cache_can_be_configured_to_refresh_after_each_event(
    database: Database, cache: CountingCache
) -> None:
    following = LONG._replace(follows_events=True)
    cache.get(policy=following)
    assert cache.get(policy=following) == 1
    commit(database, **{BACKGROUND: True})
    assert cache.get(policy=following) == 1
    eventually(lambda: cache.get(policy=following) == 2, "the new one is given")


def test_commit_invalidates_cached_board(database: Database, cache: CountingCache) -> None:
    def make_beside_a_change() -> int:
        commit(database)
        return cache.load()

    cache.get()
    commit(database)
    # A commit during the load may be missing from the result, so that result must not be reused.
    assert cache.boards.get("SE", make_beside_a_change, LONG) == 2
    assert cache.get() == 3


def test_commit_by_event_handler_does_not_invalidate_cache(
    database: Database, cache: CountingCache
) -> None:
    cache.get()
    commit(database, **{BACKGROUND: True})
    assert cache.get() == 1
    cache.boards.invalidate()
    assert cache.get() == 2


def test_failed_refresh_raises_error_on_later_request(cache: CountingCache) -> None:
    cache.get(policy=RENEWED)
    cache.error = True
    cache.get(policy=RENEWED)

    def fails() -> bool:
        try:
            cache.get(policy=RENEWED)
        except RuntimeError:
            return True
        return False

    eventually(fails, "the error is told")


def test_slow_read_does_not_overwrite_newer_board(cache: CountingCache) -> None:
    def make_slowly() -> int:
        assert cache.get() == 1
        return 0

    cache.boards.get("SE", make_slowly, LONG)
    assert cache.get() == 1
