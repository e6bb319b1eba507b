"""How a service has mail sent: one event, and one call for mail that needs the owner's records."""

from dataclasses import dataclass
from datetime import date, datetime
from typing import Annotated, Literal
from uuid import UUID

from infra.contracts.call import Call
from infra.contracts.recipients import Ids, Recipient
from infra.validation.fields import Text, UnitCode


@dataclass(frozen=True, kw_only=True)
class MailRequest:
    """The fields of the event `mail_requested`. A service narrows `kind` to a list of its own.

    `to_ids` are the ids of people, or of records that hold an e-mail address, such as applications.
    `unit`, `day` and `about_id` say what the mail concerns, if its kind needs that. There is no
    field for free text, because events are stored for good.
    """

    kind: str
    to_ids: list[UUID]
    unit: UnitCode | None = None
    day: date | None = None
    about_id: UUID | None = None


RecordType = Literal[
    "application", "signature", "address_request", "address_change", "membership_notice"
]
MembershipChange = Literal["ended", "lapsed", "restored", "moved"]


@dataclass(frozen=True, kw_only=True)
class RecordMailsRequest:
    """Asks for the mail to records that hold an e-mail address of their own."""

    record_type: RecordType
    ids: Ids


@dataclass(frozen=True, kw_only=True)
class RecordMail:
    """The e-mail address of a record, and what else its type of record has to tell.

    `code` confirms an application, a signature or a new e-mail address, until it is used.

    An application `is_shared` if the register has its e-mail address under another name. Without a
    code, the applicant `has_joined` by this form, `is_waiting` for a registrar's decision, or else
    was a member already.

    A signature has its petition's `title` and `outcome`, and the `path` that withdraws it.

    A membership notice has `change`, `changed_at`, `left_on`, and a line of `contacts` per unit.
    """

    recipient: Recipient
    code: str | None = None
    is_shared: bool = False
    has_joined: bool = False
    is_waiting: bool = False
    title: str | None = None
    outcome: Annotated[str | None, Text(max_length=5000)] = None
    path: str | None = None
    change: MembershipChange | None = None
    is_corrected: bool = False
    """In place of a `change`: a correction may have cost the member their vote."""
    changed_at: datetime | None = None
    left_on: date | None = None
    contacts: Annotated[str | None, Text(max_length=2000)] = None


@dataclass(frozen=True, kw_only=True)
class RecordMails:
    """The mail that is still needed. A record that is gone, or needs no mail, is left out."""

    mails: list[RecordMail]


GET_RECORD_MAILS = Call("membership", "get_record_mails", RecordMailsRequest, RecordMails)
