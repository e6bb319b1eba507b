"""Records the whole board that a unit's annual meeting has elected, in one transaction."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import date
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid, invalid
from infra.domain.date_checks import check_not_before, check_not_future
from infra.domain.organisation.roles import FIRST_LEADER, LEADERS
from infra.programme.current import PROGRAMME
from infra.programme.tree import ROOT, Tree, check_open_unit
from infra.programme.vocabulary import ELECTED_OFFICE, TASK_ROLES
from infra.security import context
from infra.validation.fields import ChoiceField, UnitCode
from infra.validation.text_fields import Label
from services.membership.member_details.contact_flags import is_flagged
from services.membership.member_details.member import Member
from services.membership.roles.events import SPHERES
from services.membership.roles.held_roles import (
    RoleRequest,
    RoleResponse,
    end_roles,
    single_role_of,
    start_role,
)
from services.membership.roles.holders import is_shared
from services.membership.roles.models import HeldRole
from services.membership.roles.terms import renew_term

MAX_SEATS = 200


@dataclass(frozen=True, kw_only=True)
class BoardSeat:
    """A member who was elected or re-elected. `title` and `sphere` describe an elected office."""

    member_id: UUID
    role: Annotated[str, ChoiceField(ELECTED_OFFICE, *PROGRAMME.roles)]
    title: Annotated[str | None, Label()] = None
    sphere: Annotated[str | None, ChoiceField(*SPHERES)] = None
    mandate_until: date | None = None
    """The last day of the term, or null if the term has no end."""


@dataclass(frozen=True, kw_only=True)
class BoardRequest:
    """The result of a unit's election. Roles that the request does not mention are unchanged."""

    unit: UnitCode
    elected_on: date
    seats: Annotated[list[BoardSeat], Length(max=MAX_SEATS)]
    outgoing: Annotated[list[UUID], Length(max=MAX_SEATS)] = field(default_factory=list)
    """The ids of the roles that end, unless their holders are re-elected in `seats`."""


@dataclass(frozen=True, kw_only=True)
class BoardResponse:
    """The role that each of the request's seats is recorded as."""

    items: list[RoleResponse]


def record_board(session: Session, tree: Tree, request: BoardRequest) -> list[HeldRole]:
    """Renew, start and end a unit's roles after an election. Returns one role for each seat.

    A re-elected holder keeps their role, which only gets a new term. Repeating the request changes
    nothing. Raises Invalid with fields such as `seats.2.member_id`, and the caller must then roll
    back.
    """
    check_open_unit(tree, request.unit)
    check_not_future("elected_on", request.elected_on)
    if all(seat.role != FIRST_LEADER for seat in request.seats):
        raise invalid("seats", f"The board has no chair. Add a seat with the role {FIRST_LEADER}.")
    present = _lock_roles(session, request)
    wanted = [
        RoleRequest(unit=request.unit, started_on=request.elected_on, **vars(seat))
        for seat in request.seats
    ]
    kept = [
        next((held_role for held_role in present if _is_same(held_role, seat)), None)
        for seat in wanted
    ]
    outgoing = [
        held_role
        for held_role in present
        if held_role.id in request.outgoing and held_role not in kept
    ]
    # A seat must be free before it is filled, but the party may never be without a chair.
    party_chairs = [
        held_role for held_role in outgoing if held_role.unit == ROOT and held_role.role in LEADERS
    ]
    end_roles(
        session,
        [held_role for held_role in outgoing if held_role not in party_chairs],
        request.elected_on,
    )
    board: list[HeldRole] = []
    for index, (seat, held_role) in enumerate(zip(wanted, kept, strict=True)):
        with _errors_of_seat(index):
            if any(_is_same(recorded_role, seat) for recorded_role in board):
                raise invalid("member_id", "The member is listed twice for this role. Remove one.")
            board.append(_fill_seat(session, tree, seat, held_role))
    end_roles(session, party_chairs, request.elected_on)
    if not any(_can_lead(session, held_role) for held_role in (*board, *present)):
        with _errors_of_seat([held_role.role for held_role in board].index(FIRST_LEADER)):
            raise Conflict(
                "chair_not_invitable",
                "No chair can be invited to sign in. First set the member's `email` to a working "
                "address that no other member has.",
            )
    return board


def _can_lead(session: Session, held_role: HeldRole) -> bool:
    """Return whether this is a chair or vice chair who is the caller, or who can be invited."""
    if held_role.role not in LEADERS or held_role.ended_on:
        return False
    member = session.get_one(Member, held_role.member_id)
    if context.current().caller == str(member.id):
        return True
    is_unusable = is_shared(session, member.id) or is_flagged(session, member)
    return member.email_index is not None and not is_unusable


def _lock_roles(session: Session, request: BoardRequest) -> Sequence[HeldRole]:
    """Lock the elected members and then the unit's roles, and return the roles that are held."""
    ids = {seat.member_id for seat in request.seats}
    members = select(Member.id).where(Member.id.in_(ids)).order_by(Member.id)
    session.execute(members.with_for_update())
    query = select(HeldRole).where(
        HeldRole.unit == request.unit,
        HeldRole.role.not_in(TASK_ROLES),
        HeldRole.ended_on.is_(None) | HeldRole.id.in_(request.outgoing),
    )
    roles = session.scalars(query.order_by(HeldRole.id).with_for_update()).all()
    if not set(request.outgoing) <= {held_role.id for held_role in roles}:
        raise invalid("outgoing", "There is no such role in the unit. Check the ids.")
    return [held_role for held_role in roles if held_role.ended_on is None]


def _is_same(held_role: HeldRole, seat: RoleRequest) -> bool:
    is_same_title = seat.role != ELECTED_OFFICE or held_role.single_role == single_role_of(seat)
    return (held_role.member_id, held_role.role) == (seat.member_id, seat.role) and is_same_title


def _fill_seat(session: Session, tree: Tree, seat: RoleRequest, held: HeldRole | None) -> HeldRole:
    if held is None:
        return start_role(session, tree, seat).value
    first_day = max(seat.started_on, held.started_on)
    check_not_before("mandate_until", seat.mandate_until, first_day, "the term starts")
    renew_term(session, held, seat.started_on, seat.mandate_until)
    return held


@contextmanager
def _errors_of_seat(index: int) -> Iterator[None]:
    """Report a refusal in the `with` block at the fields of the seat that caused it."""
    try:
        yield
    except Invalid as error:
        errors = {
            f"seats.{index}.{name.replace('started_on', 'member_id')}": messages
            for name, messages in error.errors.items()
        }
        raise Invalid(error.detail, errors) from error
    except Conflict as conflict:
        conflict.errors = {f"seats.{index}.member_id": [conflict.detail]}
        raise
