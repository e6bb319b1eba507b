"""Changed copies of the programmes that come with Samtal."""

import shutil
from pathlib import Path

from infra.programme.loader import SHIPPED


def copy_programme(name: str, folder: Path) -> Path:
    return shutil.copytree(SHIPPED / name, folder / name)


def edit(file: Path, old: str, new: str) -> None:
    """Replace the first `old` in the file, which must have one."""
    text = file.read_text(encoding="utf-8")
    assert old in text
    file.write_text(text.replace(old, new, 1), encoding="utf-8")
