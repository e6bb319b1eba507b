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
    """The current members who use a given e-mail address, and a keyed hash of that address.

    Send mail only to `email`, because another spelling of the address could be somebody else's
    mailbox. The hash (`blind_index`) is returned even if no member has the address.
    """

    email: Annotated[str | None, Text(high=320)]
    blind_index: str
    owners: list[AddressOwner]


MAX_CLAIM_LENGTH = 100


@dataclass(frozen=True, kw_only=True)
class SingleSignOnMemberRequest:
    """Asks which member has used single sign-on. `claim` is the provider's id for the user."""

    claim: Annotated[str, Text(high=MAX_CLAIM_LENGTH)]


@dataclass(frozen=True, kw_only=True)
class SingleSignOnMember:
    """The current member who matches a single sign-on, or a `problem` for the operator to fix."""

    member_id: UUID | None
    problem: Literal["claim_format", "several_members"] | None


@dataclass(frozen=True, kw_only=True)
class IdentitiesRequest:
    """Asks who some members are. Set `with_names` only if the user has authenticated as them.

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
    """Identifies somebody who has just joined, by their application's token, to sign them in."""

    token: Annotated[str, Text(22, 100)]


@dataclass(frozen=True, kw_only=True)
class Joiner:
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class SecretMessage:
    """A request to mail a sign-in code, or an invitation link for a role in `unit`.

    Nothing is sent after `expires_at`. An invitation goes to the member `owner`, unless their
    e-mail address has changed. A code goes to `email`. If `email` is None, the code is queued but
    never sent, so that the call's duration does not reveal who is a member.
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
    """Asks whether sign-in codes can be mailed right now. The request has no fields."""


@dataclass(frozen=True, kw_only=True)
class MailStatus:
    """Whether an outage or a pause currently stops codes from being mailed, for all recipients."""

    is_stopped: bool
