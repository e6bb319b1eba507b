"""Delivers the events by which campaign learns who has joined or left."""

from datetime import date
from typing import Any
from uuid import UUID, uuid4

from sqlalchemy.orm import Session

from infra.domain.organisation.departures import JoinedData, LeftData
from infra.events.event import Event
from services.campaign.members.changes import apply_membership_changes
from services.campaign.members.event_data import MemberJoinedData
from tests.campaign.factories.organisation import ANNA

DAY = date(2026, 5, 1)


def event(name: str, member_id: UUID = ANNA, **fields: Any) -> Event[JoinedData | LeftData]:
    data: JoinedData | LeftData
    if name == "member_left":
        data = LeftData(member_id=member_id, **fields)
    else:
        data = MemberJoinedData(member_id=member_id, unit="1280", joined_on=DAY, **fields)
    return Event(uuid4(), "membership", f"membership.{name}.v1", "", data, 1, "one")


LEFT = event("member_left", left_on=DAY)


def deliver(session: Session, *events: Event[JoinedData | LeftData]) -> None:
    for member_event in events:
        apply_membership_changes(session, [member_event])
