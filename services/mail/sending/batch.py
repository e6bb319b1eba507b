"""What the stages of sending pass to each other: a batch, with one attempt for each delivery."""

import time
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import NamedTuple
from uuid import UUID

from infra.contracts.recipients import Recipient
from services.mail.messages.deliveries import Delivery
from services.mail.messages.models import Message
from services.mail.messages.priorities import CODE
from services.mail.sending.refusals import Refusal
from services.mail.sending.transports import Outcome
from services.mail.texts.contents import Content
from services.mail.texts.kind_types import Kind
from services.mail.texts.kinds import KINDS

BATCH_SECONDS = 3
"""The time limit for a batch, and separately for each group in it. Untried mail is requeued.

A batch can thus take twice this time, which must fit in a graceful shutdown.
"""


class Skipped(Enum):
    """A result that leaves the delivery as it is. It keeps its lease, so other mail goes first."""

    POSTPONED = auto()
    """It could not be screened or composed, for example because a service is down."""
    DECLINED = auto()
    """A last check held it back, for example because a housemate's copy is being sent."""


class Requeued(NamedTuple):
    """A result that returns the delivery to the queue at once, with another priority."""

    priority: int


class Mail(NamedTuple):
    """Whom an e-mail goes to, and what it says. This is fetched for one attempt, and not stored."""

    recipient: Recipient
    content: Content


@dataclass
class Attempt:
    """One claimed delivery on its way through the stages.

    The first stage that decides the delivery's fate sets `result`, and only the stage "record"
    stores that result. A delivery without a result goes back to the queue when the batch ends.
    """

    delivery: Delivery
    message: Message
    mail: Mail | None = None
    """Set by screening, if the recipient still gets the message."""
    has_begun: bool = False
    """Whether the state `sending` was committed, after which the e-mail may have left."""
    result: Outcome | Refusal | Skipped | Requeued | None = None
    recorded: Outcome | None = None
    """The state and reason that were stored, for the log."""

    @property
    def kind(self) -> Kind:
        return KINDS[self.message.kind]

    @property
    def address_id(self) -> UUID | None:
        """The id of the e-mail address that a bounce counts against, if any."""
        if self.mail and self.kind.flags_address:
            return self.mail.recipient.address_id
        return None

    @property
    def is_logged(self) -> bool:
        """A line or a span about a sign-in code would reveal that the address is a member's."""
        return self.delivery.priority != CODE

    @property
    def may_have_left(self) -> bool:
        return self.has_begun and not isinstance(self.result, Refusal)


Group = list[Attempt]
"""Attempts that have the same text, so that they are screened with the same lookups."""


class RelayState(Enum):
    """What a batch knows about the SMTP relay."""

    ACCEPTING = auto()
    REFUSING = auto()
    """It has refused mail since it last accepted any."""
    PAUSED = auto()
    """A refusal in this batch has paused sending, so the rest of the batch must wait."""


@dataclass
class Batch:
    """The deliveries that one sender has claimed, and sends over one connection.

    `reservation_id` is the batch's reservation in the quota, if it counts against a quota.
    """

    attempts: list[Attempt]
    relay: RelayState
    reservation_id: UUID | None
    claimed_at: float = field(default_factory=time.monotonic)
    is_server_down: bool = False

    @property
    def has_progressed(self) -> bool:
        return any(attempt.result not in (None, Skipped.POSTPONED) for attempt in self.attempts)
