"""The elected offices and elected roles, such as chair, that members hold."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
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
from services.training.known_members import create_and_lock_members, resolve_merged_ids


class ElectedOffice(ElectedPeriod, Base):
    """The period during which a member holds an elected office.

    `holder_id` is the member who took up the office, and is None until the start event arrives.
    `member_id` is the same member, or the survivor if that member was merged into another. If the
    merge is undone, `merge_reversal.py` uses `holder_id` to give the office back.
    """

    __tablename__ = "elected_office"

    role_id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID]
    unit: Mapped[str] = mapped_column(String(64))
    holder_id: Mapped[UUID | None]


@dataclass(frozen=True, slots=True)
class OfficeSummary:
    """A summary of all elected offices that one member holds or has held.

    `since` is the start date of the member's first office. `current` is true if some office is
    open-ended (see `_is_open_ended`). `unit` is the unit of the oldest such office, or else of the
    most recent office. `due_on` is the deadline for offering leader education in the latest
    unbroken time in office, or None if no office lasted a day.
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
    current_ids = _lock_with_survivors(session, {event.data.member_id for event in elected})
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
        office = offices[office_id]
        # `apply` stores the event's dates, and returns True for a start event that is not outdated.
        # Only that event names the original holder, since a later one may name a merge's survivor.
        is_valid_start = office.apply(event)
        if is_valid_start:
            office.holder_id = member_id
            office.member_id = current_ids[member_id]
    session.flush()
    return {current_ids[event.data.member_id]: event for event in elected}


def _lock_with_survivors(session: Session, members: set[UUID]) -> Mapping[UUID, UUID]:
    """Lock the members and any whom they were merged into. Return each member's id after merges."""
    # One statement keeps the id order. Handlers take turns, so no merge can commit in between.
    current_ids = resolve_merged_ids(session, members)
    create_and_lock_members(session, {*members, *current_ids.values()})
    return current_ids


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
    open_ended = [office for office in offices if _is_open_ended(office)]
    return OfficeSummary(
        since=not_none(offices[0].started_on),
        unit=open_ended[0].unit if open_ended else offices[-1].unit,
        current=bool(open_ended),
        due_on=max(offer_deadlines(offices).values(), default=None),
    )


def _is_open_ended(office: ElectedOffice) -> bool:
    """Whether no end is recorded, not even a future one, and no term has expired unrenewed."""
    return office.is_held(date.max)  # Every recorded change has taken effect by that day.
