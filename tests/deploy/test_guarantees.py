"""Required CI runs the test that docs/contributing/architecture.md names for each guarantee."""

import re
from importlib import import_module

import pytest

from tests.support.process import PROJECT

PAGE = (PROJECT / "docs/contributing/architecture.md").read_text("utf-8")


@pytest.mark.parametrize(("file", "name"), re.findall(r"`(tests/\S+)\.py::(test_\w+)`", PAGE))
def test_guarantee_has_a_required_test(file, name):
    module = import_module(file.replace("/", "."))
    for owner in (module, getattr(module, name)):
        marks = getattr(owner, "pytestmark", [])
        names = [mark.name for mark in (marks if isinstance(marks, list) else [marks])]
        assert "extended" not in names
