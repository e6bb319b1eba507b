"""Test helpers that build membership events and read the training service's events."""

from collections.abc import Callable, Iterator, Sequence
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
from services.training.obligations.models import Obligation
from services.training.offers.schemas import OfferRequest
from services.training.offers.use_cases import record_offer
from services.training.service import TrainingService
from tests.databases import new_database
from tests.typed_requests import request_of

INTRODUCTION = "digital_introduction"
EDUCATION = "member_education"
MEMBER = UUID("11111111-1111-4111-8111-111111111111")
OTHER = UUID("22222222-2222-4222-8222-222222222222")


def membership_event(
    kind: str,
    data: dict[str, Any],
    time: str = "2026-03-01T12:00:00.000000Z",
    event_id: UUID | None = None,
) -> Event:
    return Event(
        id=event_id or uuid4(),
        source="membership",
        type=f"membership.{kind}.v1",
        time=time,
        data={"revision": 0, **data} if "member_id" in data else data,
        position=1,
        epoch="one",
        correlation_id="the-request",
    )


def registered(code: str, kind: str, parent: str | None, *, is_open: bool = True) -> Event:
    return membership_event(
        "unit_registered",
        {
            "code": code,
            "name": code.title(),
            "kind": kind,
            "parent": parent,
            "population": None,
            "open": is_open,
            "version": 1,
            "valid_from": date(2015, 1, 1),
        },
    )


def joined(
    joined_on: date,
    member_id: UUID = MEMBER,
    *,
    unit: str = "1280",
    source: str = "digital",
    previous_left_on: date | None = None,
    time: str = "2026-03-01T12:00:00.000000Z",
) -> Event:
    return membership_event(
        "member_joined",
        {
            "member_id": member_id,
            "unit": unit,
            "joined_on": joined_on,
            "source": source,
            "previous_left_on": previous_left_on,
        },
        time,
    )


def left(left_on: date, member_id: UUID = MEMBER, *, rejoined: bool = False) -> Event:
    data = {"member_id": member_id, "left_on": left_on, "rejoined": rejoined}
    return membership_event("member_left", data)


def merged(member_id: UUID = MEMBER, into_id: UUID = OTHER) -> Event:
    return membership_event("member_merged", {"member_id": member_id, "into_id": into_id})


def erased(member_id: UUID = MEMBER) -> Event:
    return membership_event("member_erased", {"member_id": member_id})


def transferred(on: date, to_unit: str, member_id: UUID = MEMBER, *, number: int = 1) -> Event:
    """Build a transfer event. A higher `number` makes it later within the same day."""
    data = {"member_id": member_id, "to_unit": to_unit, "on": on}
    event_id = UUID(int=(number << 64) + member_id.int % 2**64)
    return membership_event("member_transferred", data, event_id=event_id)


def elected(
    started_on: date,
    assignment_id: UUID,
    member_id: UUID = MEMBER,
    *,
    unit: str = "1280",
    role: str = "elected_post",
) -> Event:
    about = {"assignment_id": assignment_id, "member_id": member_id, "unit": unit, "role": role}
    return membership_event("assignment_started", {**about, "started_on": started_on})


def resigned(
    ended_on: date,
    assignment_id: UUID,
    member_id: UUID = MEMBER,
    *,
    unit: str = "1280",
    role: str = "elected_post",
) -> Event:
    about = {"assignment_id": assignment_id, "member_id": member_id, "unit": unit, "role": role}
    return membership_event("assignment_ended", {**about, "ended_on": ended_on})


def deliver(session: Session, events: Sequence[Event]) -> None:
    """Pass each event in a batch to the handler for its type, as the subscription does."""
    for handler, names in HANDLERS:
        batch = [event for event in events if event.type.split(".")[1] in names]
        if batch:
            handler(session, batch)


SERVICE = TrainingService()
HANDLERS: list[tuple[Callable[[Session, list[Event]], None], tuple[str, ...]]] = [
    (SERVICE.open_obligations, ("member_joined",)),
    (SERVICE.cancel_obligations, ("member_left",)),
    (SERVICE.move_obligations, ("member_transferred",)),
    (SERVICE.merge_members, ("member_merged",)),
    (SERVICE.void_merges, ("merge_voided",)),
    (SERVICE.follow_posts, ("assignment_started", "assignment_ended", "assignment_voided")),
    (SERVICE.erase_members, ("member_erased",)),
]


def offered(session: Session, on: date, kind: str = EDUCATION, member_id: UUID = MEMBER) -> UUID:
    """Record an offer, and return its id."""
    fields = {"id": uuid4(), "member_id": member_id, "kind": kind, "offered_on": on, "via": None}
    offer, _ = record_offer(session, lambda unit: True, request_of(OfferRequest, fields))
    return offer.id


def states(session: Session, member_id: UUID = MEMBER) -> dict[str, str]:
    """Return the status of the member's obligations, keyed by kind."""
    query = select(Obligation).where(Obligation.member_id == member_id)
    return {each.kind: each.status for each in session.scalars(query.order_by("opened_on"))}


def one(session: Session, kind: str, member_id: UUID = MEMBER) -> Obligation:
    """Return the member's only obligation of this kind."""
    query = select(Obligation).where(Obligation.member_id == member_id, Obligation.kind == kind)
    return session.scalars(query).one()


def envelopes(session: Session) -> Iterator[dict[str, Any]]:
    """The events in the outbox, in order."""
    for row in session.scalars(select(OutboxRow).order_by(OutboxRow.id)):
        yield orjson.loads(row.body)


def published(session: Session, kind: str | None = None) -> list[tuple[str, dict[str, Any]]]:
    """Return (name, data) for each event in the outbox, optionally filtered by kind."""
    return [
        (envelope["type"].split(".")[1], envelope["data"])
        for envelope in envelopes(session)
        if kind is None or envelope["data"]["kind"] == kind
    ]


UNITS = [
    registered("SE", "party", None),
    registered("skane", "district", "SE"),
    registered("1280", "branch", "skane"),
    registered("1281", "branch", "skane"),
    registered("stockholms-lan", "district", "SE"),
    registered("0180", "branch", "stockholms-lan"),
    registered("0181", "branch", "stockholms-lan", is_open=False),
    registered("ssu", "side_organisation", "SE"),
]


def made(folder: Path) -> Database:
    """A migrated database in `folder`, with a few units."""
    database = new_database(f"sqlite:///{folder}/training.db", "training")
    with database.transaction() as session:
        units.copy(session, UNITS)
    return database
