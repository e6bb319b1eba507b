"""What access asks membership about people who sign in, and the secrets that it hands to mail."""

from dataclasses import dataclass
from datetime import datetime
from typing import Annotated, Literal
from uuid import UUID

from infra.domain.correspondence.languages import DEFAULT_LANGUAGE, Language
from infra.domain.correspondence.recipients import Ids
from infra.validation.fields import Text, UnitCode


@dataclass(frozen=True, kw_only=True)
class AddressRequest:
    email: Annotated[str, Text(high=320)]


@dataclass(frozen=True, kw_only=True)
class AddressOwner:
    member_id: UUID
    address_id: UUID
    has_bounced: bool = False


@dataclass(frozen=True, kw_only=True)
class AddressOwners:
    """The current members with an address. `blind_index` is its blind index, also if nobody has it.

    `email` is the spelling that was compared. Another spelling could be somebody else's mailbox.
    """

    email: Annotated[str | None, Text(high=320)]
    blind_index: str
    owners: list[AddressOwner]


MAX_CLAIM_LENGTH = 100


@dataclass(frozen=True, kw_only=True)
class SingleSignOnMemberRequest:
    """`claim` is what the provider of party accounts calls the member: an id or a number."""

    claim: Annotated[str, Text(high=MAX_CLAIM_LENGTH)]


@dataclass(frozen=True, kw_only=True)
class SingleSignOnMember:
    """The account's current member, if any. A `problem` is one that the operator can act on."""

    member_id: UUID | None
    problem: Literal["claim_format", "several_members"] | None


@dataclass(frozen=True, kw_only=True)
class IdentitiesRequest:
    """Names are only for somebody who has shown a code, invitation or passkey of these members.

    With `shared_in`, the response says who shares an address with a member of that unit.
    """

    member_ids: Ids
    with_names: bool = False
    shared_in: UnitCode | None = None


@dataclass(frozen=True, kw_only=True)
class Identity:
    """`address_id` changes with the member's address, and is None without one."""

    member_id: UUID
    address_id: UUID | None
    name: str | None
    unit: str
    is_confirmed: bool
    shares_address: bool = False


@dataclass(frozen=True, kw_only=True)
class Identities:
    """Those of the requested ids that are current members."""

    members: list[Identity]


@dataclass(frozen=True, kw_only=True)
class JoinerRequest:
    """The key of a form for joining, which has just been confirmed with its code."""

    token: Annotated[str, Text(22, 100)]


@dataclass(frozen=True, kw_only=True)
class Joiner:
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class SecretMessage:
    """A sign-in code, or the link of an invitation to the `role` in `unit`.

    It is sent only before `expires_at`. An invitation goes to its `owner`, unless their address has
    changed. A code goes to `email` in `language`, and leaves no trace with any member. A code
    without `email` is queued but never sent, so that the call's time does not tell who is a member.
    """

    id: UUID
    kind: Literal["sign_in_code", "role_invitation"]
    owner: AddressOwner | None = None
    email: Annotated[str | None, Text(high=320)] = None
    language: Language = DEFAULT_LANGUAGE
    secret: Annotated[str, Text(high=500)]
    expires_at: datetime
    role: str | None = None
    unit: UnitCode | None = None


@dataclass(frozen=True, kw_only=True)
class Accepted:
    """Mail has stored the message."""


@dataclass(frozen=True, kw_only=True)
class MailStatusRequest:
    """An empty object."""


@dataclass(frozen=True, kw_only=True)
class MailStatus:
    """Whether an outage stops mailed codes now. It depends on no address."""

    is_stopped: bool
