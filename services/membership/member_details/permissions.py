"""Checks for reading personal data: a scope, access to the person's unit, and a stated purpose."""

import re
from collections.abc import Callable
from dataclasses import dataclass
from typing import Annotated

from infra.validation.fields import Text
from infra.validation.text_fields import check_no_contact_details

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


LONG_NUMBER = re.compile(r"\d(?:[ ()./-]?\d){5,}")
"""Looser than a label's rule, because programs send purposes such as "export 1280 (2026)"."""


def allow_all_units(_: str) -> bool:
    """Allow every unit, as a party-wide token does."""
    return True


def _check_purpose(text: str) -> None:
    check_no_contact_details(text, LONG_NUMBER)


Purpose = Annotated[
    str,
    Text(
        data_key="X-Purpose",
        metadata={"description": "Why you read personal data. It is stored in the access log."},
    ),
    _check_purpose,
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
