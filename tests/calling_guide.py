"""Reads the examples in the guide for callers."""

import re

from tests.process import PROJECT

# Matches a listing and its optional expected output.
EXAMPLE = re.compile(r"(?<!-->\n)```(sh|python)\n(.*?)```\n(?:\n```text\n(.*?)```\n)?", re.DOTALL)


def examples(language: str, *, generated: bool = False) -> tuple[str, str]:
    """Return the examples as one script, and a pattern for its output, where `…` is a wildcard.

    `generated` selects those that need a generated client instead of the others.
    """
    guide = (PROJECT / "docs" / "calling.md").read_text("utf-8")
    selected = [
        (code, output)
        for kind, code, output in EXAMPLE.findall(guide)
        if kind == language and ("campaign_client" in code) == generated
    ]
    scripts, outputs = zip(*selected, strict=True)
    return "".join(scripts), ".*".join(map(re.escape, "".join(outputs).strip().split("…")))
