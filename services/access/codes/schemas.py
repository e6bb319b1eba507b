from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Regexp

from infra.validation.fields import Text


@dataclass(frozen=True, kw_only=True)
class CodeRequest:
    email: Annotated[
        str,
        Text(high=254, metadata={"example": "anna@example.se"}),
        Regexp(r"[^@\s]+@[^@\s]+\Z", error="Write an e-mail address, such as anna@example.se."),
    ]


@dataclass(frozen=True, kw_only=True)
class VerifyRequest:
    """`member_id` chooses among the members who share the address."""

    code: Annotated[str, Text(), Regexp(r"[0-9]{6}\Z", error="Write the six digits of the mail.")]
    member_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class NamedMember:
    member_id: UUID
    name: str


@dataclass(frozen=True, kw_only=True)
class VerifyResponse:
    """Unless `is_signed_in`, send the code again with the id of one of the `people`."""

    is_signed_in: bool
    people: list[NamedMember]
