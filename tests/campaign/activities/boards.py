"""Delivers the events by which campaign learns who is on a board."""

from datetime import date
from typing import Any
from uuid import UUID, uuid4

from sqlalchemy.orm import Session

from infra.events.event import Event
from services.campaign.activities.boards import EndedSeatData, SeatData, StartedSeatData
from services.campaign.members.signups import apply_board_changes

DAY = date(2020, 3, 1)


def deliver(session: Session, name: str, data: SeatData) -> None:
    event_type = f"membership.role_{name}.v1"
    apply_board_changes(session, [Event(uuid4(), "membership", event_type, "", data, 1, "one")])


def appoint(session: Session, member_id: UUID, role: str, **more: Any) -> EndedSeatData:
    """Return the data of the event that ends the role."""
    seat = {"role_id": uuid4(), "member_id": member_id, "unit": "1280", "role": role, **more}
    deliver(session, "started", StartedSeatData(**seat, started_on=DAY))
    return EndedSeatData(**seat, ended_on=DAY)
