"""Faults of the mail server, of the way to it, and of the mail service while it sends."""

import signal
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from random import Random
from subprocess import Popen

from tests.chaos.faults.fault import ALONE, Fault, keep_active
from tests.chaos.faults.network import apply_fault
from tests.chaos.proxy import Proxy, Withheld, withheld
from tests.chaos.stage import Stage
from tests.servers.smtp import ACCEPTED
from tests.support.process import eventually

ACCEPTANCE = Withheld("broker", b"", ACCEPTED.encode())
IN_DOUBT = "SELECT id FROM delivery WHERE state IN ('sending', 'unknown')"


def kill_server(stage: Stage, chance: Random, pace: float) -> None:
    """Kill the mail server, and start it again shortly afterwards."""
    stage.smtp.stop()
    keep_active(chance, pace, 0.0, 6.0)
    stage.smtp.start()


def freeze_server(stage: Stage, chance: Random, pace: float) -> None:
    """Freeze the mail server, which keeps its connections open."""
    with _frozen(stage.smtp.process):
        keep_active(chance, pace, 2.0, 10.0)


def cut_unanswered(stage: Stage, chance: Random, pace: float) -> None:
    """Cut the connection when the server has a message, and the sender does not know it."""
    with withheld([stage.to_smtp], ACCEPTANCE):
        stage.to_smtp.cut()
    keep_active(chance, pace, 0.0, 2.0)
    stage.to_smtp.heal()


def kill_unanswered(stage: Stage, chance: Random, pace: float) -> None:
    """Kill the mail service when the server has a message, and the service does not know it."""
    with withheld([stage.to_smtp], ACCEPTANCE):
        stage.kill(stage.running["mail"])
    keep_active(chance, pace, 0.0, 2.0)
    stage.start("mail")


def freeze_service(stage: Stage, chance: Random, pace: float) -> None:
    """Freeze the mail service, while a second replica takes over what it had claimed."""
    other = stage.replica("mail")
    with _sending_slowly(stage), _frozen(stage.running["mail"].process):
        stage.to_smtp.heal()
        keep_active(chance, pace, 4.0, 12.0)
    keep_active(chance, pace, 1.0, 4.0)
    stage.stop(other)


def stop_service(stage: Stage, chance: Random, pace: float) -> None:
    """Stop the mail service gracefully while it sends. That must leave no message in doubt."""
    before = _in_doubt(stage)
    with _sending_slowly(stage):
        stage.stop(stage.running["mail"])
    if left := _in_doubt(stage) - before:
        stage.complaints.append(f"a graceful stop left {len(left)} messages in doubt")
    keep_active(chance, pace, 0.0, 2.0)
    stage.start("mail")


def _in_doubt(stage: Stage) -> set[str]:
    return set(stage.database.execute(IN_DOUBT, database="mail").split())


@contextmanager
def _sending_slowly(stage: Stage) -> Iterator[None]:
    """Slow the way to the mail server. The block starts when a message has just arrived."""
    stage.to_smtp.delay(0.1)
    try:
        count = len(stage.smtp.received())
        eventually(lambda: len(stage.smtp.received()) > count, "a message arrives")
        yield
    finally:
        stage.to_smtp.heal()


@contextmanager
def _frozen(process: Popen[bytes]) -> Iterator[None]:
    process.send_signal(signal.SIGSTOP)
    try:
        yield
    finally:
        process.send_signal(signal.SIGCONT)


FAULTS = [
    Fault("kill-smtp", "smtp", kill_server),
    Fault("freeze-smtp", "smtp", freeze_server),
    Fault("cut-smtp", "smtp", partial(apply_fault, lambda s: [s.to_smtp], Proxy.cut, (0.1, 5.0))),
    Fault("cut-smtp-unanswered", "services", cut_unanswered),
    Fault("kill-mail-unanswered", "services", kill_unanswered),
    Fault("freeze-mail", "services", freeze_service),
    Fault("stop-mail", ALONE, stop_service),
]
