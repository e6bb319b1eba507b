"""Maps reasons for leaving, posts and languages in free text to the API's enum values."""

import re
from collections.abc import Callable

from infra.errors import invalid

REASONS = {
    "own_request": (
        "egen begäran, på egen begäran, egen önskan, eget utträde, begärt utträde, utträde, "
        "utträtt, uppsagt, own request, resigned"
    ),
    "unpaid": (
        "obetald avgift, obetald, obetalt, obetald medlemsavgift, ej betalt, ej betald, "
        "ej betalat, ej betald avgift, inte betalat, utebliven betalning, utebliven avgift, "
        "unpaid, not paid, non payment, lapsed"
    ),
    "death": "avliden, avlidit, död, dödsfall, death, dead, deceased, died",
    "exclusion": "utesluten, uteslutning, exclusion, excluded, expelled",
}
POSTS = {
    "chair": "ordförande, ordf, chair",
    "welcome_officer": "medlemsansvarig, welcome officer",
    "programme_officer": "verksamhetsansvarig, programme officer",
    "study_organiser": "studieorganisatör, study organiser",
    "union_leader": "facklig ledare, union leader",
    "registrar": "registeransvarig, registrar",
}
LANGUAGES = {"sv": "svenska, swedish, sv", "en": "engelska, english, en"}


def _reader(field: str, noun: str, spellings: dict[str, str]) -> Callable[[str], str]:
    """Return a function that gives a text's enum value, and raises Invalid if it is unknown."""
    values = {text: value for value, texts in spellings.items() for text in texts.split(", ")}
    choices = ", ".join(f"{value} ({texts.split(',')[0]})" for value, texts in spellings.items())

    def read(text: str) -> str:
        words = " ".join(re.findall(r"[^\W_]+", text.casefold()))
        if words not in values:
            raise invalid(field, f"Not a known {noun}. Write one of: {choices}.")
        return values[words]

    return read


leave_reason = _reader("reason", "reason", REASONS)
post = _reader("posts", "post", POSTS)
language = _reader("language", "language", LANGUAGES)
