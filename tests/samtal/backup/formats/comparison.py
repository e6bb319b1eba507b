"""Compares an answer with the one that is stored with a format.

A later version may add fields and goals, and order rows differently. Any other difference must be
listed in `changed_answers.py`.
"""

import json
from collections import Counter, defaultdict
from collections.abc import Iterator
from fnmatch import fnmatchcase
from typing import Any

from tests.samtal.backup.formats.changed_answers import CHANGED, RENAMED

NOT_COMPARED = (
    # A restore revokes the sessions, which a member's export lists.
    "membership GET */export access.sign_ins",
    # The programme's wording is no stored data.
    "metrics GET *[ .]meaning",
)


def differences(question: dict[str, Any], answer: Any, number: int) -> Iterator[str]:
    """Describe each field in which `answer` differs from the answer that format `number` gave."""
    changed = [name for last, names in CHANGED.items() if number <= last for name in names]
    renamed = [pair for last, pairs in RENAMED.items() if number <= last for pair in pairs.items()]
    root = f"{question['operation']} "
    recorded = _renamed(_by_key(question["answer"]), root, renamed)
    fields = {
        field
        for field, _ in _walk(recorded, root)
        if not any(fnmatchcase(field, pattern) for pattern in (*NOT_COMPARED, *changed))
    }
    if root not in fields:
        return
    if "refused" in answer:
        yield f"{root}is refused: {answer['refused']}"
        return
    was, now = (_reduced(value, root, fields) for value in (recorded, _by_key(answer)))
    if was == now:
        return
    old, new = (_values_by_field(value, root) for value in (was, now))
    differing = [field for field in old | new if old[field] != new[field]]
    for field in differing:
        lost, gained = old[field] - new[field], new[field] - old[field]
        yield f"{field}: was {', '.join(lost) or 'absent'}, and is {', '.join(gained) or 'gone'}"
    if not differing:
        yield f"{root}has the same values, but in other rows"


def _by_key(value: Any) -> Any:
    """Turn a list of goals into a map, which gives names such as `goals.conversations.value`."""
    if isinstance(value, dict):
        return {name: _by_key(part) for name, part in value.items()}
    if not isinstance(value, list):
        return value
    rows = [_by_key(row) for row in value]
    keyed = {row["key"]: row for row in rows if isinstance(row, dict) and "key" in row}
    return keyed if rows and len(keyed) == len(rows) else rows


def _below(field: str, name: str) -> str:
    return field + name if field.endswith(" ") else f"{field}.{name}"


def _walk(value: Any, field: str) -> Iterator[tuple[str, Any]]:
    """Yield every part of an answer with its name, such as `campaign GET /areas items.name`."""
    yield field, value
    if isinstance(value, dict):
        for name, part in value.items():
            yield from _walk(part, _below(field, name))
    elif isinstance(value, list):
        for row in value:
            yield from _walk(row, field)


def _values_by_field(answer: Any, root: str) -> dict[str, Counter[str]]:
    values = defaultdict[str, Counter[str]](Counter)
    for field, value in _walk(answer, root):
        if not (value and isinstance(value, dict | list)):
            values[field][json.dumps(value, ensure_ascii=False)] += 1
    return values


def _renamed(value: Any, field: str, renamed: list[tuple[str, str]]) -> Any:
    if isinstance(value, list):
        return [_renamed(row, field, renamed) for row in value]
    if not isinstance(value, dict):
        return value
    result = {}
    for name, part in value.items():
        inner = _below(field, name)
        new_name = next((new for old, new in renamed if fnmatchcase(inner, old)), name)
        result[new_name] = _renamed(part, inner, renamed)
    return result


def _reduced(value: Any, field: str, fields: set[str]) -> Any:
    """Keep only `fields`, and sort the rows, whose order can depend on the database."""
    if isinstance(value, list):
        return sorted((_reduced(row, field, fields) for row in value), key=repr)
    if not isinstance(value, dict):
        return value
    names = sorted(name for name in value if _below(field, name) in fields)
    return {name: _reduced(value[name], _below(field, name), fields) for name in names}
