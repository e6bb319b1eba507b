"""The access service's RPC calls to identify people who sign in, and to mail them secrets."""

from dataclasses import dataclass
from datetime import datetime
from typing import Annotated, Literal
from uuid import UUID

from infra.contracts.call import Call
from infra.contracts.languages import DEFAULT_LANGUAGE, Language
from infra.contracts.recipients import Ids
from infra.core.errors import Invalid
from infra.validation.fields import Text, UnitCode


@dataclass(frozen=True, kw_only=True)
class AddressRequest:
    email: Annotated[str, Text(max_length=320)]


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

    email: Annotated[str | None, Text(max_length=320)]
    blind_index: str
    owners: list[AddressOwner]


MAX_CLAIM_LENGTH = 100


@dataclass(frozen=True, kw_only=True)
class SingleSignOnMemberRequest:
    """Asks which member is signing in. `claim` is the single sign-on provider's id for the user."""

    claim: Annotated[str, Text(max_length=MAX_CLAIM_LENGTH)]


@dataclass(frozen=True, kw_only=True)
class SingleSignOnMember:
    """The member who matches a single sign-on user. `problem` reports bad or ambiguous data."""

    member_id: UUID | None
    problem: Literal["claim_format", "several_members"] | None


@dataclass(frozen=True, kw_only=True)
class IdentitiesRequest:
    """Asks for members' details. Set `with_names` only if the user has proved to be those members.

    If `shared_in` names a unit, the response also says whether each member shares an e-mail address
    with a member of that unit.
    """

    member_ids: Ids
    with_names: bool = False
    shared_in: UnitCode | None = None


@dataclass(frozen=True, kw_only=True)
class Identity:
    """A current member's details. `address_id` is an opaque id for their e-mail address, if any."""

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
    """Asks which member was created from the joining form with this token, to sign them in."""

    token: Annotated[str, Text(22, 100)]


@dataclass(frozen=True, kw_only=True)
class Joiner:
    """A new member. `address_id` stands for the e-mail address that they have just confirmed."""

    member_id: UUID
    address_id: UUID


@dataclass(frozen=True, kw_only=True)
class SecretMessage:
    """A request to mail a sign-in code to `email`, or a new officer's invitation to `owner`.

    Nothing is sent after `expires_at`, and an invitation is not sent if the member's e-mail address
    has changed since this request. If `email` is None, the code is queued but never sent. The call
    then takes as long as for a real member, so its duration does not reveal who is a member.
    """

    id: UUID
    kind: Literal["sign_in_code", "role_invitation"]
    owner: AddressOwner | None = None
    email: Annotated[str | None, Text(max_length=320)] = None
    language: Language = DEFAULT_LANGUAGE
    secret: Annotated[str, Text(max_length=500)]
    expires_at: datetime
    role: str | None = None
    unit: UnitCode | None = None


@dataclass(frozen=True, kw_only=True)
class Accepted:
    """Confirms that the mail service has stored the message."""


@dataclass(frozen=True, kw_only=True)
class MailStatusRequest:
    """Asks whether codes can be mailed right now. Each `purpose` has its own room in the quota.

    `address` is the code for a confirmed member's new e-mail address, and `newcomer_address` is the
    same code for an unconfirmed member.
    """

    purpose: Literal["sign_in", "address", "newcomer_address", "joining", "signature"] = "sign_in"


@dataclass(frozen=True, kw_only=True)
class MailStatus:
    """Whether the codes cannot be mailed right now, because mail is down or paused."""

    is_stopped: bool


SEND_SECRET = Call("mail", "send_secret", SecretMessage, Accepted)
GET_CODE_STATUS = Call("mail", "get_code_status", MailStatusRequest, MailStatus)
IDENTIFY_JOINER = Call("membership", "identify_joiner", JoinerRequest, Joiner, raises=(Invalid,))
FIND_ADDRESS_OWNERS = Call("membership", "find_address_owners", AddressRequest, AddressOwners)
GET_IDENTITIES = Call("membership", "get_identities", IdentitiesRequest, Identities)
FIND_SINGLE_SIGN_ON_MEMBER = Call(
    "membership", "find_single_sign_on_member", SingleSignOnMemberRequest, SingleSignOnMember
)
