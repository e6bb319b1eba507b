from dataclasses import dataclass
from typing import Annotated, Literal

from marshmallow.validate import Regexp

from infra.validation.fields import Text
from services.mail.choices.schemas import Choices, ChoicesPatch

URL_SAFE = Regexp(r"^[A-Za-z0-9_-]+$", error="Use the key exactly as it is in the link.")


@dataclass(frozen=True, kw_only=True)
class KeyRequest:
    """`key` is the key in a message's unsubscribe link."""

    key: Annotated[str, Text(1, 100), URL_SAFE]


@dataclass(frozen=True, kw_only=True)
class ChoicesRequest(ChoicesPatch, KeyRequest):
    """False turns a choice off, and true turns it on. A choice that is left out stays as it is."""


@dataclass(frozen=True, kw_only=True)
class ChoicesResponse(Choices):
    """What the recipient wants. `group` turns off the key's message, unless it is always sent."""

    group: Literal["reminders", "invitations", "questions", "mailings", "week"] | None
