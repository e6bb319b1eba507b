"""`scripts/check-services` names the places that lack a service."""

import runpy
import subprocess
import sys
from pathlib import Path

from tests.support.process import PROJECT

SCRIPT = PROJECT / "scripts" / "check-services"


def test_new_service_is_missing_everywhere_and_others_nowhere(tmp_path: Path) -> None:
    places = runpy.run_path(str(SCRIPT))["PLACES"]
    for path in PROJECT.iterdir():
        if path.name != "services":
            (tmp_path / path.name).symlink_to(path)
    (tmp_path / "services/petition").mkdir(parents=True)
    (tmp_path / "services/petition/service.py").touch()
    for path in PROJECT.glob("services/*/service.py"):
        (tmp_path / "services" / path.parent.name).symlink_to(path.parent)
    command = [sys.executable, str(SCRIPT), str(tmp_path)]
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    assert result.returncode == 1
    assert result.stdout.splitlines() == [
        f"{file}: petition needs {need}" for file, needs in places.items() for need in needs
    ]
