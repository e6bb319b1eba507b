"""Reads the commands of docs/operating."""

import re
from collections.abc import Sequence

from tests.support.process import PROJECT

FOLDER = PROJECT / "docs" / "operating"
PAGES = (
    "index",
    "install",
    "configure",
    "mail",
    "import",
    "monitor",
    "upgrade",
    "back-up",
    "runbook",
)
"""In the order in which tests/containers/test_guide.py follows them."""

BLOCK = re.compile(r"^ *```(\w*)\n(.*?)```", re.DOTALL | re.MULTILINE)


def shell_blocks(pages: Sequence[str] = PAGES) -> dict[str, str]:
    """Return the shell blocks by page and number, but not those that need a Kubernetes cluster."""
    return {
        f"{page}-{number}": block
        for page in pages
        for number, (language, block) in enumerate(
            BLOCK.findall((FOLDER / f"{page}.md").read_text("utf-8")), 1
        )
        if language == "sh" and "kubectl" not in block
    }
