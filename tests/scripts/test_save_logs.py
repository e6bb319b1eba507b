"""What the scripts save of a log that a power cut has damaged, with a stand-in for Docker.

tests/containers/test_kept_logs.py saves the logs of real containers.
"""

import gzip
import os
import subprocess
from pathlib import Path

import pytest

from tests.support.process import PROJECT

# The log has 50 lines. A reader that reaches line DAMAGED fails if the engine is old, and otherwise
# continues at line NEXT_FILE, as Docker does since https://github.com/moby/moby/pull/47983.
DOCKER = """
docker() {
    case $* in
        "compose ps"*) printf 'samtal-mail-1\\nsamtal-migrate-run-0a1b\\n' ;;
        compose*) bash -c "$(sed "s#/backups#$PWD#g" <<<"${*: -1}")" ;;
        logs*)
            local first=1
            if [[ $3 == --tail ]]; then first=$(($4 > 50 ? 1 : 51 - $4)); fi
            if [[ $ENGINE == unreachable ]]; then return 1; fi
            if ((first > DAMAGED)); then seq -f %02g "$first" 50; return; fi
            seq -f %02g "$first" $((DAMAGED - 1))
            if [[ $ENGINE == old ]]; then echo "error from daemon" >&2; return 1; fi
            seq -f %02g "$NEXT_FILE" 50 ;;
    esac
}
"""


def save(folder: Path, engine: str, damaged: int, next_file: int = 51) -> tuple[str, set[str]]:
    """Return the output, and the saved lines."""
    script = f"set -euo pipefail; source {PROJECT}/scripts/installation.sh; {DOCKER} save_logs"
    variables = {"ENGINE": engine, "DAMAGED": str(damaged), "NEXT_FILE": str(next_file)}
    output = subprocess.run(
        ["bash", "-c", f"{script} || echo failed"],
        cwd=folder,
        env=os.environ | variables,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=True,
    ).stdout
    [file] = folder.glob("logs-*.gz")
    return output, set(gzip.decompress(file.read_bytes()).decode().splitlines())


def lines_except(damaged: int) -> set[str]:
    return {f"samtal-mail-1 | {number:02}" for number in range(1, 51) if number != damaged}


def test_whole_log_is_called_saved(tmp_path: Path) -> None:
    output, lines = save(tmp_path, "new", damaged=0)
    assert output.startswith("The logs are saved")
    assert lines == lines_except(0)


@pytest.mark.parametrize(
    ("engine", "damaged", "next_file"),
    [
        ("old", 18, 51),
        ("new", 1, 51),
        ("new", 18, 51),
        ("new", 40, 51),
        ("new", 5, 20),
        ("new", 20, 25),
    ],
)
def test_damaged_log_is_named_and_saved_on_both_sides(
    tmp_path: Path, engine: str, damaged: int, next_file: int
) -> None:
    output, lines = save(tmp_path, engine, damaged, next_file)
    assert "damaged, as after a power cut: samtal-mail-1." in output
    assert "The logs are saved" not in output
    assert lines >= lines_except(damaged)


def test_unreadable_log_is_a_failure(tmp_path: Path) -> None:
    assert save(tmp_path, "unreachable", damaged=0)[0] == "failed\n"
