"""Runs each `hosted_*.py` file in a process that has eventlet's monkey patch."""

from pathlib import Path

import pytest

from tests.support import fork_server, hosted
from tests.support.process import PROJECT

pytestmark = pytest.mark.slow

FILES = sorted(str(path.relative_to(PROJECT)) for path in PROJECT.glob("tests/**/hosted_*.py"))


@pytest.mark.parametrize("file", FILES)
def test_hosted_tests_pass(file: str, tmp_path: Path) -> None:
    options = ["-q", "-p", "no:cacheprovider", f"--basetemp={tmp_path / 'tests'}"]
    fork_server.samtal([hosted.__file__, file, *options], tmp_path, {})
