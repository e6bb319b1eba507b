"""The `@job` decorator, which runs a service method on a timer."""

from collections.abc import Callable
from functools import wraps
from typing import Any

import structlog
from eventlet import sleep
from nameko.timer import timer

from infra.database import DATABASE_ERRORS

log = structlog.get_logger(__name__)


def job(
    interval_seconds: int, *, at_start: bool = True
) -> Callable[[Callable[[Any], bool]], Callable[[Any], None]]:
    """Decorate a service method so that it runs on a timer.

    If `at_start` is true, the job also runs at startup.

    The method must do one small batch of work. It returns True to be called again for the next
    batch. Requests are served between batches. After a database error, the job waits for the next
    timer tick.
    """

    def register(do_piece: Callable[[Any], bool]) -> Callable[[Any], None]:
        @wraps(do_piece)
        def run(service: Any) -> None:
            try:
                while do_piece(service):
                    sleep(0)
            except DATABASE_ERRORS as error:
                log.warning(
                    "database_connection_lost", service=service.name, error=type(error).__name__
                )

        registered: Callable[[Any], None] = timer(interval=interval_seconds, eager=at_start)(run)
        return registered

    return register
