from collections.abc import Mapping
from dataclasses import dataclass, fields
from typing import Annotated, Any

from infra.validation.fields import Text
from infra.validation.schema import nested


@dataclass(frozen=True, kw_only=True)
class ContactResponse:
    """A person's contact details, without any other personal data."""

    name: Annotated[str | None, Text(allow_none=True)]
    phone: Annotated[str | None, Text(allow_none=True)]
    email: Annotated[str | None, Text(allow_none=True)]


Contact = Annotated[ContactResponse, nested(ContactResponse)]
"""Contact details in a list item.

They require the `X-Purpose` header and the `membership:contacts` scope.
"""


def contact_of(personal: Mapping[str, Any]) -> ContactResponse:
    return ContactResponse(
        **{each.name: personal.get(each.name) for each in fields(ContactResponse)}
    )
