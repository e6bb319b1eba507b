"""Error messages for invalid programme files (the party's configuration), with how to fix them."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from difflib import get_close_matches
from pathlib import Path
from typing import Any

from marshmallow import Schema, fields

from infra.core.errors import ConfigError

DECISIONS_FILE = "programme.toml"
UNITS_FILE = "units.csv"
TEMPLATES_FILE = "templates.toml"
GUIDES_FILE = "guides.toml"
COURSES_FILE = "courses.toml"
PRIVACY_FILE = "privacy.toml"

REMEDIES = {
    "Missing data for required field.": "Is missing. Add it.",
    "Not a valid string.": "Not a text. Put it in quotes.",
    "Not a valid list.": 'Not a list. Write it as ["one", "two"].',
    "Not a valid mapping type.": "Not a table. Write it as a [section] with keys.",
    "Invalid input type.": 'Not a table. Write it as a [section], or as { key = "value" }.',
    "Not a whole number.": "Not a whole number. Write it as 2000 or 2_000, without quotes.",
    "Not a valid integer.": "Not a whole number. Write only digits.",
    "Not a valid number.": "Not a number. Write it as 59.5, with a point.",
    "Not true or false.": "Write true or false, without quotes.",
}
"""Error messages that replace marshmallow's own, and say how to fix the error."""


@dataclass(frozen=True)
class Fault:
    key: str
    message: str
    file: str = DECISIONS_FILE


class ProgrammeError(ConfigError):
    def __init__(self, folder: Path, faults: Sequence[Fault]) -> None:
        places = [filter(None, (str(folder / f.file), f.key, f.message)) for f in faults]
        lines = [": ".join(place) for place in places]
        super().__init__("\n  ".join(["The programme cannot be used.", *lines]))
        self.faults = faults


def unknown(noun: str, word: str, known: Collection[str]) -> str:
    """Return the error message for an unknown `word`, suggesting a similar or valid one."""
    if similar := get_close_matches(word, known, n=1, cutoff=0.75):
        return f'There is no {noun} "{word}". Did you mean "{similar[0]}"?'
    return f'There is no {noun} "{word}". Use one of: {", ".join(known)}.'


def explain(messages: Any, source: Any, key: str = "") -> Iterator[tuple[str, str]]:
    """Flatten marshmallow's nested errors into `(key, message)` pairs, with keys such as `a.b`.

    `source` is the schema or field that raised the errors, and `key` is the path to it.
    """
    if isinstance(source, fields.Nested):
        source = source.schema
    if not isinstance(messages, dict):
        yield from ((key, REMEDIES.get(message, message)) for message in messages)
        return
    for name, inner in messages.items():
        inner_key = f"{key}.{name}".lstrip(".")
        if name == "_schema":
            yield from explain(inner, None, key)
        elif isinstance(source, fields.Dict):
            yield from explain(inner.get("key", []), None, inner_key)
            yield from explain(inner.get("value", []), source.value_field, inner_key)
        elif isinstance(source, fields.List):
            is_table = isinstance(source.inner, fields.Nested)
            yield from explain(inner, source.inner, f"{key}[{name + 1}]" if is_table else key)
        elif isinstance(source, Schema) and name in source.fields:
            yield from explain(inner, source.fields[name], inner_key)
        else:
            yield inner_key, unknown("key", name, source.fields)
