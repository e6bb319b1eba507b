"""Runs the `samtal` command under libfaketime, optionally with a deliberate bug.

The first argument names the bug, which the chaos suite is expected to detect. For example, `python
-m tests.chaos.command no-marks run metrics` runs the metrics service with the "no-marks" bug.
"""

import sys
from collections.abc import Callable, Sequence
from datetime import timedelta
from typing import Any

from eventlet.hubs import poll
from sqlalchemy.orm import Session

import infra.startup.runner  # noqa: F401  it patches the standard library, so it comes first
from infra.events import inbox
from infra.events.event import Event
from infra.events.subscription import Message
from infra.rabbitmq.deliveries import Deliveries
from samtal.main import main
from services.mail.deliveries import use_cases as deliveries
from services.mail.deliveries.models import Delivery


def sleep_as_before() -> None:
    """Make the event loop sleep by calling `select.select`.

    The usual `time.sleep` does not work under libfaketime.
    """
    poll.time.sleep = lambda seconds: poll.select.select([], [], [], seconds)


def hurry_mail() -> None:
    """Shorten mail's waits, so that they also run out during a short fault."""
    deliveries.LEASE = deliveries.SENDING_LIMIT = deliveries.FIRST_RETRY = timedelta(seconds=2)


def no_marks() -> None:
    """Inject a bug that treats duplicate events as new."""
    marking = inbox.mark_handled

    def mark(session: Session, subscription: str, events: Sequence[Event[Any]]) -> list[Event[Any]]:
        marking(session, subscription, events)
        return list(events)

    inbox.mark_handled = mark


def ack_first() -> None:
    """Inject a bug that acknowledges messages before handling them."""
    take, acknowledge = Deliveries.take, Deliveries.acknowledge

    def take_and_acknowledge(self: Deliveries, limit: int, timeout: float) -> list[Message]:
        if messages := take(self, limit, timeout):
            acknowledge(self)
        return messages

    Deliveries.take = take_and_acknowledge  # type: ignore[method-assign]
    Deliveries.acknowledge = lambda _: None  # type: ignore[method-assign]


def send_again() -> None:
    """Inject a bug that repeats a message which may have been sent."""
    settling = deliveries.settle

    def settle(session: Session, delivery: Delivery, state: str, reason: str | None) -> None:
        settling(session, delivery, "waiting" if state == "unknown" else state, reason)

    deliveries.settle = settle


MUTATIONS: dict[str, Callable[[], None]] = {
    "as-promised": lambda: None,
    "no-marks": no_marks,
    "ack-first": ack_first,
    "send-again": send_again,
}


if __name__ == "__main__":
    sleep_as_before()
    hurry_mail()
    MUTATIONS[sys.argv.pop(1)]()
    main()
