"""Tests that scripts/check-swedish finds constants, and leaves explanations alone."""

import re
import subprocess
import sys
from pathlib import Path

from tests.support.process import PROJECT

FILES = {
    "services/a/found.py": 'A = "Läsa"\nB = f"{A} och"\nC = "SE"\nD = "welcome_officer"\n',
    "services/a/fine.py": '"""In Malmö."""\nA = {"examples": ["Malmö"]}  # Sweden\nB = "USE"\n',
    "web/found.js": '/** In\nMalmö. */\nconst a = "sv-SE";\nconst b = `${a}/bli-medlem`;\n',
    "web/texts/app/sv.js": 'export default { a: "Läsa" };\n',
}


def test_swedish_constants_are_reported_with_their_lines(tmp_path: Path) -> None:
    for name, text in FILES.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(text, "utf-8")

    command = [sys.executable, str(PROJECT / "scripts/check-swedish"), str(tmp_path)]
    result = subprocess.run(command, capture_output=True, text=True, check=False)

    assert result.returncode == 1
    assert sorted(re.findall(r"(\w+\.\w+:\d)", result.stdout)) == [
        *("found.js:3", "found.js:4"),
        *("found.py:1", "found.py:2", "found.py:3", "found.py:4"),
    ]


def test_synonym_is_reported_with_the_name_to_use(tmp_path: Path) -> None:
    (tmp_path / "docs/sv").mkdir(parents=True)
    (tmp_path / "docs/sv/guide.md").write_text("# Mål\nMåltalen sätts i januari.\n", "utf-8")

    command = [sys.executable, str(PROJECT / "scripts/check-swedish"), str(tmp_path)]
    result = subprocess.run(command, capture_output=True, text=True, check=False)

    assert result.stdout == 'docs/sv/guide.md:2: Write "mål" instead of "måltal".\n'
