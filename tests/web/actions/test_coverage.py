"""Every action in the code has a case, so a new action without one fails here."""

from collections.abc import Iterator
from importlib import import_module
from pathlib import Path

import pytest

from tests.web.actions.harness.listing import has_undo, list_actions

pytestmark = pytest.mark.servers("node")


def action_marks() -> Iterator[pytest.Mark]:
    for path in Path(__file__).parent.glob("test_*.py"):
        module = import_module(f"{__package__}.{path.stem}")
        cases = [value for name, value in vars(module).items() if name.startswith("test_")]
        for case in cases:
            yield from (mark for mark in getattr(case, "pytestmark", []) if mark.name == "action")


def test_every_action_has_a_case_and_every_case_an_action():
    in_code = {action.name for action in list_actions().values() if not action.owner}
    in_cases = {mark.args[0] for mark in action_marks()}

    assert sorted(in_code - in_cases) == [], "Add a case for each to tests/web/actions/."
    assert sorted(in_cases - in_code) == [], "These cases name no action in the code."


def test_every_undo_is_performed_by_a_case():
    with_undo = {action.name for action in list_actions().values() if has_undo(action)}
    undone = {mark.args[0] for mark in action_marks() if mark.kwargs.get("undo", True)}

    assert sorted(with_undo - undone) == [], "All cases of these actions have `undo=False`."
