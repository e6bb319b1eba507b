"""Maps reasons for leaving, posts and languages in free text to the API's enum values."""

import re
from collections.abc import Callable

from infra.errors import invalid
from infra.programme.current import PROGRAMME
from infra.texts import CATALOGUES, TEXTS

REASONS = {
    reason: ", ".join(texts["leave_reasons"][reason] for texts in CATALOGUES.values())
    for reason in TEXTS["leave_reasons"]
}
POSTS = {
    key: ", ".join([*post.name.values(), *post.spellings, key])
    for key, post in PROGRAMME.posts.items()
}
LANGUAGES = {code: f"{texts['spellings']}, {code}" for code, texts in CATALOGUES.items()}


def _words(text: str) -> str:
    return " ".join(re.findall(r"[^\W_]+", text.casefold()))


def _reader(field: str, noun: str, spellings: dict[str, str]) -> Callable[[str], str]:
    """Return a function that gives a text's enum value, and raises Invalid if it is unknown."""
    values = {
        _words(text): value for value, texts in spellings.items() for text in texts.split(", ")
    }
    choices = ", ".join(f"{value} ({texts.split(',')[0]})" for value, texts in spellings.items())

    def read(text: str) -> str:
        words = _words(text)
        if words not in values:
            raise invalid(field, f"Not a known {noun}. Write one of: {choices}.")
        return values[words]

    return read


leave_reason = _reader("reason", "reason", REASONS)
post = _reader("posts", "post", POSTS)
language = _reader("language", "language", LANGUAGES)
