"""One seed of the collisions, which `tests/chaos/collisions` describes."""

from pathlib import Path

import pytest

from tests.chaos.collisions.run import arena
from tests.chaos.collisions.workers import STEPS

pytestmark = [pytest.mark.timeout(900), pytest.mark.servers("postgresql", "rabbitmq")]
SEED = 1


def test_colliding_workers_cause_no_deadlock_and_break_no_rule(tmp_path: Path) -> None:
    with arena(tmp_path) as started:
        result = started.run(SEED)

    assert result.complaints == []
    # Which requests are refused depends on the timing, but a run of refusals would show nothing.
    assert len(result.accepted) > len(STEPS) / 2
