"""Runs Samtal with a clock that a test moves, and with jobs that run only when the test asks.

    python -m tests.support.moved_clock run membership campaign ...

A POST to the port in TEST_CLOCK_PORT moves the clock to the Unix time in the body, and is answered
once every job has run. This is much faster than restarting the services for each new date.
"""

import os
from collections.abc import Callable
from datetime import UTC, datetime
from importlib import import_module
from typing import Any

PORT_VARIABLE = "TEST_CLOCK_PORT"
START_VARIABLE = "TEST_CLOCK_START"


def main() -> None:
    # This import applies eventlet's monkey patch, so it must come first.
    eventlet = import_module("samtal.installation.runner").eventlet
    traveller = import_module("time_machine").travel(float(os.environ[START_VARIABLE])).start()
    clock_leaps = import_module("infra.database.clock_leaps")
    jobs: list[Any] = []

    def register(job: Any) -> None:
        jobs.append(job)

    def move_and_run_jobs(request: dict[str, Any], respond: Callable[..., Any]) -> list[bytes]:
        traveller.move_to(float(request["wsgi.input"].read()))
        # The time has really passed, as an operator would confirm.
        for database in {job.resources.database for job in jobs}:
            with database.transaction() as session:
                clock_leaps.trust(session, datetime.now(UTC))
        for job in jobs:
            job.handle_timer_tick()
        respond("200 OK", [])
        return []

    import_module("infra.service.timers").Timer.start = register
    listener = eventlet.listen(("127.0.0.1", int(os.environ[PORT_VARIABLE])))
    serve = import_module("eventlet.wsgi").server
    eventlet.spawn(serve, listener, move_and_run_jobs, log_output=False)
    import_module("samtal.main").main()


if __name__ == "__main__":
    main()
