"""The codes that are mailed for signing in, joining and changing an address."""

import hmac
from typing import Annotated

from prometheus_client import Counter

from infra.validation.text_fields import PatternText

POSSIBLE_CODES = 10**12
"""With 50 guesses an hour on each of 100,000 addresses, one succeeds in 20 years."""

MAX_ATTEMPTS = 5

TypedCode = Annotated[
    str, PatternText(r"[0-9]{4} ?[0-9]{4} ?[0-9]{4}\Z", "Write the twelve digits of the mail.", 14)
]

WRONG_GUESSES = Counter("samtal_wrong_codes_total", "Wrong guesses at mailed codes")
"""It raises an alert. A total limit would let one attacker lock everybody out."""


def format_code(secret: bytes) -> str:
    """Return the code for at least 16 secret bytes, in groups: `0123 4567 8901`."""
    digits = f"{int.from_bytes(secret) % POSSIBLE_CODES:012}"
    return f"{digits[:4]} {digits[4:8]} {digits[8:]}"


def digits_of(code: str) -> str:
    return code.replace(" ", "")


def is_same_code(typed: str, code: str) -> bool:
    return hmac.compare_digest(digits_of(typed), digits_of(code))
