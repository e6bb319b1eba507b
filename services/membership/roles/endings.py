"""Ends members' roles: officer roles, elected offices and volunteer tasks.

An end is published as `role_ended`, and written to the audit log (`record_roles`). It also makes a
job check the unit's commitments again, because some of those require that a role is filled.
"""

from collections.abc import Sequence
from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import Updated
from infra.events import outbox
from infra.programme.vocabulary import TASK_ROLES
from infra.security import context
from services.membership.member_details.audit_log import record_roles
from services.membership.roles.corrections import (
    end_event_of,
    queue_role_commitments,
    republish_if_outdated,
)
from services.membership.roles.holders import check_chair_remains
from services.membership.roles.models import HeldRole


def end_role(session: Session, held_role: HeldRole, ended_on: date) -> Updated[HeldRole]:
    """End a role on the day that a caller has chosen, which must lie between its start and today.

    `has_changed` is False if the role had already ended on that day. The role must be locked.
    """
    check_chair_remains(session, [held_role])
    republish_if_outdated(session, held_role)
    has_changed = held_role.end(ended_on)
    if has_changed:
        _publish_ends(session, [held_role])
    return Updated(held_role, has_changed=has_changed)


def end_roles(
    session: Session, held_roles: Sequence[HeldRole], on: date, *, who_unit: str | None = None
) -> None:
    """End open roles as a consequence of something else, such as a departure or an election.

    Unlike `end_role`, this refuses no date: a role that starts after `on` ends on its start date.
    `who_unit` is the unit in which the audit log says that the caller acted, if not their token's.
    """
    check_chair_remains(session, held_roles)
    for held_role in held_roles:
        republish_if_outdated(session, held_role)
        held_role.ended_on = max(on, held_role.started_on)
    _publish_ends(session, held_roles, who_unit)


def _publish_ends(
    session: Session, held_roles: Sequence[HeldRole], who_unit: str | None = None
) -> None:
    outbox.append(session, *map(end_event_of, held_roles))
    record_roles(session, "role_ended", *held_roles, who_unit=who_unit)
    queue_role_commitments(session, held_roles)


def end_roles_of_unit(session: Session, unit: str, on: date) -> None:
    """End all roles in a unit that closes. Except for tasks, this needs a recently used passkey."""
    query = select(HeldRole).where(HeldRole.unit == unit, HeldRole.ended_on.is_(None))
    held_roles = session.scalars(query.order_by(HeldRole.id).with_for_update()).all()
    person = context.current().person
    if person and any(held_role.role not in TASK_ROLES for held_role in held_roles):
        person.require_recent_auth()
    end_roles(session, held_roles, on)
