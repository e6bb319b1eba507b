from dataclasses import dataclass
from datetime import datetime
from typing import Annotated

from marshmallow import fields

from infra.validation.fields import Text
from infra.validation.query_strings import Paging

AnyText = Annotated[str, fields.String()]


@dataclass(frozen=True, kw_only=True)
class MailboxQuery(Paging):
    """`search` is a part of the recipient's address or of the subject."""

    search: Annotated[str, Text(0, 100)] = ""


@dataclass(frozen=True, kw_only=True)
class MailboxMessage:
    """A message's plain text. `calendar` is the content of its calendar file, if it has one."""

    key: AnyText
    to: AnyText
    subject: AnyText
    sent_at: datetime
    text: AnyText
    calendar: AnyText | None


@dataclass(frozen=True, kw_only=True)
class MailboxPage:
    """`total` counts the matching messages on all pages."""

    items: list[MailboxMessage]
    next: str | None
    total: int
