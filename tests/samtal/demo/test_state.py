"""Tests that `demo.json` lets a later run continue the first run's demo."""

from contextlib import closing
from dataclasses import replace
from datetime import date
from pathlib import Path

import click
import orjson
import pytest
from sqlalchemy import text

from infra import config
from infra.config import DEMO_FILE
from infra.database import Database
from infra.events.relay import Relay
from samtal.demo import speed, state

FIRST = date(2026, 11, 23)
LATER = date(2027, 2, 1)
NORMAL = 1
FULL = 2


def complete_first_run(home: Path) -> None:
    replace(state.begin(home, 0.05, 1, FIRST, empty=True), filled_until=FIRST).save(home)


@pytest.mark.parametrize(("today", "progress"), [(FIRST, 1), (LATER, 0)])
def test_later_run_is_complete_unless_days_are_new(
    tmp_path: Path, today: date, progress: int
) -> None:
    complete_first_run(tmp_path)
    begun = state.begin(tmp_path, 0.05, 1, today, empty=False)
    assert begun.started_on == FIRST
    assert begun.filled_until == FIRST
    assert orjson.loads((tmp_path / DEMO_FILE).read_bytes())["progress"] == progress


def test_state_is_reset_if_there_are_no_members(tmp_path: Path) -> None:
    complete_first_run(tmp_path)
    begun = state.begin(tmp_path, 0.05, 2, LATER, empty=True)
    assert begun.seed == 2
    assert begun.started_on == LATER
    assert begun.filled_until is None


def test_only_demo_databases_skip_waiting_for_disk(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))
    # Restore the defaults after the test.
    monkeypatch.setattr(Database, "waits_for_disk", Database.waits_for_disk)
    monkeypatch.setattr(Relay, "min_pause_seconds", Relay.min_pause_seconds)

    def synchronous() -> int:
        speed.tune_for_filling(config.load())
        database = Database(f"sqlite:///{tmp_path}/campaign.db", "campaign")
        with closing(database), database.read_only() as session:
            return int(session.scalar(text("PRAGMA synchronous")))

    assert synchronous() == FULL
    complete_first_run(tmp_path)
    assert synchronous() == NORMAL


def test_different_scale_is_refused(tmp_path: Path) -> None:
    state.begin(tmp_path, 0.05, 1, FIRST, empty=True)
    with pytest.raises(click.ClickException, match=r"at scale 0\.05 with seed 1 already"):
        state.begin(tmp_path, 0.1, 1, FIRST, empty=False)


def test_old_interrupted_run_is_refused(tmp_path: Path) -> None:
    state.begin(tmp_path, 0.05, 1, FIRST, empty=True)
    with pytest.raises(click.ClickException, match="interrupted on 2026-11-23"):
        state.begin(tmp_path, 0.05, 1, LATER, empty=False)


def test_scale_and_seed_are_remembered_from_first_run(tmp_path: Path) -> None:
    state.begin(tmp_path, 0.1, 0, FIRST, empty=True)
    loaded = state.begin(tmp_path, None, None, FIRST, empty=False)
    assert loaded.scale == 0.1
    assert loaded.seed == 0


def test_state_of_another_demo_version_is_refused(tmp_path: Path) -> None:
    """Another version of the demo would generate different data under the same ids."""
    old = '{"scale": 0.05, "seed": 1, "first_year": 2025, "imported_on": "2026-11-23"}'
    (tmp_path / DEMO_FILE).write_text(old)
    with pytest.raises(click.ClickException, match="Delete that folder"):
        state.begin(tmp_path, 0.05, 1, FIRST, empty=False)
