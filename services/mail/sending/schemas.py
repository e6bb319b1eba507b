from dataclasses import dataclass
from typing import Annotated

from infra.validation.fields import Text
from services.mail.sending.status import Pause


@dataclass(frozen=True, kw_only=True)
class StatusResponse:
    """The state of sending. `mailbox` is the local Maildir, or null if mail goes to a server.

    `problem` says why sending fails at present. `waiting` counts the deliveries that await a first
    attempt, and `wait_seconds` is the age of the oldest message among them. `bounce_problem` says
    why the bounce mailbox cannot be opened. `pause` says why mailings wait, if they do.

    `unconfirmed` counts the last seven days' deliveries that may not have arrived, and that are not
    sent again. `lost_notices` counts the last day's security notices and cancellations that have
    failed, or were repeated in vain.
    """

    mailbox: Annotated[str | None, Text(max_length=4096)]
    problem: Annotated[str | None, Text(max_length=1000)]
    pause: Pause | None
    reads_bounces: bool
    bounce_problem: Annotated[str | None, Text(max_length=1000)]
    waiting: int
    wait_seconds: float
    unconfirmed: int
    lost_notices: int


@dataclass(frozen=True, kw_only=True)
class TransportResponse:
    is_local_mailbox: bool
    pause: Pause | None
