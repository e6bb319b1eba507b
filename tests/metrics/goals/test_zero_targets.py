from datetime import date

import pytest

from infra.database import Database
from infra.programme.tree import Node, Tree
from services.metrics.goals.pace import Period
from services.metrics.goals.programme import GOALS
from services.metrics.goals.scoreboard import GoalReader
from services.metrics.goals.targets.use_cases import set_target


@pytest.mark.parametrize("key", ["members_recruited", "members_left", "members_total"])
def test_zero_target_is_shown_as_none(database: Database, key: str) -> None:
    """A target of zero also overrides the programme's default target."""
    tree = Tree([Node("SE", "Partiet", "party", None, None, True, date(1900, 1, 1))])
    with database.transaction() as session:
        for local in (False, True):
            set_target(session, GOALS[key], 2023, "SE", 0, local=local, author="anna")
        reader = GoalReader(session, tree, Period(2023, date(2024, 1, 1)))
        (goal,) = reader.goals(["SE"], GOALS[key])["SE"]
    assert goal.status == "no_target"
    assert goal.target is None
    assert goal.local_target is None
