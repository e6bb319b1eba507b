"""Maps free-text reasons for leaving the party to the API's enum values."""

import re

from infra.errors import invalid

SPELLINGS = {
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
REASONS = {text: reason for reason, texts in SPELLINGS.items() for text in texts.split(", ")}


def leave_reason(text: str) -> str:
    """Return the enum value for a free-text reason for leaving. Raises Invalid if unknown."""
    words = " ".join(re.findall(r"[^\W_]+", text.casefold()))
    if words not in REASONS:
        choices = ", ".join(f"{name} ({texts.split(',')[0]})" for name, texts in SPELLINGS.items())
        raise invalid("reason", f"Not a known reason. Write one of: {choices}.")
    return REASONS[words]
