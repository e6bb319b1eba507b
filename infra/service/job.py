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
    """Run the method every `interval_seconds`, and also at startup if `at_start` is set.

    The method does one small batch of work and returns whether more is left. Requests are served
    between batches. After a database error, the job continues at its next run.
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
