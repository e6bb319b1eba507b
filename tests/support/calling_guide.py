"""Reads the examples in the guide for callers."""

import re
from typing import Literal

from tests.support.process import PROJECT

Client = Literal["nameko", "generated", "requests"]

# Matches a listing and its optional expected output.
EXAMPLE = re.compile(r"(?<!-->\n)```(sh|python)\n(.*?)```\n(?:\n```text\n(.*?)```\n)?", re.DOTALL)


def examples(language: str, client: Client = "nameko") -> tuple[str, str]:
    """Return the examples as one script, and a pattern for its output, where `…` is a wildcard.

    `client` selects the Python examples by how they call.
    """
    guide = (PROJECT / "docs" / "calling.md").read_text("utf-8")
    selected = [
        (code, output)
        for kind, code, output in EXAMPLE.findall(guide)
        if kind == language and (kind == "sh" or _client_of(code) == client)
    ]
    scripts, outputs = zip(*selected, strict=True)
    return "".join(scripts), ".*".join(map(re.escape, "".join(outputs).strip().split("…")))


def _client_of(code: str) -> Client:
    if "campaign_client" in code:
        return "generated"
    return "requests" if re.search(r"\bcall\(", code) else "nameko"
