"""HTTP routes to list, show, retry and discard a service's dead letters."""

from base64 import b64encode
from dataclasses import dataclass
from datetime import datetime
from typing import Annotated, ClassVar, NamedTuple
from uuid import UUID

import structlog
from marshmallow import ValidationError, fields, validate
from marshmallow.validate import Length

from infra.database import Database
from infra.database.paging import Page
from infra.events import dead_letter_admin, dead_letters
from infra.events.dead_letter_admin import Selection
from infra.events.dead_letters import DeadLetter
from infra.observability.correlation_ids import split_into_lines
from infra.service.event_handlers import SubscriptionRunner
from infra.transport.http.entrypoint import http
from infra.validation.fields import QueryBool
from infra.validation.query_strings import Paging
from infra.validation.schema import UNSET, from_attributes, provided_fields

log = structlog.get_logger(__name__)

IMMEDIATE_RETRIES = 100
"""How many dead letters are retried during the request. The rest are retried in the background."""

MAX_IDS = 1000
"""The maximum number of ids in one request."""


def _check_event_type(text: str) -> None:
    if dead_letters.valid_type(text) is None:
        raise ValidationError("Not an event type. Example: campaign.conversation_logged.v1.")


_TYPE_SHAPE = {
    "pattern": dead_letters.TYPE.pattern.replace(r"\Z", "$"),
    "minLength": 1,
    "maxLength": dead_letters.MAX_TYPE_LENGTH,
}
EventType = Annotated[str, fields.String(metadata=_TYPE_SHAPE), _check_event_type]
"""An event type with its version: `campaign.conversation_logged.v1`."""


@dataclass(frozen=True, kw_only=True)
class DeadLettersQuery(Paging):
    type: EventType | None = None
    exhausted: QueryBool | None = None


@dataclass(frozen=True, kw_only=True)
class SelectionRequest:
    """Selects dead letters. Send exactly one of `ids`, `type` and `all`."""

    ids: Annotated[list[UUID], Length(1, MAX_IDS)] = UNSET
    type: EventType = UNSET
    all: Annotated[bool, validate.Equal(True, error="Must be true.")] = UNSET

    def __post_init__(self) -> None:
        if len(provided_fields(self)) != 1:
            message = "Send exactly one of ids, type and all."
            raise ValidationError({name: [message] for name in provided_fields(self) or vars(self)})


@dataclass(frozen=True, kw_only=True)
class DeadLetterSummary:
    id: UUID
    subscription: str
    type: str | None
    error: str
    attempts: int
    first_failed_at: datetime
    failed_at: datetime
    retry_at: datetime | None
    exhausted: bool


@dataclass(frozen=True, kw_only=True)
class DeadLetterResponse(DeadLetterSummary):
    """A dead letter with its original message.

    The message is base64-encoded if it is not valid UTF-8.
    """

    body: str
    body_is_base64: bool


@dataclass(frozen=True, kw_only=True)
class Retried:
    retried: int


@dataclass(frozen=True, kw_only=True)
class Discarded:
    discarded: int
    kept: int
    """How many were not discarded, because they can remove a right or erase a person."""


class DeadLetters:
    """The dead letter routes that every service has."""

    name: ClassVar[str]
    database: Database
    subscription: SubscriptionRunner

    @http("GET", "/dead-letters", "ops", response=DeadLetterSummary)
    def list_dead_letters(self, query: DeadLettersQuery) -> Page[DeadLetter]:
        """List the events that this service could not handle, the newest first."""
        with self.database.read_only() as session:
            return dead_letter_admin.list_dead_letters(
                session, self.name, query, query.type, query.exhausted
            )

    @http("GET", "/dead-letters/<uuid:dead_letter_id>", "ops")
    def get_dead_letter(self, dead_letter_id: UUID) -> DeadLetterResponse:
        """Get a dead letter with its error and message. The log has the traceback."""
        with self.database.read_only() as session:
            dead_letter = dead_letter_admin.get(session, self.name, dead_letter_id)
        body = _as_text(dead_letter.body)
        return from_attributes(
            DeadLetterResponse, dead_letter, body=body.text, body_is_base64=body.is_base64
        )

    @http("POST", "/dead-letters/retry", "ops", response=Retried)
    def retry_dead_letters(self, body: SelectionRequest) -> dict[str, int]:
        """Retry dead letters now. Safe to repeat, because a handled one is deleted."""
        with self.database.transaction() as session:
            due = dead_letter_admin.schedule_retry(session, self.name, _selection(body))
        log.info("dead_letters_scheduled", count=len(due), subscription=self.name)
        self.subscription.retry(due[:IMMEDIATE_RETRIES])
        return {"retried": len(due)}

    @http("POST", "/dead-letters/discard", "ops", response=Discarded)
    def discard_dead_letters(self, body: SelectionRequest) -> dict[str, int]:
        """Discard dead letters permanently. This service will never handle their events."""
        selection = _selection(body)
        # `discard` reads the events with this, to keep those that remove a right or erase a person.
        read = self.subscription.subscription.read
        with self.database.transaction() as session:
            total, kept, correlation_ids = dead_letter_admin.discard(
                session, self.name, selection, read
            )
        # One log line holds only so many ids.
        for count, ids in split_into_lines(correlation_ids, total):
            log.info(
                "dead_letters_discarded", count=count, subscription=self.name, correlation_ids=ids
            )
        return {"discarded": total, "kept": kept}


def _selection(body: SelectionRequest) -> Selection:
    selected = provided_fields(body)
    return Selection(ids=selected.get("ids"), type=selected.get("type"))


class _BodyText(NamedTuple):
    text: str
    is_base64: bool


def _as_text(body: bytes) -> _BodyText:
    try:
        return _BodyText(body.decode(), is_base64=False)
    except UnicodeDecodeError:
        return _BodyText(b64encode(body).decode(), is_base64=True)
