"""Reads the examples in the guide for callers and in its reference page."""

import re
from typing import Literal

from tests.support.process import PROJECT

Client = Literal["nameko", "generated", "requests", "fee_system"]
PAGES = ("calling.md", "integrating.md")

# Matches a listing and its optional expected output.
EXAMPLE = re.compile(r"```(sh|python)\n(.*?)```\n(?:\n```text\n(.*?)```\n)?", re.DOTALL)


def examples(language: str, client: Client = "nameko") -> tuple[str, str]:
    """Return the examples as one script, and a pattern for its output, where `…` is a wildcard.

    `client` selects the Python examples by how they call.
    """
    guide = "".join((PROJECT / "docs" / page).read_text("utf-8") for page in PAGES)
    selected = [
        (code, output)
        for kind, code, output in EXAMPLE.findall(guide)
        if kind == language and (kind == "sh" or _client_of(code) == client)
    ]
    if client == "fee_system":  # The recipe builds on the first example with requests.
        selected.insert(0, next((c, "") for _, c, _ in EXAMPLE.findall(guide) if "def call(" in c))
    # The guide shows a call with curl first, but a later example fetches the token that it needs.
    selected.sort(key=lambda example: "Bearer $TOKEN" in example[0])
    scripts, outputs = zip(*selected, strict=True)
    return "".join(scripts), ".*".join(map(re.escape, "".join(outputs).strip().split("…")))


def _client_of(code: str) -> Client:
    if "campaign_client" in code:
        return "generated"
    if re.search(r"\b(write|follow_changes)\(", code):
        return "fee_system"
    return "requests" if re.search(r"\bcall\(", code) else "nameko"
