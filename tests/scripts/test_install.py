"""Which ports scripts/install chooses. tests/containers runs the whole script."""

import re
import subprocess
from pathlib import Path

import pytest

from services.mail.mailings.schemas import MAX_BODY
from tests.support.process import PROJECT

SCRIPT = (PROJECT / "scripts/install").read_text(encoding="utf-8")
FUNCTIONS = SCRIPT[SCRIPT.index("readonly LETS_ENCRYPT") : SCRIPT.index("if (($#))")]
SITE = "https://samtal.example"


def run_steps(folder: Path, saved: str, steps: str) -> str:
    """Run some of the script's functions with this .env, on a machine where every port is free."""
    (folder / ".env").write_text(saved)
    fakes = 'check_port() { :; }; find_free_port() { echo "$1"; }; backup_folder() { :; }'
    shared = f"source {PROJECT}/scripts/installation.sh"
    script = f"set -euo pipefail\n{shared}\n{FUNCTIONS}\n{fakes}\n{steps}"
    return subprocess.check_output(["bash", "-c", script], cwd=folder, text=True)


@pytest.mark.parametrize(
    ("saved", "before", "site", "chosen"),
    [
        ("", "", SITE, "0.0.0.0:443 0.0.0.0:80"),
        ("SAMTAL_HTTPS_PORT=443\nSAMTAL_HTTP_PORT=80\n", SITE, SITE, "0.0.0.0:443 0.0.0.0:80"),
        ("SAMTAL_HTTPS_PORT=0.0.0.0:443\n", SITE, f"{SITE}:8443", "0.0.0.0:8443 0.0.0.0:80"),
        ("SAMTAL_HTTPS_PORT=0.0.0.0:8443\n", f"{SITE}:8443", SITE, "0.0.0.0:443 0.0.0.0:80"),
        ("SAMTAL_HTTPS_PORT=192.0.2.1:443\n", SITE, SITE, "192.0.2.1:443 0.0.0.0:80"),
    ],
)
def test_ports_are_opened_only_for_ipv4(
    tmp_path: Path, saved: str, before: str, site: str, chosen: str
) -> None:
    answers = f"source=automatic before={before} SAMTAL_PUBLIC_URL={site}"
    steps = f"{answers}; choose_ports; echo $SAMTAL_HTTPS_PORT $SAMTAL_HTTP_PORT"
    assert run_steps(tmp_path, saved, steps).strip() == chosen


def test_summary_and_guide_name_the_size_that_a_proxy_must_allow(tmp_path: Path) -> None:
    steps = f"source=proxy before= SAMTAL_PUBLIC_URL={SITE}; choose_ports; summarise"
    summary = run_steps(tmp_path, "", steps)
    guide = (PROJECT / "docs/operating/install.md").read_text(encoding="utf-8")
    assert "on to http://127.0.0.1:8180," in summary
    assert re.findall(r"requests of (\d+) MB", summary + guide) == [str(MAX_BODY // 10**6)] * 2
