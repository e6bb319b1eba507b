"""Tests that `demo.json` lets a later run continue the first run's demo."""

from datetime import date
from pathlib import Path

import click
import pytest

from infra.config import DEMO_FILE
from samtal.demo import state

FIRST, LATER = date(2026, 11, 23), date(2027, 2, 1)


def test_later_run_loads_state_of_first_run(tmp_path: Path) -> None:
    state.load(tmp_path, 0.05, 1, FIRST, empty=True).finished(FIRST).save(tmp_path)
    loaded = state.load(tmp_path, 0.05, 1, LATER, empty=False)
    assert (loaded.first_year, loaded.imported_on, loaded.played_until) == (2025, FIRST, FIRST)


def test_state_is_reset_if_there_are_no_members(tmp_path: Path) -> None:
    state.load(tmp_path, 0.05, 1, FIRST, empty=True).finished(FIRST).save(tmp_path)
    loaded = state.load(tmp_path, 0.05, 2, LATER, empty=True)
    assert (loaded.seed, loaded.first_year, loaded.played_until) == (2, 2026, None)


def test_different_scale_is_refused(tmp_path: Path) -> None:
    state.load(tmp_path, 0.05, 1, FIRST, empty=True)
    with pytest.raises(click.ClickException, match=r"at scale 0\.05 with seed 1 already"):
        state.load(tmp_path, 0.1, 1, FIRST, empty=False)


def test_scale_and_seed_are_remembered_from_first_run(tmp_path: Path) -> None:
    state.load(tmp_path, 0.1, 0, FIRST, empty=True)
    loaded = state.load(tmp_path, None, None, LATER, empty=False)
    assert (loaded.scale, loaded.seed) == (0.1, 0)


def test_state_of_another_demo_version_is_refused(tmp_path: Path) -> None:
    """Another version of the demo would generate different data under the same ids."""
    old = '{"scale": 0.05, "seed": 1, "first_year": 2025, "imported_on": "2026-11-23"}'
    (tmp_path / DEMO_FILE).write_text(old)
    with pytest.raises(click.ClickException, match="Delete that folder"):
        state.load(tmp_path, 0.05, 1, FIRST, empty=False)
