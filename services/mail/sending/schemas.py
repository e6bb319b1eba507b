from dataclasses import dataclass
from typing import Annotated

from infra.validation.fields import Text


@dataclass(frozen=True, kw_only=True)
class StatusResponse:
    """`mailbox` is the Maildir that gets all messages, or null if they go to a mail server.

    `problem` says why sending fails at present. `waiting` counts the deliveries that await a first
    attempt, and `wait_seconds` is the age of the oldest message among them. `bounce_problem` says
    why the bounce mailbox cannot be opened.
    """

    mailbox: Annotated[str | None, Text(high=4096)]
    problem: Annotated[str | None, Text(high=1000)]
    reads_bounces: bool
    bounce_problem: Annotated[str | None, Text(high=1000)]
    waiting: int
    wait_seconds: float


@dataclass(frozen=True, kw_only=True)
class TransportResponse:
    is_local_mailbox: bool
