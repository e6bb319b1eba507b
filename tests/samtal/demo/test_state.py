"""`demo.json`: a later run goes on with the demo that the first one began."""

from datetime import date
from pathlib import Path

import click
import pytest

from infra.config import DEMO_FILE
from samtal.demo import state

FIRST, LATER = date(2026, 11, 23), date(2027, 2, 1)


def test_a_later_run_goes_on_with_the_first_ones_demo(tmp_path: Path) -> None:
    state.load(tmp_path, 0.05, 1, FIRST, empty=True).finished(FIRST).save(tmp_path)
    found = state.load(tmp_path, 0.05, 1, LATER, empty=False)
    assert (found.first_year, found.imported_on, found.played_until) == (2025, FIRST, FIRST)


def test_without_members_the_demo_begins_anew(tmp_path: Path) -> None:
    state.load(tmp_path, 0.05, 1, FIRST, empty=True).finished(FIRST).save(tmp_path)
    found = state.load(tmp_path, 0.05, 2, LATER, empty=True)
    assert (found.seed, found.first_year, found.played_until) == (2, 2026, None)


def test_another_scale_is_refused(tmp_path: Path) -> None:
    state.load(tmp_path, 0.05, 1, FIRST, empty=True)
    with pytest.raises(click.ClickException, match=r"at scale 0\.05 with seed 1 already"):
        state.load(tmp_path, 0.1, 1, FIRST, empty=False)


def test_without_a_scale_or_seed_the_first_run_decides(tmp_path: Path) -> None:
    state.load(tmp_path, 0.1, 0, FIRST, empty=True)
    found = state.load(tmp_path, None, None, LATER, empty=False)
    assert (found.scale, found.seed) == (0.1, 0)


def test_the_demo_of_an_earlier_release_is_refused(tmp_path: Path) -> None:
    """Its facts have the same ids and say other things."""
    old = '{"scale": 0.05, "seed": 1, "first_year": 2025, "imported_on": "2026-11-23"}'
    (tmp_path / DEMO_FILE).write_text(old)
    with pytest.raises(click.ClickException, match="Delete that folder"):
        state.load(tmp_path, 0.05, 1, FIRST, empty=False)
