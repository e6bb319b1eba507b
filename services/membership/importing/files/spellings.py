"""Maps what people write in cells to the API's enum values."""

import re
import tomllib
from collections.abc import Iterable, Mapping
from pathlib import Path

from infra.programme.current import PROGRAMME
from infra.texts import CATALOGUES, TEXTS

WORDS = {
    name: re.compile(pattern, re.IGNORECASE)
    for name, pattern in tomllib.loads(
        Path(__file__).with_name("words.toml").read_text("utf-8")
    ).items()
}


def fold_words(text: str) -> str:
    return " ".join(re.findall(r"[^\W_]+", text.casefold()))


def _by_spelling(spellings: Mapping[str, Iterable[str]]) -> dict[str, str]:
    return {
        fold_words(text): value
        for value, lists in spellings.items()
        for text in ", ".join([value, *lists]).split(", ")
    }


REASONS = _by_spelling(
    {
        reason: [texts["leave_reasons"][reason] for texts in CATALOGUES.values()]
        for reason in TEXTS["leave_reasons"]
    }
)
POSTS = _by_spelling(
    {key: [*post.name.values(), *post.spellings] for key, post in PROGRAMME.posts.items()}
)
LANGUAGES = _by_spelling({code: [texts["spellings"]] for code, texts in CATALOGUES.items()})
VOCABULARY = _by_spelling(
    {word: names.values() for word, names in {**PROGRAMME.topics, **PROGRAMME.competences}.items()}
)
SIDE_ORGANISATIONS = _by_spelling(
    {unit.code: [unit.name] for unit in PROGRAMME.units if unit.kind == "side_organisation"}
)
