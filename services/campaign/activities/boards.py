"""Tracks who sits on each unit's board, because only they may see that board's meetings."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Annotated
from uuid import UUID

from sqlalchemy import ColumnElement, String, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import AdvisoryLock, Base, advisory_lock
from infra.database.queries import rows_by_id
from infra.domain.organisation import held_roles
from infra.domain.organisation.roles import BOARD_ROLES
from infra.events.event import Event
from infra.localisation import clock
from infra.programme.vocabulary import ELECTED_OFFICE, TASK_ROLES
from infra.validation.fields import Text
from services.campaign.activities.models import Activity
from services.campaign.known_members import resolve_member_ids, with_merged_ids


@dataclass(frozen=True, kw_only=True)
class SeatData(held_roles.RoleData):
    sphere: Annotated[str | None, Text(1, 20)] = None


@dataclass(frozen=True, kw_only=True)
class StartedSeatData(SeatData, held_roles.StartedData):
    pass


@dataclass(frozen=True, kw_only=True)
class EndedSeatData(SeatData, held_roles.EndedData):
    pass


class BoardSeat(held_roles.RolePeriod, Base):
    """A role or elected office that a member holds, which may give a seat on the unit's board.

    All roles are stored, because the party may later change which roles make up a board.
    `member_id` is not updated when members are merged, so queries must look up the current id.
    """

    __tablename__ = "board_seat"

    role_id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID]
    unit: Mapped[str] = mapped_column(String(64))
    role: Mapped[str] = mapped_column(String(40))
    sphere: Mapped[str | None] = mapped_column(String(20))


def store_seats(session: Session, events: Sequence[Event[SeatData]]) -> None:
    """Store the events about roles and elected offices, which may arrive in any order."""
    events = [event for event in events if event.data.role not in TASK_ROLES]
    if not events:
        return
    # The lock keeps erasures and other batches of role events from running at the same time.
    advisory_lock(session, AdvisoryLock.MEMBER_MERGES)
    current_ids = resolve_member_ids(session, {event.data.member_id for event in events})
    seats = rows_by_id(session, BoardSeat, {event.data.role_id for event in events})
    for event in events:
        data = event.data
        if current_ids[data.member_id] is None:
            continue
        new_seat = BoardSeat(role_id=data.role_id, revision=0)
        seat = seats.setdefault(data.role_id, new_seat)
        # A void names the former holder, and has the revision of the start that follows it.
        is_void = event.type == held_roles.VOIDED_EVENT
        if seat is new_seat or (data.revision >= seat.revision and not is_void):
            seat.member_id = data.member_id
            seat.unit = data.unit
            seat.role = data.role
            seat.sphere = data.sphere
        seat.apply(event)
        session.add(seat)


def erase_seats(session: Session, member_ids: Collection[UUID]) -> None:
    session.execute(delete(BoardSeat).where(BoardSeat.member_id.in_(member_ids)))


def boards_of_member(session: Session, member_id: UUID) -> set[str]:
    """Return the units on whose boards the member sits."""
    party_office_condition = (BoardSeat.role == ELECTED_OFFICE) & (BoardSeat.sphere == "party")
    query = select(BoardSeat.unit).where(
        BoardSeat.member_id.in_(with_merged_ids(session, [member_id])),
        BoardSeat.role.in_(BOARD_ROLES) | party_office_condition,
        BoardSeat.started_on <= clock.today(),
        BoardSeat.ended_on.is_(None),
    )
    return set(session.scalars(query))


def holds_public_office(session: Session, member_id: UUID) -> bool:
    query = select(BoardSeat.unit).where(
        BoardSeat.member_id.in_(with_merged_ids(session, [member_id])),
        BoardSeat.sphere == "public",
        BoardSeat.started_on <= clock.today(),
        BoardSeat.ended_on.is_(None),
    )
    return session.scalar(query.limit(1)) is not None


def visible_to_boards_condition(boards: Collection[str]) -> ColumnElement[bool]:
    """Return a SQL filter that hides board meetings, except those of the units in `boards`."""
    return ~Activity.board_only | Activity.unit.in_(boards)


def is_hidden_from_member(session: Session, activity: Activity, member_id: UUID) -> bool:
    return activity.board_only and activity.unit not in boards_of_member(session, member_id)
