"""Lists the broker permissions that a format's record has."""

import re

from samtal.broker.broker_definitions import own_users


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
