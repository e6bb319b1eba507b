"""Makes untrusted message text safe to print on a terminal."""

import re

# Control characters, except line ends and tabs, and marks that change the text direction.
CONTROL = re.compile(r"[\x00-\x08\x0b-\x1f\x7f-\x9f\u202a-\u202e\u2066-\u2069]")


def sanitize(text: str) -> str:
    """Replace control characters with their codes, such as `\\x1b`."""
    return CONTROL.sub(lambda match: f"\\x{ord(match[0]):02x}", text)
