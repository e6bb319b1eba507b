"""What access asks membership about people who sign in, and the secrets that it hands to mail."""

from dataclasses import dataclass
from datetime import datetime
from typing import Annotated, Literal
from uuid import UUID

from infra.correspondence.recipients import Ids
from infra.validation.fields import Text, UnitCode


@dataclass(frozen=True, kw_only=True)
class AddressRequest:
    email: Annotated[str, Text(high=320)]


@dataclass(frozen=True, kw_only=True)
class AddressOwner:
    member_id: UUID
    address_id: UUID


@dataclass(frozen=True, kw_only=True)
class AddressOwners:
    """The current members with an address. `mark` is its blind index, also if nobody has it."""

    mark: str
    owners: list[AddressOwner]


@dataclass(frozen=True, kw_only=True)
class IdentitiesRequest:
    """Names are read only with a `purpose`, which the members see in their access log."""

    member_ids: Ids
    purpose: str | None = None


@dataclass(frozen=True, kw_only=True)
class Identity:
    """`address_id` changes with the member's address, and is None without one."""

    member_id: UUID
    address_id: UUID | None
    name: str | None
    unit: str
    is_confirmed: bool


@dataclass(frozen=True, kw_only=True)
class Identities:
    """Those of the requested ids that are current members."""

    members: list[Identity]


@dataclass(frozen=True, kw_only=True)
class SecretMessage:
    """A sign-in code, or the link of an invitation to the `post` in `unit`.

    It is sent only before `expires_at`, and only while `address_id` is the member's address.
    A message without an `owner` is handled like any other but never sent, so that the time of the
    call does not tell who is a member.
    """

    id: UUID
    kind: Literal["sign_in_code", "post_invitation"]
    owner: AddressOwner | None
    secret: Annotated[str, Text(high=500)]
    expires_at: datetime
    post: str | None = None
    unit: UnitCode | None = None


@dataclass(frozen=True, kw_only=True)
class Accepted:
    """Mail has stored the message."""
