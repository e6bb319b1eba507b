"""A short chaos run, plus checks that the suite detects deliberately injected bugs.

The tests share one platform and must run in order, because the injected bugs corrupt the counters
permanently.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from random import Random

import psycopg2
import pytest

from tests.chaos.faults import ALL, messages
from tests.chaos.faults.services import is_held_up
from tests.chaos.mail_traffic import Correspondent
from tests.chaos.report import line, table
from tests.chaos.run import Injection, Outcome, under_faults, verify_counters, verify_mail
from tests.chaos.stage import Stage, stage, watched
from tests.chaos.traffic import Appointer, traffic
from tests.chaos.truth import Difference, Truth, lost_and_double
from tests.samtal.in_process import operate
from tests.support.databases import is_published
from tests.support.process import eventually

pytestmark = [pytest.mark.timeout(1800), pytest.mark.servers("postgresql", "rabbitmq")]
SEED = 20_261_123
PACE = 0.3
PLAN = [
    ["kill-leader", "kill-unacknowledged", "twice", "freeze-smtp"],
    ["cut-database", "poison", "huge", "bad-headers", "kill-mail-unanswered"],
    ["cut-broker", "restart-database", "backwards", "kill-smtp"],
    ["clock-set-back", "kill-unconfirmed", "cut-smtp-unanswered"],
    ["rolling-restart"],
]


@dataclass
class Short:
    """The platform and the expected counter values, shared by all tests in this file."""

    stage: Stage
    truth: Truth

    def differences(self) -> list[Difference]:
        """Return the party-wide counters that differ from their expected values."""
        return self.truth.differences(self.stage.board, ["SE"])

    def is_published(self) -> bool:
        """Whether the producers have nothing left to publish."""
        return all(is_published(self.stage.database, name) for name in ("membership", "campaign"))

    def mutate(self, mutation: str | None) -> None:
        """Restart the metrics service with the named bug injected. None means no bug."""
        self.stage.stop(self.stage.running["metrics"])
        self.stage.mutation = mutation
        self.stage.start("metrics")


@pytest.fixture(scope="module")
def short(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Short]:
    with stage(tmp_path_factory.mktemp("chaos")) as platform:
        yield Short(platform, Truth())


def tell(done: Injection) -> None:
    """Print a fault's timings, which pytest shows if the test fails."""
    print(line(done))


def test_nothing_is_lost_or_counted_twice_under_faults(short: Short) -> None:
    outcome = Outcome(SEED)
    chance = Random(SEED)
    plan = [[ALL[name] for name in names] for names in PLAN]
    writer = Correspondent(short.stage, short.truth, SEED)
    appointer = Appointer(short.stage.urls, short.stage.token, short.truth, SEED)
    with (
        watched(short.stage) as watch,
        traffic(short.stage.urls, short.stage.token, short.truth, SEED, writer, appointer) as busy,
    ):
        under_faults(short.stage, watch, busy, plan, outcome, chance, PACE, tell)
        # Unlike the run in `verify_counters`, this one has the clients still working.
        operate(short.stage.running["metrics"], "verify")
    # Every event counts in the whole party, which is the first of these units.
    verify_counters(short.stage, short.truth, outcome, short.truth.units[::10])
    verify_mail(short.stage, writer, outcome)
    # Ignore time limits, which a busy machine can miss. `make chaos` checks them.
    outcome.complaints = [c for c in outcome.complaints if "more than" not in c]
    assert outcome.good, table(outcome)
    assert outcome.events > 500
    assert outcome.dead_letters_found == 9
    assert outcome.deliveries["sent"] > outcome.deliveries["unknown"] >= 2


def killed_while_counting(short: Short, seed: int) -> None:
    """Kill the metrics service while it waits for a database lock, then restart it.

    Pass a different seed on each call. A repeated seed would only send duplicate requests.
    """
    short.stage.settle()
    counting = psycopg2.connect(short.stage.database.url("metrics"))
    with counting.cursor() as cursor:
        cursor.execute("LOCK TABLE processed_events")
        with traffic(short.stage.urls, short.stage.token, short.truth, seed) as busy:
            eventually(lambda: busy.asked[0] > 20, "something is reported")
        eventually(lambda: is_held_up(cursor), "a transaction of metrics waits")
        eventually(short.is_published, "all is published")
        short.stage.kill(short.stage.running["metrics"])
    counting.close()
    short.stage.start("metrics")


def test_events_in_flight_during_kill_are_counted_after_restart(short: Short) -> None:
    killed_while_counting(short, SEED + 1)
    short.stage.settle()
    assert short.differences() == []


def test_chaos_suite_detects_lost_events(short: Short) -> None:
    short.mutate("ack-first")
    lost = 0
    attempts = 0
    while lost == 0 and attempts < 5:
        # Retry, because the lost batch might contain only events that affect no counter.
        attempts += 1
        killed_while_counting(short, SEED + 1 + attempts)
        eventually(lambda: short.stage.waiting() == 0, "the queues are empty")
        lost, _ = lost_and_double(short.differences())
    assert lost > 0


def test_suite_detects_double_counting_when_deduplication_is_disabled(short: Short) -> None:
    short.mutate("no-markers")
    messages.twice(short.stage, Random(SEED), PACE)
    eventually(lambda: lost_and_double(short.differences())[1] > 0, "doubles are noticed")
