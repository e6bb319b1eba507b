from collections.abc import Mapping
from dataclasses import dataclass, fields
from typing import Any


@dataclass(frozen=True, kw_only=True)
class ContactResponse:
    """A person's contact details, without any other personal data.

    In a list item, they require the `X-Purpose` header and the `membership:contacts` scope.
    """

    name: str | None
    phone: str | None
    email: str | None


def contact_of(personal: Mapping[str, Any]) -> ContactResponse:
    return ContactResponse(
        **{each.name: personal.get(each.name) for each in fields(ContactResponse)}
    )
