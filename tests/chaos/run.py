"""Injects faults at random times under traffic, then verifies all counters."""

import threading
import time
from collections import Counter
from collections.abc import Callable, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import partial
from random import Random

from tests.chaos import copies, mail_traffic
from tests.chaos.faults.fault import ALONE, Fault
from tests.chaos.stage import Stage
from tests.chaos.traffic import Traffic
from tests.chaos.truth import Difference, Truth, lost_and_double
from tests.chaos.watch import Watch
from tests.support.process import eventually

SETTLED = 180.0
USUAL_BACKLOG = 500
"""The most messages that wait in the queues when no fault is being caught up."""


@dataclass(frozen=True)
class Injection:
    """The timings of one injected fault, or of two concurrent faults, in seconds.

    The `publishing` and `counting` fields hold the longest pause in each activity. The `after_*`
    fields hold the time from the end of the fault until each activity resumed.
    """

    name: str
    lasted: float
    publishing: float
    counting: float
    after_publishing: float
    after_counting: float
    too_long: str | None


@dataclass
class Outcome:
    """The results of a chaos run."""

    seed: int
    injections: list[Injection] = field(default_factory=list)
    differences: list[Difference] = field(default_factory=list)
    complaints: list[str] = field(default_factory=list)
    events: int = 0
    asked: tuple[int, int] = (0, 0)
    offered_again: int = 0
    nodes_restarted: int = 0
    dead_letters_expected: int = 0
    dead_letters_found: int = 0
    deliveries: Counter[str] = field(default_factory=Counter)
    received_twice: int = 0
    catch_up: float = 0.0
    lasted: float = 0.0

    @property
    def lost_and_double(self) -> tuple[int, int]:
        """The numbers of lost and double-counted items in the party-wide counters."""
        return lost_and_double(self.differences)

    @property
    def good(self) -> bool:
        """Whether all counters are correct and no other check failed."""
        return not self.differences and not self.complaints


def schedule(faults: Sequence[Fault], count: int, chance: Random) -> list[list[Fault]]:
    """Return a random plan of `count` faults, using each kind about equally often.

    Each step in the plan is a list of one fault, or of two faults to inject concurrently.
    """
    bag: list[Fault] = []
    while len(bag) < count:
        bag += chance.sample(faults, len(faults))
    plan: list[list[Fault]] = []
    for fault in bag[:count]:
        beside = plan[-1] if plan else []
        families = {fault.family, *(other.family for other in beside)}
        fits = len(beside) == 1 and len(families) == 2 and ALONE not in families
        if fits and chance.random() < 0.25:
            beside.append(fault)
        else:
            plan.append([fault])
    return plan


def inject(
    stage: Stage, watch: Watch, faults: Sequence[Fault], chance: Random, pace: float
) -> Injection:
    """Inject the faults concurrently, wait for recovery, and return the timings."""
    start = time.monotonic()
    _all_at_once([partial(fault.inject, stage, _own(chance), pace) for fault in faults])
    end = time.monotonic()
    stage.restart_crashed()
    name = " + ".join(sorted(fault.name for fault in faults))
    watch.await_progress(f"after {name}", 120)
    now = time.monotonic()
    first = partial(watch.first_after, start=end)
    gap = partial(watch.longest_gap, start=start, end=now)
    actual = Injection(
        name,
        end - start,
        gap("publishing"),
        gap("counting"),
        first("publishing"),
        first("counting"),
        None,
    )
    return actual if len(faults) > 1 else _judged(actual, faults[0])


def verify_counters(
    stage: Stage, truth: Truth, outcome: Outcome, units: Sequence[str] = ()
) -> None:
    """Wait until all events are handled, then verify the counters of the units, or of all."""
    start = time.monotonic()
    with suppress(AssertionError):
        stage.settle(SETTLED)
        if stage.has_lost_events:
            copies.await_losses(stage)
            stage.settle(SETTLED)
        outcome.catch_up = time.monotonic() - start
    if not outcome.catch_up:
        outcome.complaints.append(f"not caught up after {SETTLED:g} s")
    stage.restart_crashed()
    _compare_dead_letters(stage, outcome)
    outcome.differences = truth.differences(stage.board, units)
    owed = stage.get("training", "/obligations/summary?unit=SE")
    expected = 2 * len(truth.member_ids) + _count_other_obligations(stage)
    if sum(owed[status] for status in STATUSES) != expected:
        outcome.complaints.append(f"training should have {expected} obligations, but has {owed}")
    outcome.complaints += copies.mistakes(stage)
    outcome.events = sum(
        stage.get(name, "/events?limit=1")["head"] for name in ("membership", "campaign")
    )
    outcome.offered_again = stage.offered_again
    outcome.nodes_restarted = stage.nodes_restarted
    outcome.complaints += stage.complaints


def verify_mail(stage: Stage, writer: mail_traffic.Correspondent, outcome: Outcome) -> None:
    """Wait until all mail is sent, then verify every delivery. Run after `verify_counters`."""
    mail_traffic.make_postdated_mail_due(stage)
    deliveries = mail_traffic.settled_deliveries(stage, SETTLED)
    copies = mail_traffic.received(stage)
    outcome.deliveries = Counter(state for _, state in deliveries)
    outcome.received_twice = sum(count > 1 for count in copies.values())
    outcome.complaints += mail_traffic.mistakes(writer.due, deliveries, copies)


STATUSES = ("open", "met", "met_late", "overdue", "cancelled")


def under_faults(
    stage: Stage,
    watch: Watch,
    busy: Traffic,
    plan: Sequence[Sequence[Fault]],
    outcome: Outcome,
    chance: Random,
    pace: float,
    tell: Callable[[Injection], None],
) -> None:
    """Inject the planned faults in order, with a random pause before each step.

    A fault with a time limit waits for the backlog of the one before, which it would be blamed for.
    So does a fault of the broker, which needs a working cluster to begin.
    """
    stage.reporters = busy.reporters
    for faults in plan:
        if any(fault.limit or fault.after or fault.family == "broker" for fault in faults):
            eventually(lambda: stage.waiting() < USUAL_BACKLOG, "the backlog is gone", SETTLED)
        time.sleep(chance.uniform(0.2, 2.0) * pace)
        busy.check()
        result = inject(stage, watch, faults, chance, pace)
        outcome.injections.append(result)
        if result.too_long:
            outcome.complaints.append(f"{result.name}: {result.too_long}")
        tell(result)


def until(events: int, truth: Truth, busy: Traffic, seconds: float = 1800.0) -> None:
    """Send traffic at full speed until the run has produced the given number of events."""
    busy.hurry()

    def enough() -> bool:
        busy.check()
        return truth.events >= events

    eventually(enough, f"{events} events", seconds)


def _count_other_obligations(stage: Stage) -> int:
    """Count the obligations for elected offices, and those of members whom a failover lost."""
    lost = ",".join(stage.lost_member_ids)
    where = f"kind = 'leader_education' OR member_id = ANY('{{{lost}}}')"
    return int(
        stage.database.execute(
            f"SELECT count(*) FROM obligation WHERE {where}", database="training"
        )
    )


def _all_at_once(works: Sequence[Callable[[], None]]) -> None:
    failed: list[BaseException] = []

    def guarded(work: Callable[[], None]) -> None:
        try:
            work()
        except BaseException as error:
            failed.append(error)

    threads = [threading.Thread(target=guarded, args=(work,), daemon=True) for work in works]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    if failed:
        raise failed[0]


def _own(chance: Random) -> Random:
    return Random(chance.getrandbits(64))


def _judged(found: Injection, fault: Fault) -> Injection:
    wrong = None
    for what in ("publishing", "counting"):
        gap = getattr(found, what)
        first = getattr(found, f"after_{what}")
        if fault.limit is not None and gap > fault.limit:
            wrong = f"no {what} for {gap:.1f} s, more than {fault.limit:g} s"
        if fault.after is not None and first > fault.after:
            wrong = f"no {what} until {first:.1f} s after, more than {fault.after:g} s"
    return replace(found, too_long=wrong)


def _compare_dead_letters(stage: Stage, outcome: Outcome) -> None:
    actual = stage.dead_letters()
    expected = stage.expected_dead_letters
    outcome.dead_letters_expected = len(expected)
    outcome.dead_letters_found = len(actual)
    for digest in sorted(actual.keys() - expected):
        outcome.complaints.append(f"a dead letter that nobody sent: {actual[digest][:300]}")
    if expected - actual.keys():
        outcome.complaints.append(f"{len(expected - actual.keys())} dead letters are missing")
