"""Tests that mypy, with the project's settings, refuses a misspelt field of an encrypted record."""

import re
import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.process import PROJECT

pytestmark = pytest.mark.slow

SOURCE = """
from infra.security.encryption import Cipher, KeyData

def use(cipher: Cipher, name: str) -> str:
    record = cipher.decrypt_as(KeyData, cipher.encrypt(KeyData(key="")))
    record["kye"]  # refused
    record.get("kye")  # refused
    record.get("kye", "")  # refused
    record.get(name)  # refused
    cipher.encrypt({"kye": ""})  # refused
    cipher.encrypt(record | {"kye": ""})  # refused
    {"key": ""}.get(name)
    return record.get("key")
"""


def test_mypy_refuses_only_the_unchecked_or_misspelt_fields(tmp_path: Path) -> None:
    (tmp_path / "sample.py").write_text(SOURCE, encoding="utf-8")
    command = [sys.executable, "-m", "mypy", "--cache-dir", tmp_path, tmp_path / "sample.py"]
    result = subprocess.run(command, cwd=PROJECT, capture_output=True, text=True, check=False)

    refused = {int(number) for number in re.findall(r":(\d+): error", result.stdout)}
    lines = enumerate(SOURCE.splitlines(), 1)
    assert refused == {number for number, line in lines if line.endswith("# refused")}, result
