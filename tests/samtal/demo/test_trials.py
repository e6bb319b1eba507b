"""The demo's trials, which it writes straight to the membership service's database."""

from contextlib import closing
from datetime import date
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from sqlalchemy import select

from samtal.demo import members
from samtal.demo.facts import Step
from samtal.demo.plan import Plan
from samtal.demo.trials import trials
from services.membership.welcome.trials.models import Trial
from services.membership.welcome.trials.random_assignments import WELCOME_PERIOD
from services.membership.welcome.trials.schemas import TrialResponse
from services.membership.welcome.trials.use_cases import describe_trial
from tests.support.databases import new_database

TODAY = date(2026, 12, 29)


def only_trial_after(folder: Path, *steps: Step) -> TrialResponse:
    """Run the steps on an empty database, and describe the single trial that it must then have."""
    url = f"sqlite:///{folder}/membership.db"
    client: Any = SimpleNamespace(settings=SimpleNamespace(database=lambda _: url))
    with closing(new_database(url, "membership")) as database:
        for step in steps:
            step(client)
        with database.read_only() as session:
            return describe_trial(session, session.scalars(select(Trial)).one())


@pytest.mark.parametrize(("scale", "verdict"), [(0.02, "too_few"), (0.25, "first")])
def test_finished_trial_is_stored_once_and_fits_the_party(
    tmp_path: Path, scale: float, verdict: str
) -> None:
    plan = Plan(scale, 1, TODAY, TODAY)
    [both_trials] = trials(plan, members.generate(plan))
    store_finished, _store_running = both_trials.steps
    trial = only_trial_after(tmp_path, store_finished, store_finished)
    assert sum(group.enrolled for group in trial.groups) == trial.size
    assert trial.size < sum(members.yearly_new_members(plan, TODAY.year).values())
    assert trial.difference
    assert trial.difference.verdict == verdict


def test_running_trial_began_before_those_whom_it_enrols_joined(tmp_path: Path) -> None:
    [running_trial] = trials(Plan(0.02, 1, TODAY, TODAY), members=[])
    trial = only_trial_after(tmp_path, *running_trial.steps)
    assert (trial.status, trial.enrolled) == ("enrolling", 0)
    assert trial.started_on == TODAY - WELCOME_PERIOD
