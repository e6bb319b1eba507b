"""Sample data and helpers for the campaign tests."""

from dataclasses import replace
from datetime import date
from pathlib import Path
from typing import Any
from uuid import UUID, uuid4

import orjson
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import Database
from infra.events.event import Event
from infra.events.outbox import OutboxRow
from infra.organisation import units
from services.campaign.campaigns.models import Campaign
from services.campaign.campaigns.schemas import CampaignRequest
from services.campaign.campaigns.use_cases import create_campaign
from services.campaign.conversations.schemas import ConversationRequest
from services.campaign.conversations.use_cases import log_conversation
from services.campaign.workplaces.schemas import WorkplaceRequest
from services.campaign.workplaces.use_cases import add_workplace
from tests.databases import new_database

Row = dict[str, Any]

TODAY = date(2026, 11, 18)
"""A Wednesday in week 2026-W47."""

START = date(2026, 9, 1)

ORGANISATION = [
    ("SE", "party", None),
    ("skane", "district", "SE"),
    ("1280", "branch", "skane"),
    ("1280-rosengard", "association", "1280"),
    ("1281", "branch", "skane"),
    ("stockholms-lan", "district", "SE"),
    ("0180", "branch", "stockholms-lan"),
    ("0181", "branch", "stockholms-lan"),
    ("ssu", "side_organisation", "SE"),
]
CLOSED = {"0181": date(2026, 10, 1)}


def registered(code: str, kind: str, parent: str | None, version: int = 1) -> Event:
    """Build a `unit_registered` event from the membership service."""
    data = {
        "code": code,
        "name": code.title(),
        "kind": kind,
        "parent": parent,
        "population": None,
        "open": code not in CLOSED,
        "version": version,
        "valid_from": CLOSED.get(code, date(2015, 1, 1)),
    }
    time = "2026-03-01T12:00:00.000000Z"
    return Event(uuid4(), "membership", "membership.unit_registered.v1", time, data, 1, "one")


def made(url: str) -> Database:
    """Create a migrated campaign database with the sample units."""
    database = new_database(url, "campaign")
    with database.transaction() as session:
        units.copy(session, [registered(*each) for each in ORGANISATION])
    return database


def made_in(folder: Path) -> Database:
    """Create the sample database as a SQLite file in `folder`."""
    return made(f"sqlite:///{folder}/campaign.db")


def campaign(session: Session, **changes: Any) -> UUID:
    """Create a campaign, party-wide by default, and return its id."""
    return created(session, **changes)[0].id


def created(session: Session, **changes: Any) -> tuple[Campaign, bool]:
    """Create a campaign. Return the campaign and whether it is new."""
    campaign, new = create_campaign(session, units.load_tree(session), request(**changes))
    return session.get_one(Campaign, campaign.id), new


def request(**changes: Any) -> CampaignRequest:
    """Build a request to create a campaign."""
    request = CampaignRequest(
        id=uuid4(),
        unit="SE",
        name="Höstens samtal",
        method="listen",
        starts_on=START,
        ends_on=None,
        topics=[],
        text=None,
    )
    return replace(request, **changes)


def workplace(session: Session, name: str, unit: str = "1280") -> None:
    """Add a workplace to the workplace list."""
    request = WorkplaceRequest(id=uuid4(), unit=unit, name=name)
    add_workplace(session, units.load_tree(session), request)


def report(**changes: Any) -> ConversationRequest:
    """Build a report of one conversation held today."""
    request = ConversationRequest(
        id=uuid4(),
        unit="1280",
        arena="door",
        held_on=TODAY,
        count=1,
        campaign_id=None,
        topics=[],
        logged_by=None,
        workplace=None,
    )
    return replace(request, **changes)


def log(session: Session, **changes: Any) -> UUID:
    """Log a conversation and return its id."""
    return log_conversation(session, units.load_tree(session), report(**changes))[0].id


def published(session: Session, name: str) -> list[Row]:
    """Return the data of the outbox events with this name, in order."""
    rows = session.scalars(select(OutboxRow).where(OutboxRow.name == name).order_by(OutboxRow.id))
    return [orjson.loads(row.body)["data"] for row in rows]
