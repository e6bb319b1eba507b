import os
import subprocess
from pathlib import Path

import pytest

from tests.support.process import PROJECT

ADVISORY = "echo jinja2 2.10 PYSEC-2019-217; exit 1"


@pytest.mark.parametrize(
    ("on_vulnerable", "on_lock", "status"),
    [
        pytest.param(ADVISORY, "exit 0", 0, id="clean"),
        pytest.param(ADVISORY, ADVISORY, 1, id="advisory"),
        pytest.param("exit 1", "exit 1", 2, id="offline"),
        pytest.param("exit 0", "exit 0", 2, id="mirror without advisories"),
    ],
)
def test_audit_succeeds_only_after_a_real_check(
    tmp_path: Path, on_vulnerable: str, on_lock: str, status: int
) -> None:
    # An exported function, since the temporary folder may forbid programs.
    fake = f'() {{ (case "$*" in *.lock*) {on_lock};; *) {on_vulnerable};; esac) }}'
    env = os.environ | {"PIP_AUDIT": "fake", "BASH_FUNC_fake%%": fake, "TMPDIR": str(tmp_path)}
    result = subprocess.run([PROJECT / "scripts/audit"], env=env, capture_output=True, check=False)
    assert result.returncode == status
    assert (b"nothing was checked" in result.stderr) == (status == 2)
