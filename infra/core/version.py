"""Says which Samtal is running."""

import subprocess
from functools import cache
from importlib import metadata
from pathlib import Path

FORMAT = 3
"""The newest recorded format. See docs/compatibility.md."""

SCRIPT = Path(__file__).parents[2] / "scripts/version"
"""Exists only in a clone or a source archive."""


@cache
def version() -> str:
    """Return the version, such as "1.0.0.dev57+g3f1e28ca1"."""
    # A clone moves to other commits without being installed again.
    if SCRIPT.exists():
        return subprocess.check_output(["bash", SCRIPT], text=True).strip()
    return metadata.version("samtal")


def describe() -> str:
    return f"Samtal {version()}, format {FORMAT}"
