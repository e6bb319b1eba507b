"""Faults that destroy data: a purged queue, a standby that lags, and a restored dump."""

import signal
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from random import Random

from infra.config import SERVICES
from tests.chaos.faults.fault import ALONE, Fault, keep_active
from tests.chaos.stage import Stage
from tests.chaos.traffic import Appointer, Reporter, traffic
from tests.chaos.truth import Truth
from tests.support.process import eventually


def purge(stage: Stage, chance: Random, pace: float) -> None:
    """Purge a service's queue. The service is stopped meanwhile, so that events collect there."""
    _await_dead_letters(stage)
    name = chance.choice(SERVICES)
    stage.stop(stage.running[name])
    keep_active(chance, pace, 1.0, 4.0)
    stage.broker.ctl("purge_queue", f"{name}.subscription")
    stage.start(name)


def fail_over(stage: Stage, chance: Random, pace: float) -> None:
    """Fail over to a standby that lacks the last seconds.

    The usual clients pause during those seconds, and others write instead. The run therefore
    knows exactly which accepted writes were lost, and still expects all the others.

    One service handles older events during the lag, so the failover undoes its work. Two others
    receive the lost events only after the failover. So does mail, because it would repeat any
    message that it sent during the lag.

    A role is corrected during the lag and ended afterwards. It must end in every service, although
    some have the lost correction.
    """
    _await_dead_letters(stage)
    undone, *misled = chance.sample(("access", "metrics", "training"), 3)
    registrar = next(reporter for reporter in stage.reporters if isinstance(reporter, Appointer))
    with ExitStack() as until_promotion, ExitStack() as until_lag:
        until_lag.enter_context(_frozen(stage, undone))
        keep_active(chance, pace, 0.5, 2.0)
        for reporter in stage.reporters:
            until_promotion.enter_context(reporter.turn)
        secretary = registrar.appoint_secretary()
        for name in (*misled, "mail"):
            until_promotion.enter_context(_frozen(stage, name))
        with stage.database.failover():
            until_lag.close()
            registrar.correct_roles(secretary)
            lost = Truth()
            seed = chance.getrandbits(64)
            appointer = Appointer(stage.urls, stage.token, lost, seed, "treasurer")
            with traffic(stage.urls, stage.token, lost, seed, appointer):
                keep_active(chance, pace, 1.0, 4.0)
            stage.lost_member_ids |= lost.member_ids
    with registrar.turn:
        registrar.end_roles(secretary)
    stage.has_lost_events = True


def restore_publisher(stage: Stage, chance: Random, pace: float) -> None:
    """Restore campaign alone from a dump, after metrics has counted later reports.

    No command is run. The usual clients pause meanwhile, so the run expects every report of theirs,
    and none of the lost ones, whose positions the next reports reuse.
    """
    with ExitStack() as paused:
        for reporter in stage.reporters:
            paused.enter_context(reporter.turn)
        stage.settle()
        with stage.database.restored_from_dump("campaign"):
            lost = Reporter(stage.urls, stage.token, Truth(), chance.getrandbits(64))
            for _ in range(chance.randint(10, 40)):
                lost.report_on("2026-03-10")
            stage.settle()
            stage.stop(stage.running["campaign"])
        stage.start("campaign")
    stage.has_lost_events = True


def _await_dead_letters(stage: Stage) -> None:
    """Wait until an earlier fault's malformed messages are stored, since no feed has them."""
    eventually(
        lambda: stage.expected_dead_letters <= stage.dead_letters().keys(),
        "dead letters are stored",
    )


@contextmanager
def _frozen(stage: Stage, name: str) -> Iterator[None]:
    stage.running[name].process.send_signal(signal.SIGSTOP)
    try:
        yield
    finally:
        stage.running[name].process.send_signal(signal.SIGCONT)


FAULTS = [
    Fault("purge-queue", ALONE, purge),
    Fault("fail-over", ALONE, fail_over),
    Fault("restore-publisher", ALONE, restore_publisher),
]
