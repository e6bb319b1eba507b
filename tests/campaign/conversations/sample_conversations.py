"""Sample data and helpers for the conversation tests."""

from dataclasses import replace
from datetime import date
from typing import Any
from uuid import uuid4

import orjson
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import Database
from infra.events.event import Event
from infra.events.outbox import OutboxRow
from infra.organisation import units
from services.campaign.conversations.models import Conversation
from services.campaign.conversations.schemas import ConversationRequest
from services.campaign.conversations.use_cases import log_conversation
from tests.databases import new_database

Row = dict[str, Any]

DAY = date(2025, 5, 6)
ORGANISATION = [
    ("SE", "party", None),
    ("skane", "district", "SE"),
    ("1280", "branch", "skane"),
    ("1281", "branch", "skane"),
    ("stockholms-lan", "district", "SE"),
    ("0180", "branch", "stockholms-lan"),
    ("0181", "branch", "stockholms-lan"),
    ("ssu", "side_organisation", "SE"),
]
CLOSED = {"0181": date(2025, 1, 1)}


def registered(code: str, kind: str, parent: str | None) -> Event:
    """Build a `unit_registered` event from the membership service."""
    data = {
        "code": code,
        "name": code.title(),
        "kind": kind,
        "parent": parent,
        "population": None,
        "open": code not in CLOSED,
        "version": 1,
        "valid_from": CLOSED.get(code, date(2015, 1, 1)),
    }
    time = "2025-01-01T12:00:00.000000Z"
    return Event(uuid4(), "membership", "membership.unit_registered.v1", time, data, 1, "one")


def made(url: str) -> Database:
    """Create a migrated campaign database with the sample units."""
    database = new_database(url, "campaign")
    with database.transaction() as session:
        units.copy(session, [registered(*each) for each in ORGANISATION])
    return database


def report(**changes: Any) -> ConversationRequest:
    """Build a report request with a new id."""
    request = ConversationRequest(
        id=uuid4(),
        unit="1280",
        arena="door",
        held_on=DAY,
        count=3,
        campaign_id=None,
        topics=["skola"],
        logged_by="v-1",
        workplace=None,
    )
    return replace(request, **changes)


def log(session: Session, **changes: Any) -> Conversation:
    """Log a new conversation report."""
    conversation, new = log_conversation(session, units.load_tree(session), report(**changes))
    assert new
    return conversation


def published(session: Session, after: int = 0) -> list[tuple[str, Row]]:
    """Return the outbox events as (name, data) pairs, skipping the first `after` events."""
    bodies = session.scalars(select(OutboxRow.body).order_by(OutboxRow.id).offset(after))
    events = [orjson.loads(body) for body in bodies]
    return [(each["type"].split(".")[1], each["data"]) for each in events]
