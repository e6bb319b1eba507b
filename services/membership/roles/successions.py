"""Replaces the holder of a role: one member's role ends, and another's starts, on the same day."""

from dataclasses import dataclass
from uuid import UUID

from sqlalchemy import and_
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, invalid
from infra.database import Created
from infra.domain.date_checks import check_not_before, check_not_future
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes
from services.membership.roles.corrections import lock_with_holders
from services.membership.roles.endings import end_role
from services.membership.roles.held_roles import start_role
from services.membership.roles.models import HeldRole
from services.membership.roles.positions import single_role_of
from services.membership.roles.schemas import RoleRequest


@dataclass(frozen=True, kw_only=True)
class SuccessionRequest(RoleRequest):
    """The successor's role, and the role that ends on the day when it starts."""

    replaces: UUID
    """The id of the predecessor's role, which must be the same role in the same unit."""


def replace_holder(session: Session, tree: Tree, request: SuccessionRequest) -> Created[HeldRole]:
    """End the predecessor's role, and start and return the successor's. Lock the tree first.

    If either is refused, the caller must roll back.
    """
    appointment = from_attributes(RoleRequest, request)
    predecessor = _lock_predecessor(session, request)
    if predecessor.ended_on is not None:
        if session.get(HeldRole, request.id) is None:
            raise Conflict(
                "stale_revision", "The role to replace has already ended. List the holders again."
            )
        return start_role(session, tree, appointment)  # This recognises a repeated request.
    # `end_role` would refuse these days too, but as `ended_on`, which the request does not have.
    check_not_future("started_on", request.started_on)
    check_not_before(
        "started_on", request.started_on, predecessor.started_on, "the predecessor started"
    )
    # A position with only one holder must be vacant first. Any other role ends last, because ending
    # the party's last chair is refused.
    has_one_holder = single_role_of(appointment) is not None
    if has_one_holder:
        end_role(session, predecessor, request.started_on)
    created = start_role(session, tree, appointment)
    if not has_one_holder:
        end_role(session, predecessor, request.started_on)
    return created


def _lock_predecessor(session: Session, request: SuccessionRequest) -> HeldRole:
    """Lock both members, and then the predecessor's role."""
    condition = and_(
        HeldRole.id == request.replaces,
        HeldRole.unit == request.unit,
        HeldRole.role == request.role,
    )
    predecessors = lock_with_holders(session, condition, request.member_id)
    if not predecessors:
        raise invalid("replaces", "The unit has no such holder of this role. Check the id.")
    return predecessors[0]
