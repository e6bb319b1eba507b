"""Runs the `samtal` command with the stage's clock, and optionally with a deliberate bug.

The fork server runs this file. The first argument names the bug, which the chaos suite is expected
to detect. For example, `no-markers run metrics` runs the metrics service with the "no-markers" bug.
"""

import math
import os
import sys
import time
from collections.abc import Callable, Sequence
from datetime import timedelta
from pathlib import Path
from typing import Any

import eventlet
import time_machine
from sqlalchemy.orm import Session

from infra.events import feed_repair, inbox
from infra.events.event import Event
from infra.events.subscription import Message
from infra.transport.rabbitmq.deliveries import Deliveries
from samtal.main import main
from services.mail.messages import deliveries
from services.mail.messages.deliveries import Delivery
from tests.chaos.clock import FILE_VARIABLE
from tests.chaos.collisions import races
from tests.support import own_counter


def follow_clock() -> None:
    """Shift the time of day as the stage's clock says. Monotonic time stays, as on a machine."""
    file = Path(os.environ[FILE_VARIABLE])
    hours = 0
    traveller = time_machine.travel(time.time()).start()
    while True:
        previous = hours
        hours = int(file.read_text())
        traveller.shift(timedelta(hours=hours - previous))
        eventlet.sleep(0.25)


def hurry_mail() -> None:
    """Shorten mail's waits, so that they also run out during a short fault."""
    short_wait = timedelta(seconds=2)
    deliveries.LEASE = short_wait
    deliveries.SENDING_TIMEOUT = short_wait
    deliveries.FIRST_RETRY = short_wait


def no_markers() -> None:
    """Inject a bug that treats duplicate events as new."""
    marking = inbox.mark_processed

    def mark(session: Session, subscription: str, events: Sequence[Event[Any]]) -> list[Event[Any]]:
        marking(session, subscription, events)
        return list(events)

    inbox.mark_processed = mark


def ack_first() -> None:
    """Inject a bug that acknowledges messages before handling them, and never repairs gaps."""
    feed_repair.GRACE_SECONDS = math.inf
    take = Deliveries.take
    acknowledge = Deliveries.acknowledge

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
    "no-markers": no_markers,
    "ack-first": ack_first,
    "send-again": send_again,
}


if __name__ == "__main__":
    eventlet.spawn(follow_clock)
    hurry_mail()
    if races.VARIABLE in os.environ:
        races.widen()
    own_counter.add_goal()
    MUTATIONS[sys.argv.pop(1)]()
    main()
