"""What mail asks about people: who is on a list, where they are reached, and their links."""

from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated, Literal
from uuid import UUID

from marshmallow.validate import Length

from infra.domain.correspondence.languages import DEFAULT_LANGUAGE, Language
from infra.validation.fields import Text, UnitCode

MAX_IDS = 1000
AUDIENCE_PAGE_SIZE = 1000

MemberList = Literal["all", "new", "never_came", "unpaid", "wants_task", "has_task"]
"""A named list of current members. Membership's `member_lists/selection.py` defines them."""

MailList = Literal[MemberList, "board", "prospects"]
"""`board` is the unit's own board: the holders of its board posts and of its elected titles.

`prospects` are no members. They have an address, and agreed to invitations and mailings.
"""

Obstacle = Literal["no_address", "bounced_before", "not_member"]
"""Why a person can get no mail."""

Ids = Annotated[list[UUID], Length(1, MAX_IDS)]


@dataclass(frozen=True, kw_only=True)
class Selection:
    """The members on a named list who have the interest and the competence, if those are set.

    `role` selects the holders of that post in the units below.
    """

    member_list: MailList = "all"
    role: Annotated[str | None, Text(high=40)] = None
    interest: Annotated[str | None, Text(high=50)] = None
    competence: Annotated[str | None, Text(high=50)] = None

    @property
    def is_by_role(self) -> bool:
        """Whether members are selected by where they hold a post, and not by where they belong."""
        return self.member_list == "board" or self.role is not None


@dataclass(frozen=True, kw_only=True)
class AudienceRequest(Selection):
    """Selects the current members in `units` and below who match all other fields.

    `draw_id` selects the members of a panel sample. `after` is the previous page's `next`.
    `confirmed_by` leaves out the members who were not confirmed at that instant.
    """

    units: list[UnitCode]
    member_ids: Ids | None = None
    draw_id: UUID | None = None
    only_confirmed: bool = False
    confirmed_by: datetime | None = None
    after: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class AudiencePage:
    """Up to AUDIENCE_PAGE_SIZE members in order of id, grouped by whether mail reaches them."""

    reachable: list[UUID]
    no_address: list[UUID]
    bounced_before: list[UUID]
    next: UUID | None


@dataclass(frozen=True, kw_only=True)
class AudienceCounts:
    """The sizes of the groups of `AudiencePage`, over all pages."""

    reachable: int
    no_address: int
    bounced_before: int


@dataclass(frozen=True, kw_only=True)
class SendersRequest:
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class Senders:
    """The units whose mailings to all members are for a member. Only confirmed members have any."""

    units: list[UnitCode]


@dataclass(frozen=True, kw_only=True)
class RecipientsRequest:
    """`person_ids` are members or prospects. Members see `purpose` in their access log.

    With `despite_bounce`, an address that has bounced is returned too. With `despite_departure`, so
    is that of a member who has left, but that of one who has died only with `despite_death`.
    Replies go to `sending_unit`, or else to each person's unit.
    """

    person_ids: Ids
    purpose: str
    despite_bounce: bool = False
    despite_departure: bool = False
    despite_death: bool = False
    sending_unit: UnitCode | None = None


@dataclass(frozen=True, kw_only=True)
class Recipient:
    """A member or prospect who can get mail. A prospect has no `first_name`.

    `address_id` changes with the address, and reveals nothing about it.
    `housemate_ids` are the other current members who have the address.
    `reply_to` is the contact address of the unit that writes, if there is one.
    `welcome_text` is the paragraph that a trial adds to this member's welcome.
    `invitation_token` lets a prospect sign up without typing their details.
    """

    person_id: UUID
    unit: UnitCode
    first_name: str | None
    email: Annotated[str, Text(high=320)]
    address_id: UUID
    language: Language = DEFAULT_LANGUAGE
    housemate_ids: list[UUID] = field(default_factory=list)
    reply_to: Annotated[str | None, Text(high=320)] = None
    welcome_text: Annotated[str | None, Text(high=2000)] = None
    invitation_token: str | None = None


@dataclass(frozen=True, kw_only=True)
class Unreachable:
    person_id: UUID
    obstacle: Obstacle


@dataclass(frozen=True, kw_only=True)
class RecipientsResponse:
    """Each requested id is in one of the lists. Unknown, erased and merged ids are `not_member`."""

    recipients: list[Recipient]
    unreachable: list[Unreachable]


@dataclass(frozen=True, kw_only=True)
class PaperRequest:
    message_id: UUID


@dataclass(frozen=True, kw_only=True)
class PaperCopy:
    """The members without a working address that a message of `unit` was for, and its occasion."""

    unit: UnitCode
    board_only: bool
    is_formal: bool
    details: Annotated[str, Text(0, 30_000)]
    member_ids: list[UUID]


@dataclass(frozen=True, kw_only=True)
class PaperResponse:
    copy: PaperCopy | None


@dataclass(frozen=True, kw_only=True)
class ApplicantRequest:
    application_id: UUID


@dataclass(frozen=True, kw_only=True)
class ApplicantLetter:
    """Somebody who has sent the form for joining. A member, or a declined person, has no code.

    `is_shared` is true if the register has the address under another name.
    """

    recipient: Recipient
    code: str | None
    is_shared: bool


@dataclass(frozen=True, kw_only=True)
class SignersRequest:
    signature_ids: Ids


@dataclass(frozen=True, kw_only=True)
class SignerLetter:
    """Somebody who has sent a petition's form. `code` is None once it is confirmed.

    `path` follows the site's address, and opens the page on which the signer withdraws.
    """

    recipient: Recipient
    title: str
    path: str
    code: str | None
    outcome: Annotated[str | None, Text(high=5000)]


@dataclass(frozen=True, kw_only=True)
class SignerLetters:
    """A deleted signature, or a form whose code no longer works, has no letter."""

    letters: list[SignerLetter]


@dataclass(frozen=True, kw_only=True)
class QuestionRequest:
    id: UUID


@dataclass(frozen=True, kw_only=True)
class Question:
    """A consultation or a panel wave. `unit` asks it, of the members in `units` and below.

    It can be answered from `opens_at` to `closes_at`, unless `is_over`.
    """

    title: Annotated[str, Text(high=5000)]
    unit: UnitCode
    units: list[UnitCode]
    opens_at: datetime
    closes_at: datetime
    is_over: bool


@dataclass(frozen=True, kw_only=True)
class AnswerLinksRequest:
    question_id: UUID
    member_ids: Ids


@dataclass(frozen=True, kw_only=True)
class AnswerLink:
    """`path` follows the site's address, such as `/answer#r=…`. It answers for the member."""

    member_id: UUID
    path: Annotated[str, Text(high=1000)]


@dataclass(frozen=True, kw_only=True)
class AnswerLinks:
    """New links, which cannot be retrieved again. A member who may not answer has none."""

    links: list[AnswerLink]


@dataclass(frozen=True, kw_only=True)
class AddressCodeRequest:
    request_id: UUID


@dataclass(frozen=True, kw_only=True)
class AddressCode:
    """The address that a member wants to change to, and the code that confirms it."""

    recipient: Recipient
    code: str


@dataclass(frozen=True, kw_only=True)
class FormerAddressRequest:
    change_id: UUID


@dataclass(frozen=True, kw_only=True)
class FormerAddress:
    """The address that a change replaced. It is kept only as long as mail may wait."""

    recipient: Recipient
    changed_at: datetime
