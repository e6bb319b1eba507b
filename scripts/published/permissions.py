"""Checks that a broker permission is withdrawn only after a release has stopped using it."""

import re
from collections.abc import Collection, Iterator

from samtal.broker.broker_definitions import own_users

SURVIVED_BY: dict[str, str] = {}
"""Maps each withdrawn permission's recorded line to the first release that works without it."""


def record_lines() -> set[str]:
    """Return one line for each alternative in the permission patterns of Samtal's own users."""
    lines: set[str] = set()
    for user in own_users():
        patterns = {"configure": user.configure, "write": user.write, "read": user.read}
        for topic in user.topics:
            patterns |= {
                f"write {topic.exchange}": topic.write,
                f"read {topic.exchange}": topic.read,
            }
        for kind, pattern in patterns.items():
            lines.update(
                f"permission {user.name} {kind} {alternative}" for alternative in _expand(pattern)
            )
    return lines


def early_withdrawals(record: str, releases: Collection[str]) -> Iterator[str]:
    granted = record_lines()
    for line in re.findall(r"(?m)^permission .*", record):
        if line not in granted and SURVIVED_BY.get(line) not in releases:
            yield (
                f"{line}: a released version may need it. Keep it until a release works without "
                "it, and then name that release in SURVIVED_BY in scripts/published/permissions.py."
            )


def _expand(pattern: str) -> set[str]:
    """Turn `^(a|b)$|^c` into `^a$`, `^b$` and `^c`, so that adding a name removes no line."""
    group = re.search(r"\((?!\?)([^()]*)\)(?![?*+{])", pattern)
    if group is None:
        return set(pattern.split("|"))
    before = pattern[: group.start()]
    after = pattern[group.end() :]
    return {
        alternative
        for name in group[1].split("|")
        for alternative in _expand(before + name + after)
    }
