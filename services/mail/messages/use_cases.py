from datetime import UTC, date, datetime, time
from typing import Any
from uuid import UUID, uuid3

import orjson
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra import clock
from infra.correspondence.recipients import AudienceRequest
from infra.events.feed_table import FeedHead
from services.mail.messages.models import Message

MORNING = time(9, tzinfo=clock.STOCKHOLM)


def new_message(audience: AudienceRequest | None = None, **values: Any) -> Message:
    """Build an unprepared message that is due now. `values` are its columns."""
    now = clock.now()
    request = orjson.loads(orjson.dumps(audience)) if audience else None
    defaults = {"audience": request, "is_prepared": False, "created_at": now, "due_at": now}
    return Message(**defaults | values)


def automatic_id(about_id: UUID, cause: str) -> UUID:
    """Derive a message's id from its cause. Anybody can, so officers may not use this version."""
    return uuid3(about_id, cause)


def is_automatic_id(message_id: UUID) -> bool:
    return message_id.version == 3


def morning_of(day: date) -> datetime:
    return datetime.combine(day, MORNING).astimezone(UTC)


def restored_at(session: Session) -> datetime | None:
    """Return the time of the last restore. What was due before it may have been sent."""
    return session.scalar(select(FeedHead.restored_at))


def history_end(session: Session) -> datetime:
    """Return when this database was created or restored. Earlier events cause no message."""
    return restored_at(session) or session.scalars(select(FeedHead.created_at)).one()
