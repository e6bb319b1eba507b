"""Helpers live in support modules, so that changing one test file cannot break another."""

import re

import pytest

from tests.support.process import PROJECT

IMPORT_OF_TESTS = re.compile(
    r"^ *(?:from|import) (?:tests|\.).*?(?:\([^)]*?)?\btest_", re.MULTILINE
)


def test_nothing_imports_a_test_file() -> None:
    importers = [
        str(path.relative_to(PROJECT))
        for path in (PROJECT / "tests").rglob("*.py")
        if IMPORT_OF_TESTS.search(path.read_text())
    ]
    assert not importers, "Move shared helpers to a support module, and fixtures to conftest.py."


@pytest.mark.parametrize(
    "statement",
    [
        "from tests.web.test_doors import click",
        "from tests.web import (\n    menus,\n    test_doors,\n)",
        "from .test_doors import click",
        "    import tests.web.test_doors",
    ],
)
def test_each_form_of_import_is_noticed(statement: str) -> None:
    assert IMPORT_OF_TESTS.search(statement)
