"""Heavy runs take turns."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.machine_lock import HELD_VARIABLE, machine_lock
from tests.support.process import PROJECT, TIMEOUT_SECONDS

RUN = """
import pathlib, sys
from tests.support.machine_lock import machine_lock
with machine_lock(pathlib.Path(sys.argv[1])):
    pass
"""


def test_another_run_waits_but_a_step_of_the_same_run_does_not(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delenv(HELD_VARIABLE, raising=False)
    command = [sys.executable, "-c", RUN, tmp_path / "lock"]
    outside = dict(os.environ)
    with machine_lock(tmp_path / "lock"):
        other = subprocess.Popen(command, cwd=PROJECT, env=outside, stderr=subprocess.PIPE)
        assert b"Waiting for another run" in other.stderr.readline()
        subprocess.run(command, cwd=PROJECT, check=True, timeout=TIMEOUT_SECONDS)
        assert other.poll() is None
    other.communicate(timeout=TIMEOUT_SECONDS)
    assert other.returncode == 0
