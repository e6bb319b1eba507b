"""Records the whole board that a unit's annual meeting has elected, in one transaction.

The request lists the *seats*, which say who was elected to what, and the roles that end. Suppose
that Anna is re-elected as chair, and Bo replaces Cia as treasurer. Then Cia's role ends, Anna keeps
her role with a new term, and Bo's role starts.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import date
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length
from sqlalchemy import and_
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
from services.membership.member_details.bounces import is_flagged
from services.membership.member_details.member import Member
from services.membership.roles.corrections import lock_with_holders
from services.membership.roles.endings import end_roles
from services.membership.roles.events import SPHERES
from services.membership.roles.held_roles import start_role
from services.membership.roles.models import HeldRole
from services.membership.roles.positions import single_role_of
from services.membership.roles.schemas import RoleRequest, RoleResponse
from services.membership.roles.shared_addresses import is_shared
from services.membership.roles.terms import renew_term

MAX_SEATS = 200
MAX_EARLIER_ROLES = 500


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
class KnownTerm:
    """A role, and the last day of its term, as the caller read them."""

    id: UUID
    mandate_until: date | None


@dataclass(frozen=True, kw_only=True)
class BoardRequest:
    """The result of a unit's election. Roles that the request does not mention are unchanged."""

    unit: UnitCode
    elected_on: date
    seats: Annotated[list[BoardSeat], Length(max=MAX_SEATS)]
    outgoing: Annotated[list[UUID], Length(max=MAX_SEATS)] = field(default_factory=list)
    """The ids of the roles that end, unless their holders are re-elected in `seats`."""
    earlier: Annotated[list[KnownTerm] | None, Length(max=MAX_EARLIER_ROLES)] = None
    """All the unit's roles and offices before the election. If they differ, the response is 409."""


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
    current_roles = _lock_roles(session, request)
    appointments = [
        RoleRequest(unit=request.unit, started_on=request.elected_on, **vars(seat))
        for seat in request.seats
    ]
    outgoing = _outgoing_roles(request, current_roles, appointments)
    is_repetition = not outgoing and _are_recorded(current_roles, appointments)
    if request.earlier is not None and not is_repetition:
        _check_unchanged(current_roles, request.earlier)
    # Outgoing roles end first, because some positions can have only one holder. The party's own
    # chairs end last instead, because ending the party's last chair is refused.
    ending_last = [held_role for held_role in outgoing if _is_party_chair(held_role)]
    ending_first = [held_role for held_role in outgoing if not _is_party_chair(held_role)]
    end_roles(session, ending_first, request.elected_on)
    board = _fill_seats(session, tree, appointments, current_roles)
    end_roles(session, ending_last, request.elected_on)
    _check_a_chair_can_sign_in(session, board, current_roles)
    return board


def _are_recorded(current_roles: Sequence[HeldRole], appointments: Sequence[RoleRequest]) -> bool:
    for appointment in appointments:
        held_role = _find_role(current_roles, appointment)
        if held_role is None or held_role.mandate_until != appointment.mandate_until:
            return False
    return True


def _check_unchanged(current_roles: Sequence[HeldRole], earlier: Sequence[KnownTerm]) -> None:
    """Raise Conflict if a role has started, ended or been renewed since the caller read them."""
    # A role that the programme has dropped cannot have a seat, so the caller does not list it.
    seat_roles = (ELECTED_OFFICE, *PROGRAMME.roles)
    current = {role.id: role.mandate_until for role in current_roles if role.role in seat_roles}
    if current != {term.id: term.mandate_until for term in earlier}:
        raise Conflict(
            "stale_revision",
            "Somebody changed the unit's roles after you read them, so nothing was saved. "
            "Read them again, and repeat your change.",
        )


def _outgoing_roles(
    request: BoardRequest, current_roles: Sequence[HeldRole], appointments: Sequence[RoleRequest]
) -> list[HeldRole]:
    """Return the roles that the request ends, leaving out those whose holders are re-elected."""
    re_elected = [_find_role(current_roles, appointment) for appointment in appointments]
    listed = [held_role for held_role in current_roles if held_role.id in request.outgoing]
    return [held_role for held_role in listed if held_role not in re_elected]


def _is_party_chair(held_role: HeldRole) -> bool:
    return held_role.unit == ROOT and held_role.role in LEADERS


def _check_a_chair_can_sign_in(
    session: Session, board: Sequence[HeldRole], earlier_roles: Sequence[HeldRole]
) -> None:
    """Raise Conflict, at the chair's seat, if the unit would be left with no chair who can act."""
    if any(_is_chair_with_access(session, held_role) for held_role in (*board, *earlier_roles)):
        return
    conflict = Conflict(
        "chair_not_invitable",
        "No chair can be invited to sign in. First set the member's `email` to a working "
        "address that no other member has.",
    )
    roles = [held_role.role for held_role in board]
    _point_at_seat(conflict, roles.index(FIRST_LEADER))
    raise conflict


def _is_chair_with_access(session: Session, held_role: HeldRole) -> bool:
    """Return whether this is a chair or vice chair who is the caller, or who can be invited."""
    if held_role.role not in LEADERS or held_role.ended_on:
        return False
    member = session.get_one(Member, held_role.member_id)
    if context.current().caller == str(member.id):
        return True
    email_is_shared_or_bounces = is_shared(session, member.id) or is_flagged(session, member)
    return member.email_index is not None and not email_is_shared_or_bounces


def _lock_roles(session: Session, request: BoardRequest) -> Sequence[HeldRole]:
    """Lock the old and the new board and then the unit's roles, and return those that are held."""
    condition = and_(
        HeldRole.unit == request.unit,
        HeldRole.role.not_in(TASK_ROLES),
        HeldRole.ended_on.is_(None) | HeldRole.id.in_(request.outgoing),
    )
    roles = lock_with_holders(session, condition, *(seat.member_id for seat in request.seats))
    if not set(request.outgoing) <= {held_role.id for held_role in roles}:
        raise invalid("outgoing", "There is no such role in the unit. Check the ids.")
    return [held_role for held_role in roles if held_role.ended_on is None]


def _find_role(held_roles: Sequence[HeldRole], appointment: RoleRequest) -> HeldRole | None:
    """Return the role in which the member already holds what they are appointed to, if any."""
    for held_role in held_roles:
        if held_role.member_id != appointment.member_id or held_role.role != appointment.role:
            continue
        # Elected offices all have the same `role`. They differ in `single_role`, which is made from
        # the sphere and the title, such as "off_board/auditor".
        if held_role.role != ELECTED_OFFICE or held_role.single_role == single_role_of(appointment):
            return held_role
    return None


def _fill_seats(
    session: Session,
    tree: Tree,
    appointments: Sequence[RoleRequest],
    current_roles: Sequence[HeldRole],
) -> list[HeldRole]:
    """Start a role for each new holder, and renew the term of each who is re-elected."""
    board: list[HeldRole] = []
    for index, appointment in enumerate(appointments):
        with _errors_of_seat(index):
            if _find_role(board, appointment):
                raise invalid("member_id", "The member is listed twice for this role. Remove one.")
            held_role = _find_role(current_roles, appointment)
            if held_role is None:
                held_role = start_role(session, tree, appointment).value
            else:
                _re_elect(session, held_role, appointment)
            board.append(held_role)
    return board


def _re_elect(session: Session, held_role: HeldRole, appointment: RoleRequest) -> None:
    first_day = max(appointment.started_on, held_role.started_on)
    check_not_before("mandate_until", appointment.mandate_until, first_day, "the term starts")
    renew_term(session, held_role, appointment.started_on, appointment.mandate_until)


@contextmanager
def _errors_of_seat(index: int) -> Iterator[None]:
    """Report a refusal in the `with` block at the fields of the seat that caused it."""
    try:
        yield
    except Invalid as error:
        # A seat has no `started_on`. An error there means that the member cannot hold a role on the
        # election day, so it is shown at the member.
        errors = {
            f"seats.{index}.{name.replace('started_on', 'member_id')}": messages
            for name, messages in error.errors.items()
        }
        raise Invalid(error.detail, errors) from error
    except Conflict as conflict:
        _point_at_seat(conflict, index)
        raise


def _point_at_seat(conflict: Conflict, index: int) -> None:
    conflict.errors = {f"seats.{index}.member_id": [conflict.detail]}
