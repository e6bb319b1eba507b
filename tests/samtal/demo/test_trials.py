from contextlib import closing
from datetime import date
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from sqlalchemy import select

from samtal.demo import members
from samtal.demo.plan import Plan
from samtal.demo.trials import trials
from services.membership.welcome.trials.models import Trial
from services.membership.welcome.trials.random_assignments import WELCOME_PERIOD
from services.membership.welcome.trials.use_cases import describe_trial
from tests.support.databases import new_database


@pytest.mark.parametrize(("scale", "verdict"), [(0.02, "too_few"), (0.25, "first")])
def test_finished_trial_is_stored_once_and_fits_the_party(
    tmp_path: Path, scale: float, verdict: str
) -> None:
    url, today = f"sqlite:///{tmp_path}/membership.db", date(2026, 12, 29)
    client: Any = SimpleNamespace(settings=SimpleNamespace(database=lambda _: url))
    plan = Plan(scale, 1, today, today)
    [fact] = trials(plan, members.generate(plan))
    with closing(new_database(url, "membership")) as database:
        for _ in range(2):
            fact.steps[0](client)
        with database.read_only() as session:
            trial = describe_trial(session, session.scalars(select(Trial)).one())
    assert sum(group.enrolled for group in trial.groups) == trial.size
    assert trial.size < sum(members.yearly_new_members(plan, today.year).values())
    assert trial.difference
    assert trial.difference.verdict == verdict


def test_running_trial_began_before_those_whom_it_enrols_joined(tmp_path: Path) -> None:
    url, today = f"sqlite:///{tmp_path}/membership.db", date(2026, 12, 29)
    client: Any = SimpleNamespace(settings=SimpleNamespace(database=lambda _: url))
    [fact] = trials(Plan(0.02, 1, today, today), [])
    with closing(new_database(url, "membership")) as database:
        fact.steps[0](client)
        with database.read_only() as session:
            trial = describe_trial(session, session.scalars(select(Trial)).one())
    assert (trial.status, trial.enrolled) == ("enrolling", 0)
    assert trial.started_on == today - WELCOME_PERIOD
