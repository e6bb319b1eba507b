"""The request field that says who did something, such as `logged_by` or `assignee`.

Its value is stored in clear text, and an erasure finds only ids, so it must never be a name.
"""

import re
from typing import Any

from marshmallow import ValidationError

from infra.localisation.country.contact_detection import find_contact_details
from infra.security import context
from infra.validation.fields import HEX_ID, Text

NUMBER = re.compile(r"[0-9]{1,20}")
MIN_DIGITS_WITHOUT_PREFIX = 9
"""From this length, a number may be a telephone or personal number that has lost its `0` or `+`."""

REMEDY = (
    "Send the person's id (a UUID), a number that is no personal or telephone number, "
    "or your own token's subject."
)


class PersonReference(Text):
    """A UUID, a number such as `104233`, or the subject of the caller's own token."""

    def __init__(self) -> None:
        super().__init__(max_length=64, metadata={"description": REMEDY})

    def _deserialize(self, value: Any, attr: str | None, data: Any, **kwargs: Any) -> str:
        text = super()._deserialize(value, attr, data, **kwargs)
        try:
            return normalise_reference(text)
        except ValueError as error:
            raise ValidationError(str(error)) from None


def normalise_reference(text: str) -> str:
    """Return a `PersonReference` as it is stored. Raises ValueError, which has the remedy."""
    if HEX_ID.match(text):
        # Erasures and merges look for the id in lower case.
        return text.lower()
    if text == context.current().caller or _is_impersonal_number(text):
        return text
    raise ValueError(f"Not an id. {REMEDY}")


def _is_impersonal_number(text: str) -> bool:
    if not NUMBER.fullmatch(text) or find_contact_details(text):
        return False
    if len(text) < MIN_DIGITS_WITHOUT_PREFIX:
        return True
    return not any(find_contact_details(prefix + text) for prefix in ("0", "+"))
