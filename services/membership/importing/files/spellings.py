"""Maps what people write in cells to the API's enum values."""

import re
import tomllib
from collections.abc import Iterable, Mapping
from functools import lru_cache
from pathlib import Path

from infra.localisation.texts import CATALOGUES, TEXTS
from infra.programme.current import PROGRAMME

MAX_ABBREVIATED_PARTS = 3

WORDS = {
    name: re.compile(pattern, re.IGNORECASE)
    for name, pattern in tomllib.loads(
        Path(__file__).with_name("words.toml").read_text("utf-8")
    ).items()
}
"""The named patterns in `words.toml`, such as "marked", which matches "x", "1" and "yes"."""


def fold_words(text: str) -> str:
    return " ".join(re.findall(r"[^\W_]+", text.casefold()))


@lru_cache(maxsize=1024)
def fold_header(header: str) -> str:
    """Return a header's words in lower case, also if it is written like `DoNotCall`."""
    return fold_words(re.sub(r"(?<=[a-z])(?=[A-Z])", " ", header))


def abbreviates(short: str, name: str) -> bool:
    """Return whether `short` abbreviates `name`, as "Memb. num" abbreviates "Member number"."""
    parts = fold_words(short).split()
    pattern = r"\w* ?".join([*parts, ""])
    return len(parts) <= MAX_ABBREVIATED_PARTS and bool(re.fullmatch(pattern, fold_words(name)))


def expand(short: str, known: Mapping[str, str]) -> str | None:
    """Return the value whose key `short` abbreviates, or None unless exactly one value fits."""
    values = {value for name, value in known.items() if abbreviates(short, name)}
    return values.pop() if len(values) == 1 else None


def _by_spelling(spellings: Mapping[str, Iterable[str]]) -> dict[str, str]:
    return {
        fold_words(text): value
        for value, lists in spellings.items()
        for text in ", ".join([value, *lists]).split(", ")
    }


REASONS = _by_spelling(
    {
        reason: [texts["departure_reasons"][reason] for texts in CATALOGUES.values()]
        for reason in TEXTS["departure_reasons"]
    }
)
ROLES = _by_spelling(
    {key: [*role.name.values(), *role.spellings] for key, role in PROGRAMME.roles.items()}
)
LANGUAGES = _by_spelling({code: [texts["spellings"]] for code, texts in CATALOGUES.items()})
VOCABULARY = _by_spelling(
    {word: names.values() for word, names in {**PROGRAMME.topics, **PROGRAMME.competences}.items()}
)
SIDE_ORGANISATIONS = _by_spelling(
    {unit.code: [unit.name] for unit in PROGRAMME.units if unit.kind == "side_organisation"}
)
