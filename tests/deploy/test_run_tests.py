"""scripts/run-tests repeats failed tests after midnight, and never otherwise."""

import os
import shutil
import subprocess
from pathlib import Path

import pytest

from tests.process import PROJECT


def write_program(path: Path, script: str) -> None:
    path.parent.mkdir(parents=True, exist_ok=True)
    path.write_text(f"#!/bin/sh\n{script}\n", "utf-8")
    path.chmod(0o755)


@pytest.mark.parametrize(
    ("midnight", "statuses", "runs"),
    [
        (False, [0], 1),
        (False, [1, 0], 1),
        (True, [0], 1),
        (True, [1, 0], 2),
        (True, [1, 1, 0], 2),
        pytest.param(True, [2, 0], 1, id="interrupted"),
    ],
)
def test_run_tests_exits_with_status_of_last_run(
    tmp_path: Path, midnight: bool, statuses: list[int], runs: int
) -> None:
    (tmp_path / "scripts").mkdir()
    script = shutil.copy(PROJECT / "scripts" / "run-tests", tmp_path / "scripts")
    (tmp_path / "statuses").write_text("\n".join(map(str, statuses)), "utf-8")
    fake_pytest = 'echo "$@" >>calls; exit $(sed -n "$(wc -l <calls)p" statuses)'
    write_program(tmp_path / ".venv" / "bin" / "pytest", fake_pytest)
    next_day = "2026-03-04" if midnight else "2026-03-03"
    write_program(tmp_path / "date", f"[ -f calls ] && echo {next_day} || echo 2026-03-03")

    env = {"PATH": f"{tmp_path}:{os.environ['PATH']}"}
    result = subprocess.run([script, "-m", "long"], env=env, capture_output=True, check=False)

    calls = (tmp_path / "calls").read_text("utf-8").splitlines()
    assert [call.endswith("-m long") for call in calls] == [True] * runs
    assert ["--last-failed" in call for call in calls] == [False, True][:runs]
    assert result.returncode == statuses[runs - 1]
