"""Stored messages and deliveries, members and their events."""

import re
from contextlib import closing
from datetime import timedelta
from pathlib import Path
from typing import Any
from uuid import UUID, uuid4

import orjson
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import Database
from infra.events.event import Event
from infra.events.outbox import OutboxRow
from infra.localisation import clock
from infra.security import link_tokens
from services.mail.messages.deliveries import Delivery
from services.mail.messages.models import Message
from services.mail.messages.priorities import BULK
from tests.access.client import ok
from tests.conftest import System
from tests.support.people import fake_person
from tests.support.process import eventually


def stored_message(session: Session, kind: str = "mailing", **fields: Any) -> Message:
    defaults = {"is_prepared": True, "created_at": clock.now(), "due_at": clock.now()}
    message = Message(id=uuid4(), kind=kind, **(defaults | fields))
    session.add(message)
    session.flush()
    return message


def stored_delivery(session: Session, message: Message, person_id: UUID, **fields: Any) -> Delivery:
    defaults = {"state": "sent", "sent_at": clock.now(), "address_id": uuid4(), "attempts": 1}
    ids = {"id": uuid4(), "message_id": message.id, "addressee_id": person_id}
    delivery = Delivery(**ids, priority=BULK, due_at=clock.now(), **(defaults | fields))
    session.add(delivery)
    session.flush()
    return delivery


def stored_token(session: Session, person_id: UUID, message: Message | str = "mailing") -> str:
    """Return the unsubscribe token of a message, or of a new message of a kind."""
    token = link_tokens.new_token()
    message = stored_message(session, message) if isinstance(message, str) else message
    stored_delivery(session, message, person_id, token_digest=link_tokens.digest(token))
    return token


def token_in(embedded: System, person_id: UUID, kind: str = "mailing") -> str:
    """Like `stored_token`, in the database of a running system."""
    url = f"sqlite:///{embedded.running['mail'].env['SAMTAL_HOME']}/mail.db"
    with closing(Database(url, "mail")) as database, database.transaction() as session:
        return stored_token(session, person_id, kind)


def token_sent_to(system: System, address: str) -> str:
    """Wait for a message with an unsubscribe header in the local mailbox, and return its token."""
    folder = Path(system.running["mail"].env["SAMTAL_HOME"]) / "mailbox" / "new"

    def tokens() -> list[str]:
        texts = (path.read_text("utf-8") for path in folder.glob("*"))
        theirs = "".join(text for text in texts if address in text)
        return re.findall(r"/mail/unsubscribe\?token=([\w-]+)>", theirs)

    return str(eventually(tokens, "the message is in the mailbox")[0])


def published_data(session: Session, name: str) -> list[dict[str, Any]]:
    events = map(orjson.loads, session.scalars(select(OutboxRow.body).order_by(OutboxRow.id)))
    return [event["data"] for event in events if event["type"] == f"mail.{name}.v1"]


def create_member(system: System, unit: str, days_ago: int, **changes: object) -> str:
    member = {**fake_person(), "unit": unit, "source": "digital", **changes}
    member["joined_on"] = str(clock.today() - timedelta(days=days_ago))
    return str(ok(system.call("POST", "membership", "/members", member))["id"])


def membership_event(name: str, data: object) -> Event[Any]:
    time = clock.rfc3339(clock.now())
    return Event(uuid4(), "membership", f"membership.{name}.v1", time, data, 1, "")
