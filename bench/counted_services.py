"""Runs `samtal`, and appends the statements and commits of each piece of work to BENCH_WORK_FILE.

A piece of work is a nameko worker, a batch of received events, or a round of the relay. Polling is
left out, so that the counts do not depend on how long a measurement takes: a request, a job or a
round counts only if it changes a row, and `job_control` pauses the infrequent jobs.
"""

# This import patches the standard library for eventlet, so it must be the first.
import samtal.installation.runner  # noqa: F401

# isort: split
import os
import threading
from collections.abc import Callable
from pathlib import Path
from typing import Any

from nameko.containers import ServiceContainer
from sqlalchemy import Engine, event

from infra.events.relay import Relay
from infra.events.subscription import Subscription
from infra.service.event_handlers import EventHandler
from infra.transport.rpc.entrypoint import RpcEntrypoint
from samtal.main import main
from tests.support import job_control


class Work(threading.local):
    """What the current green thread has done since its piece of work began."""

    statements = 0
    commits = 0
    has_written = False


work = Work()


@event.listens_for(Engine, "after_cursor_execute")
def count_statement(_connection: object, cursor: Any, *_: object) -> None:
    work.statements += 1
    is_write = cursor.statusmessage.startswith(("INSERT", "UPDATE", "DELETE"))
    work.has_written |= is_write and cursor.rowcount > 0


@event.listens_for(Engine, "commit")
def count_commit(_connection: object) -> None:
    work.commits += 1


def record_calls(owner: type, method: str, is_caused: Callable[..., bool]) -> None:
    """Record each call of the method that writes, or for whose arguments `is_caused` is true."""
    original = getattr(owner, method)

    def recorded(*arguments: Any) -> Any:
        work.statements = 0
        work.commits = 0
        work.has_written = False
        try:
            return original(*arguments)
        finally:
            if work.has_written or is_caused(*arguments):
                with Path(os.environ["BENCH_WORK_FILE"]).open("a", encoding="utf-8") as file:
                    file.write(f"{work.statements} {work.commits}\n")

    setattr(owner, method, recorded)


def is_for_other_work(_container: object, worker: Any, _handle_result: object) -> bool:
    """Whether the worker answers a call or handles events, neither of which is polling."""
    return isinstance(worker.entrypoint, RpcEntrypoint | EventHandler)


if __name__ == "__main__":
    record_calls(ServiceContainer, "_run_worker", is_for_other_work)
    record_calls(Subscription, "handle", lambda *_: True)
    record_calls(Relay, "round", lambda *_: False)
    job_control.install()
    main()
