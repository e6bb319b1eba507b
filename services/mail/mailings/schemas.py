from dataclasses import dataclass, field
from datetime import datetime
from typing import Annotated, Literal
from uuid import UUID

from marshmallow import ValidationError, fields
from marshmallow.validate import Length

from infra.contracts.recipients import MAX_IDS, MailList, Selection
from infra.core.ids import new_id
from infra.programme.current import PROGRAMME
from infra.validation.fields import ChoiceField, NewId, QueryBool, Text, UnitCode, check_distinct
from infra.validation.query_strings import UnitPageQuery
from services.mail.messages.deliveries import REASONS, STATES
from services.mail.texts.kinds import KINDS, names_where

MAX_TEXT_LENGTH = 20_000
MAX_FILES = 20
MAX_CONFIRMED = 500

MAX_BODY = 8_000_000
"""The request limit in bytes, which fits 5 MB of files in base64. The gateway must allow it."""

Role = Annotated[str | None, ChoiceField(*PROGRAMME.roles)]
Reason = Annotated[
    str | None, ChoiceField(*(reason for words in REASONS.values() for reason in words))
]


@dataclass(frozen=True, kw_only=True)
class Addressees(Selection):
    """A mailing's recipients: members or prospects in `unit` and below who match the filters."""

    unit: UnitCode
    role: Role = None
    member_ids: Annotated[list[UUID] | None, Length(1, MAX_IDS), check_distinct] = None

    def __post_init__(self) -> None:
        for name in ("role", "competence"):
            if self.member_list == "prospects" and getattr(self, name):
                raise ValidationError("Prospects have none. Leave this out.", name)


@dataclass(frozen=True, kw_only=True)
class CountRequest(Addressees):
    sent_as: Literal["mailing", "invitation", "summons"] = "mailing"
    """Decides which opt-outs apply. None applies to a summons to a meeting that takes decisions."""
    is_for_all: bool = False
    """Also count unconfirmed members, whom an invitation to an open activity reaches."""


@dataclass(frozen=True, kw_only=True)
class AudienceResponse:
    """How many members would get a mailing now, and why the others would not.

    `local_mailbox` is true if no mail server is set, so that messages reach nobody.
    """

    recipients: int
    no_address: int
    bounced_before: int
    unsubscribed: int
    local_mailbox: bool


@dataclass(frozen=True, kw_only=True)
class FileRequest:
    """An attachment, with its `content` in base64. A message can have at most 5 MB of files."""

    name: str
    content: Annotated[str, fields.String()]


Files = Annotated[list[FileRequest], Length(max=MAX_FILES)]


@dataclass(frozen=True, kw_only=True)
class FileResponse:
    """An attachment's name, and its `size` in bytes."""

    name: str
    size: int


@dataclass(frozen=True, kw_only=True)
class PreviewRequest:
    text: Annotated[str, Text(max_length=MAX_TEXT_LENGTH)]


@dataclass(frozen=True, kw_only=True)
class PreviewResponse:
    html: Annotated[str, fields.String()]


@dataclass(frozen=True, kw_only=True)
class Draft:
    """A mailing's content. The text can have a few kinds of Markdown.

    They are `**bold**`, `*italics*`, `# heading`, `- item` and `[name](https://example.org)`.
    Everything else arrives as written. It is not a template, so it cannot have variables.
    """

    unit: UnitCode
    subject: str
    text: Annotated[str, Text(max_length=MAX_TEXT_LENGTH)]
    files: Files = field(default_factory=list)


@dataclass(frozen=True, kw_only=True)
class MailingRequest(Draft, Addressees):
    """A mailing to the members in `unit` and below who match all the filters.

    With `send_at`, the mailing waits until then, and goes to those who match at that time.
    """

    id: NewId = field(default_factory=new_id)
    send_at: datetime | None = None


@dataclass(frozen=True, kw_only=True)
class SentTestResponse:
    local_mailbox: bool


@dataclass(frozen=True, kw_only=True)
class InvitationRequest(Addressees):
    """An invitation to an activity, course session or consultation (`kind`) with the id `about_id`.

    It goes to the members in `unit` and below who match all the filters. `text` adds the sender's
    own words. `text`, `files` and `send_at` work as in a mailing.

    A consultation is a secret ballot and allows no filters, because a sender who invited only a few
    chosen members could work out how they voted.
    """

    id: NewId = field(default_factory=new_id)
    kind: Annotated[str, ChoiceField(*names_where(lambda kind: kind.invites_to))]
    about_id: UUID
    text: Annotated[str | None, Text(max_length=2000)] = None
    files: Files = field(default_factory=list)
    send_at: datetime | None = None

    def __post_init__(self) -> None:
        super().__post_init__()
        if not KINDS[self.kind].asks_question:
            return
        for name, default in vars(Addressees(unit=self.unit)).items():
            if getattr(self, name) != default:
                raise ValidationError("A consultation asks everybody. Leave this out.", name)


@dataclass(frozen=True, kw_only=True)
class DeliveryCount:
    state: Annotated[str, ChoiceField(*STATES)]
    reason: Reason
    count: int


@dataclass(frozen=True, kw_only=True)
class MessageResponse:
    """A mailing or an invitation that an officer or another system has sent, and its progress.

    Sending starts at `due_at`. `is_prepared` is true once `deliveries` counts every recipient, and
    `is_finished` once no delivery is waiting, although bounces can still arrive. `without_address`
    is the number of members who can get the message only as a letter.

    An invitation's `subject` is the title of what it invites to. `member_list` is null if the
    recipients were chosen by id. `creator` is the sender's member id, or null for another system.
    """

    id: UUID
    kind: Annotated[str, ChoiceField(*names_where(lambda kind: kind.sent_by_officers))]
    unit: UnitCode
    member_list: MailList | None
    role: Role
    interest: str | None
    competence: str | None
    about_id: UUID | None
    subject: str | None
    text: Annotated[str | None, Text(max_length=MAX_TEXT_LENGTH)]
    files: list[FileResponse]
    creator: UUID | None
    created_at: datetime
    send_at: datetime | None
    due_at: datetime
    stopped_at: datetime | None
    paused_at: datetime | None
    """Set while the message is stopped because its author lost the right to send it."""
    is_prepared: bool
    is_finished: bool
    deliveries: list[DeliveryCount]
    without_address: int


@dataclass(frozen=True, kw_only=True)
class MessagesQuery(UnitPageQuery):
    finished: QueryBool | None = None
    paused: QueryBool | None = None
    about_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class ConfirmationRequest:
    message_ids: Annotated[list[UUID], Length(1, MAX_CONFIRMED), check_distinct]


@dataclass(frozen=True, kw_only=True)
class StartedInvitation(MessageResponse):
    """An invitation that has been accepted for sending.

    `audience` says how many of the invited can get it now, and why the others cannot.
    `skipped_ids` lists those others, if the request had `member_ids`.
    """

    audience: AudienceResponse
    skipped_ids: list[UUID]
