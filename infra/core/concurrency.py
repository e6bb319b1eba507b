"""Time limits and background calls, so that no service has to import eventlet.

For sleeping, locks and threads, use the standard library, which eventlet patches in a service.
"""

from collections.abc import Callable
from contextlib import AbstractContextManager
from typing import TypeVar

import eventlet

Result = TypeVar("Result")


class Timeout(BaseException):
    """A time limit was reached. It is no Exception, so that libraries do not catch it."""


def time_limit(
    seconds: float, error: BaseException | type[BaseException] = Timeout
) -> AbstractContextManager[object]:
    """Raise `error` inside the block, at the place where it waits, once `seconds` have passed."""
    limit: AbstractContextManager[object] = eventlet.Timeout(seconds, error)
    return limit


def call_in_background(function: Callable[[], Result]) -> Callable[[], Result]:
    """Start `function` in another green thread, and return a function that waits for its result."""
    wait_for_result: Callable[[], Result] = eventlet.spawn(function).wait
    return wait_for_result
