"""Tracks each member's unit from membership events, which may arrive in any order."""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from datetime import date
from typing import TypeVar
from uuid import UUID

from sqlalchemy import String, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, insert_ignore
from infra.errors import Invalid
from infra.events.event import Event
from infra.organisation.departures import MemberData
from services.campaign.members.former_members import MemberDeparture, resolve_member_ids

Data = TypeVar("Data", bound=MemberData)


class MemberUnit(Base):
    """A member's unit according to one membership event. `since` is the start date.

    A member can have several rows. When they are sorted by (`revision`, `since`, `event_id`), the
    last row gives the current unit.
    """

    __tablename__ = "member_unit"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    event_id: Mapped[UUID] = mapped_column(primary_key=True)
    since: Mapped[date]
    revision: Mapped[int] = mapped_column(server_default="0")
    unit: Mapped[str] = mapped_column(String(64))


def store_units(
    session: Session, events: Sequence[Event[Data]], place_of: Callable[[Data], tuple[date, str]]
) -> None:
    """Store a row per event. `place_of` returns the event's start date and unit."""
    rows = []
    for event in events:
        data = event.data
        since, unit = place_of(data)
        rows.append(
            {
                "member_id": data.member_id,
                "event_id": event.id,
                "since": since,
                "revision": data.revision,
                "unit": unit,
            }
        )
    insert_ignore(session, MemberUnit, rows, "event_id")


def delete_known_members(session: Session, member_ids: Collection[UUID]) -> None:
    for model in (MemberUnit, MemberDeparture):
        session.execute(delete(model).where(model.member_id.in_(member_ids)))


def units_of_members(session: Session, member_ids: Iterable[UUID]) -> dict[UUID, str]:
    """Return each member's latest unit. Unknown ids are left out."""
    query = (
        select(MemberUnit.member_id, MemberUnit.unit)
        .where(MemberUnit.member_id.in_(member_ids))
        .order_by(MemberUnit.revision, MemberUnit.since, MemberUnit.event_id)
    )
    return dict(session.execute(query).all())


def resolve_known_members(
    session: Session, ids_by_field: Mapping[str, UUID]
) -> dict[UUID, UUID | None]:
    """Resolve merged ids like `resolve_member_ids`, but reject unknown members.

    Raises Invalid, naming each field that holds an unknown id.
    """
    current_ids = resolve_member_ids(session, set(ids_by_field.values()))
    unchanged = {member_id for member_id, current in current_ids.items() if current == member_id}
    unknown = unchanged - units_of_members(session, unchanged).keys()
    if unknown:
        message = "There is no such member. A new member is known here after a few seconds."
        fields = [field for field, member_id in ids_by_field.items() if member_id in unknown]
        raise Invalid("Some members are unknown.", {field: [message] for field in fields})
    return current_ids
