from collections.abc import Mapping
from dataclasses import dataclass
from typing import Annotated, Any

from infra.validation.fields import Text
from infra.validation.schema import nested


@dataclass(frozen=True, kw_only=True)
class ContactResponse:
    """How to reach a person, and nothing else about them."""

    name: Annotated[str | None, Text(allow_none=True)]
    phone: Annotated[str | None, Text(allow_none=True)]
    email: Annotated[str | None, Text(allow_none=True)]


Contact = Annotated[ContactResponse, nested(ContactResponse)]
"""In lists, with the header `X-Purpose` and the scope `membership:personal`."""


def contact_of(personal: Mapping[str, Any]) -> ContactResponse:
    return ContactResponse(**{name: personal.get(name) for name in ("name", "phone", "email")})
