from contextlib import closing
from datetime import date
from pathlib import Path
from types import SimpleNamespace
from typing import Any

from sqlalchemy import select

from samtal.demo.plan import Plan
from samtal.demo.trials import trials
from services.membership.welcome.trials.models import Trial
from services.membership.welcome.trials.use_cases import describe_trial
from tests.support.databases import new_database


def test_finished_trial_is_stored_once_and_has_effect(tmp_path: Path) -> None:
    url, today = f"sqlite:///{tmp_path}/membership.db", date(2026, 12, 29)
    client: Any = SimpleNamespace(settings=SimpleNamespace(database=lambda _: url))
    [fact] = trials(Plan(0.05, 1, today, today))
    with closing(new_database(url, "membership")) as database:
        for _ in range(2):
            fact.steps[0](client)
        with database.read_only() as session:
            trial = describe_trial(session, session.scalars(select(Trial)).one())
    assert sum(group.enrolled for group in trial.groups) == trial.size
    assert trial.difference
    assert trial.difference.verdict == "first"
