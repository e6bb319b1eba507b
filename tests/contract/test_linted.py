"""The OpenAPI documents pass a linter."""

import os
import subprocess
from pathlib import Path

import pytest
import requests

from infra.config import SERVICES
from tests.conftest import System
from tests.process import PROJECT

LINTER = PROJECT / "scripts" / "node" / "node_modules" / ".bin" / "redocly"
# Use all recommended rules except info-license, because the project has no licence yet.
RULES = "extends: [recommended]\nrules: {info-license: off}\ntelemetry: off\n"
OLDEST = (20, 19)
"""The oldest Node.js version that the linter supports, as (major, minor)."""


def node_version() -> tuple[int, ...]:
    output = subprocess.run(
        ["node", "--version"], capture_output=True, text=True, check=True
    ).stdout
    return tuple(int(part) for part in output.strip().lstrip("v").split("."))


def test_openapi_documents_pass_linter(embedded: System, tmp_path: Path) -> None:
    if node_version() < OLDEST:
        pytest.skip("the linter needs Node.js 20.19")
    for service in SERVICES:
        document = requests.get(f"{embedded.url(service)}/openapi.json", timeout=30)
        (tmp_path / f"{service}.json").write_bytes(document.content)
    (tmp_path / "redocly.yaml").write_text(RULES, "utf-8")
    result = subprocess.run(
        [str(LINTER), "lint", *(f"{service}.json" for service in SERVICES), "--max-problems", "20"],
        cwd=tmp_path,
        env={"PATH": os.environ["PATH"], "REDOCLY_SUPPRESS_UPDATE_NOTICE": "true"},
        capture_output=True,
        text=True,
        check=False,
    )
    assert result.returncode == 0, result.stdout + result.stderr
    assert "You have " not in result.stderr, f"warnings: {result.stderr}"
