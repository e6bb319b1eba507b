import re
from dataclasses import dataclass
from typing import Annotated

from marshmallow import ValidationError

from infra.validation.fields import Text

CONTACT_DETAILS = re.compile(r"@|\d(?:[ ()./-]?\d){5}")


def check_no_contact_details(text: str) -> None:
    if CONTACT_DETAILS.search(text):
        raise ValidationError("Leave out e-mail addresses and numbers of six digits or more.")


Purpose = Annotated[
    str,
    Text(
        data_key="X-Purpose",
        metadata={"description": "Why you read personal data. It is stored in the access log."},
    ),
    check_no_contact_details,
]
"""The caller's reason for reading personal data.

The reason is stored in the access log, so it must not contain personal data itself.
"""


@dataclass(frozen=True, kw_only=True)
class OptionalPurpose:
    """The optional `X-Purpose` header. If it is sent, the response includes personal data."""

    purpose: Purpose | None = None


@dataclass(frozen=True, kw_only=True)
class RequiredPurpose:
    purpose: Purpose
