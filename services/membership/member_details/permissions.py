"""Checks for reading personal data: a scope, access to the person's unit, and a stated purpose."""

import re
from collections.abc import Callable
from dataclasses import dataclass
from typing import Annotated

from marshmallow import ValidationError

from infra.validation.fields import Text

PERSONAL_SCOPE = "membership:personal"
CONTACTS_SCOPE = "membership:contacts"
"""Grants access to names, phone numbers and e-mail addresses only."""


NAMES_SCOPE = "membership:names"
"""Grants access to names only."""


EXPORT_SCOPE = "membership:export"
MEMBER_CARE_SCOPES = frozenset({CONTACTS_SCOPE, "membership:welcome"})
"""The scopes that let a caller see why a member left, and what a member said in a phone call."""


UnitAccessCheck = Callable[[str], bool]
"""A function that returns whether the caller has access to a unit."""


RequireUnit = Callable[[str], None]
"""A function that raises Forbidden unless the caller has access to a unit."""


CONTACT_DETAILS = re.compile(r"@|\d(?:[ ()./-]?\d){5}")


def allow_all_units(_: str) -> bool:
    """Allow every unit, as a party-wide token does."""
    return True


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
