"""The access service's RPC calls to identify people who sign in, and to mail them secrets."""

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
    """The current members who have an e-mail address, and the blind index of that address.

    Send mail only to `email`, the spelling that was compared, because another spelling could be
    somebody else's mailbox. The blind index is returned even if no member has the address.
    """

    email: Annotated[str | None, Text(high=320)]
    blind_index: str
    owners: list[AddressOwner]


MAX_CLAIM_LENGTH = 100


@dataclass(frozen=True, kw_only=True)
class SingleSignOnMemberRequest:
    """Asks which member a single sign-on belongs to. `claim` is the provider's id or number."""

    claim: Annotated[str, Text(high=MAX_CLAIM_LENGTH)]


@dataclass(frozen=True, kw_only=True)
class SingleSignOnMember:
    """The current member who matches a single sign-on, or a `problem` for the operator to fix."""

    member_id: UUID | None
    problem: Literal["claim_format", "several_members"] | None


@dataclass(frozen=True, kw_only=True)
class IdentitiesRequest:
    """Asks for members' identities. Set `with_names` only for a user who has authenticated as them.

    With `shared_in`, the response says who shares an e-mail address with a member of that unit.
    """

    member_ids: Ids
    with_names: bool = False
    shared_in: UnitCode | None = None


@dataclass(frozen=True, kw_only=True)
class Identity:
    """A current member. `address_id` changes with their e-mail address, and is None without one."""

    member_id: UUID
    address_id: UUID | None
    name: str | None
    unit: str
    is_confirmed: bool
    shares_address: bool = False


@dataclass(frozen=True, kw_only=True)
class Identities:
    """The identities of the requested members. Anybody who is not a current member is left out."""

    members: list[Identity]


@dataclass(frozen=True, kw_only=True)
class JoinerRequest:
    """The token of an application that has just been confirmed with its mailed code."""

    token: Annotated[str, Text(22, 100)]


@dataclass(frozen=True, kw_only=True)
class Joiner:
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class SecretMessage:
    """A request to mail a sign-in code, or an invitation link for a role in `unit`.

    It is sent only before `expires_at`. An invitation goes to its `owner`, unless their e-mail
    address has changed. A code goes to `email` in `language`, and is not linked to any member. A
    code without `email` is queued but never sent, so that the call's duration does not reveal who
    is a member.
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
    """Confirms that the mail service has stored the message."""


@dataclass(frozen=True, kw_only=True)
class MailStatusRequest:
    """An empty object."""


@dataclass(frozen=True, kw_only=True)
class MailStatus:
    """Whether an outage currently stops mailed codes. It does not depend on the recipient."""

    is_stopped: bool
