"""The elected offices and elected roles, such as chair, that members hold."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from datetime import date
from uuid import UUID

from sqlalchemy import String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base
from infra.database.queries import among_condition, rows_by_id
from infra.domain.organisation.held_roles import ElectedPeriod, RoleData, may_owe_training
from infra.domain.organisation.time_in_office import offer_deadlines
from infra.events.event import Event
from infra.validation.schema import not_none
from services.training.known_members import lock_members, resolve_merged_ids


class ElectedOffice(ElectedPeriod, Base):
    """The period during which a member holds an elected office.

    `holder_id` is the member id given in the event. `member_id` is the same id, unless that member
    was merged into another. In that case it is the surviving member's id.
    """

    __tablename__ = "elected_office"

    role_id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID]
    unit: Mapped[str] = mapped_column(String(64))
    holder_id: Mapped[UUID | None]


@dataclass(frozen=True, slots=True)
class OfficeSummary:
    """A summary of all elected offices that one member holds or has held.

    `since` is the start date of the member's first office. `current` is true if the member still
    holds an office whose term has not expired. `unit` is the unit of the oldest such office, or
    else of the most recent office. `due_on` is the deadline for offering leader education in the
    latest unbroken time in office, or None if no office lasted a day.
    """

    since: date
    unit: str
    current: bool
    due_on: date | None


def store_offices(
    session: Session, events: Iterable[Event[RoleData]]
) -> dict[UUID, Event[RoleData]]:
    """Store the elected offices from these role events.

    Returns a map from member id to that member's last event about an elected office. If a member
    was merged into another, the surviving member gets the offices.
    """
    elected = [event for event in events if may_owe_training(event.data)]
    members = {event.data.member_id for event in elected}
    lock_members(session, members)
    current_ids = resolve_merged_ids(session, members)
    lock_members(session, set(current_ids.values()) - members)
    offices = rows_by_id(session, ElectedOffice, {event.data.role_id for event in elected})
    for event in elected:
        office_id = event.data.role_id
        member_id = event.data.member_id
        if office_id not in offices:
            offices[office_id] = ElectedOffice(
                role_id=office_id,
                member_id=current_ids[member_id],
                unit=event.data.unit,
                revision=0,
            )
            session.add(offices[office_id])
        has_set_start = offices[office_id].apply(event)
        if has_set_start:
            offices[office_id].holder_id = member_id
            offices[office_id].member_id = current_ids[member_id]
    session.flush()
    return {current_ids[event.data.member_id]: event for event in elected}


def elected_offices(session: Session, members: Collection[UUID]) -> dict[UUID, OfficeSummary]:
    """Return a summary of elected offices for each member who holds or has held one."""
    query = (
        select(ElectedOffice)
        .where(among_condition(session, ElectedOffice.member_id, members))
        .where(ElectedOffice.started_on.is_not(None))
        .order_by(ElectedOffice.started_on, ElectedOffice.role_id)
        .execution_options(populate_existing=True)
    )
    by_member: dict[UUID, list[ElectedOffice]] = defaultdict(list)
    for office in session.scalars(query):
        by_member[office.member_id].append(office)
    return {member_id: _summarise(offices) for member_id, offices in by_member.items()}


def _summarise(offices: Sequence[ElectedOffice]) -> OfficeSummary:
    """Summarise one member's offices, which are in the order in which they started."""
    # An office counts as still held only if it has no end at all, not even in the future.
    still_held = [office for office in offices if office.is_held(date.max)]
    return OfficeSummary(
        since=not_none(offices[0].started_on),
        unit=still_held[0].unit if still_held else offices[-1].unit,
        current=bool(still_held),
        due_on=max(offer_deadlines(offices).values(), default=None),
    )
