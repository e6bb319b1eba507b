"""Tests FairSemaphore's limit, first-in-first-out order and timeouts."""

from concurrent.futures import Future, ThreadPoolExecutor
from threading import Event

import pytest
from sqlalchemy.exc import TimeoutError as PoolTimeout

from infra.database.fair_semaphore import FairSemaphore
from tests.support.process import eventually


class Crowd:
    """Starts threads that acquire the semaphore, in an order that the test controls."""

    def __init__(self, turns: FairSemaphore) -> None:
        self.turns = turns
        self.served: list[int] = []
        self.pool = ThreadPoolExecutor(20)

    def ask(self, number: int, leave: Event) -> "Future[None]":
        waiting = len(self.turns._waiting)
        future = self.pool.submit(self._stay, number, leave)
        eventually(
            lambda: number in self.served or len(self.turns._waiting) > waiting, "it is in line"
        )
        return future

    def _stay(self, number: int, leave: Event) -> None:
        with self.turns.acquire():
            self.served.append(number)
            leave.wait(90)


def test_waiters_are_served_in_arrival_order() -> None:
    crowd = Crowd(FairSemaphore(1))
    leave = [Event() for _ in range(8)]
    futures = [crowd.ask(number, leave[number]) for number in range(8)]
    for number in range(8):
        leave[number].set()
        futures[number].result(90)
    assert crowd.served == list(range(8))


def test_semaphore_admits_no_more_than_its_limit() -> None:
    crowd = Crowd(FairSemaphore(3))
    leave = Event()
    futures = [crowd.ask(number, leave) for number in range(5)]
    assert crowd.served == [0, 1, 2]
    leave.set()
    for future in futures:
        future.result(90)
    assert sorted(crowd.served) == [0, 1, 2, 3, 4]


def test_timed_out_waiter_does_not_leak_a_slot() -> None:
    turns = FairSemaphore(1, timeout=0.05)
    crowd = Crowd(turns)
    leave = Event()
    first = crowd.ask(1, leave)
    for _ in range(3):
        with pytest.raises(PoolTimeout), turns.acquire():
            raise AssertionError("there was no turn")
    leave.set()
    first.result(90)
    with turns.acquire():
        crowd.served.append(2)
    assert crowd.served == [1, 2]
