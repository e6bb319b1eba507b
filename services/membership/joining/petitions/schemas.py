from dataclasses import dataclass, field
from datetime import date
from typing import Annotated
from uuid import UUID

from infra.contracts.languages import DEFAULT_LANGUAGE, Language
from infra.core.ids import new_id
from infra.domain.mailed_codes import TypedCode
from infra.domain.pictures import PublicPicture
from infra.validation.fields import NewId, NoticeVersion, StrictInt, Text, UnitCode
from infra.validation.schema import UNSET
from services.membership.joining.interest_schemas import LinkToken
from services.membership.joining.personal_links import Via
from services.membership.joining.petitions.models import MAX_PAPER
from services.membership.joining.proofs import Proof
from services.membership.member_details.formats import PastedEmail

LongText = Annotated[str, Text(max_length=5000)]
UpdateText = Annotated[str, Text(max_length=2000)]


@dataclass(frozen=True, kw_only=True)
class PetitionRequest:
    """A new petition. `title` is the demand, and `recipient` is who will get the signatures."""

    id: NewId = field(default_factory=new_id)
    unit: UnitCode
    title: str
    text: LongText
    recipient: str
    last_day: date


@dataclass(frozen=True, kw_only=True)
class PetitionPatch:
    """Changes to a petition. `paper` is the total number of signatures on paper."""

    title: str = UNSET
    text: LongText = UNSET
    recipient: str = UNSET
    last_day: date = UNSET
    paper: Annotated[int, StrictInt(0, MAX_PAPER)] = UNSET


@dataclass(frozen=True, kw_only=True)
class OutcomeRequest:
    outcome: LongText


@dataclass(frozen=True, kw_only=True)
class PetitionUpdateRequest:
    """A new update. If the petition already has one with this `id`, its text is replaced."""

    id: NewId = field(default_factory=new_id)
    text: UpdateText


@dataclass(frozen=True, kw_only=True)
class PetitionUpdate:
    """A dated note on a petition's public page. It is not part of the wording that people sign."""

    id: UUID
    written_on: date
    text: UpdateText


@dataclass(frozen=True, kw_only=True)
class PetitionResponse:
    """A petition's public details. The signers' details are deleted after `names_until`."""

    id: UUID
    unit: UnitCode
    unit_name: str
    unit_kind: str
    title: str
    text: LongText
    recipient: str
    revision: int
    last_day: date
    names_until: date
    is_open: bool
    online: int
    paper: int
    outcome: LongText | None
    updates: list[PetitionUpdate]
    picture: PublicPicture | None


@dataclass(frozen=True, kw_only=True)
class OpenPetitions:
    items: list[PetitionResponse]


@dataclass(frozen=True, kw_only=True)
class SignatureRequest:
    """A request to sign a petition. `revision` is the version of the petition that was shown.

    `token` is a secret that the browser generates to identify the signature. With `may_contact`,
    the signer also becomes a prospect after confirming the signature.
    """

    token: LinkToken
    petition_id: UUID
    revision: Annotated[int, StrictInt(1)]
    name: Annotated[str, Text(max_length=100)]
    email: PastedEmail
    may_contact: bool = False
    notice_version: NoticeVersion = None
    language: Language = DEFAULT_LANGUAGE
    via: Via = None
    proof: Proof = None


@dataclass(frozen=True, kw_only=True)
class SignatureCodeRequest:
    """Confirms a signature with the mailed `code`. `token` is from the request to sign.

    With the `form_id` from a mailed link, only that form is confirmed. Send a new `token` then.
    """

    token: LinkToken
    code: TypedCode
    form_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class SignaturePreview:
    """Who would sign which petition, if a mailed link's form were confirmed."""

    petition_id: UUID
    name: str
    email: str
    may_contact: bool


@dataclass(frozen=True, kw_only=True)
class SignatureLinkRequest:
    """Identifies a signature. `token` is the token in the link that was mailed to the signer."""

    token: LinkToken


@dataclass(frozen=True, kw_only=True)
class ListedSignature:
    id: UUID
    name: str
    signed_on: date


@dataclass(frozen=True, kw_only=True)
class OwnSignature:
    """All stored data about a signer. `read_on` lists the days on which officers viewed it."""

    name: str
    email: str
    language: Language
    may_contact: bool
    notice_version: int | None
    signed_on: date
    read_on: list[date]
