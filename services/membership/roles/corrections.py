"""Voids and corrects members' roles, and brings other services' copies of them up to date.

Other services keep copies of the roles, from `role_started` and `role_ended`. To correct those
copies, `correcting_role` raises the role's `revision`, publishes `role_voided`, and then publishes
the start again with the new values. A subscriber ignores any event with an older revision.
"""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import replace
from uuid import UUID

from sqlalchemy import ColumnElement, select
from sqlalchemy.orm import Session

from infra.database import Updated
from infra.events import outbox
from infra.events.changed_records import announce_changes
from infra.events.versions import may_be_outdated, next_version
from infra.validation.schema import from_attributes, not_none
from services.membership.commitment_queue import ONE_TIME_YEAR, queue_commitment_checks
from services.membership.member_details.audit_log import record_roles
from services.membership.member_details.confirmation import withdraw_ground
from services.membership.member_details.member import Member
from services.membership.member_details.queries import lock_members
from services.membership.roles.events import RoleChanged, RoleEnded, RoleStarted, RoleVoided
from services.membership.roles.holders import check_chair_remains
from services.membership.roles.models import HeldRole
from services.membership.roles.schemas import (
    RoleResponse,
)

# From now on, every write that changes what the API shows of a role publishes `role_changed`.
announce_changes(HeldRole, lambda key: RoleChanged(role_id=key), RoleResponse)


def lock_with_holders(
    session: Session, condition: ColumnElement[bool], *member_ids: UUID
) -> Sequence[HeldRole]:
    """Lock the holders of some roles together with these members, and then reload the roles.

    Whoever locks more than one role must first lock their holders, or could deadlock.
    """
    session.flush()  # The rollback below must not lose pending changes.
    holder_ids = select(HeldRole.member_id).where(condition)
    while True:
        with session.connection().begin_nested() as savepoint:
            locked = lock_members(session, *member_ids, *session.scalars(holder_ids))
            if locked.keys() >= set(session.scalars(holder_ids)):
                query = select(HeldRole).where(condition, HeldRole.member_id.in_(locked))
                query = query.order_by(HeldRole.id).execution_options(populate_existing=True)
                return session.scalars(query.with_for_update()).all()
            # A merge, its undo or an appointment has added a holder meanwhile. Release the locks
            # before taking the new holder's, since that would be out of order.
            savepoint.rollback()


def void_role(session: Session, held_role: HeldRole) -> Updated[HeldRole]:
    """Mark a member's role as entered by mistake.

    If it was flagged as the member's first role, the earliest remaining role gets the flag. The
    caller must have locked the member, and then the role.
    """
    if held_role.voided:
        return Updated(held_role, has_changed=False)
    check_chair_remains(session, [held_role])
    with correcting_role(session, held_role):
        # Clear `single_role` and give the role zero length, so that lists and conflict checks
        # ignore it.
        held_role.voided = True
        held_role.first = False
        held_role.single_role = None
        held_role.ended_on = held_role.started_on
    record_roles(session, "role_voided", held_role)
    flag_first_role(session, held_role.member_id)
    withdraw_ground(session, session.get_one(Member, held_role.member_id), str(held_role.id))
    return Updated(held_role, has_changed=True)


@contextmanager
def correcting_role(session: Session, held_role: HeldRole) -> Iterator[None]:
    """Publish the events for a correction made to a role in the `with` block.

    RoleVoided has the role as it was before the block. The start and end events are then published
    again, unless the role is now voided. The caller must hold the row lock on the role.
    """
    held_role.revision = next_version(session, held_role.revision)
    void = from_attributes(RoleVoided, held_role, role_id=held_role.id, still_held=None)
    yield
    if held_role.ended_on is None and held_role.member_id == void.member_id:
        void = replace(void, still_held=True)
    outbox.append(session, void)
    _publish_again(session, held_role)


def republish_if_outdated(session: Session, held_role: HeldRole) -> None:
    """Give an open role a new revision, if the database may have lost a correction of it.

    Suppose that a role is corrected to revision 1, and that the database is then restored from an
    older backup. The role's end would have revision 0, and subscribers would ignore it.
    """
    if held_role.ended_on is None and may_be_outdated(session, held_role.revision):
        with correcting_role(session, held_role):
            pass


def _publish_again(session: Session, held_role: HeldRole) -> None:
    session.flush()
    if not held_role.voided:
        started = from_attributes(RoleStarted, held_role, role_id=held_role.id, uninvited=None)
        outbox.append(session, started)
        if held_role.ended_on is not None:
            outbox.append(session, end_event_of(held_role))
    queue_role_commitments(session, [held_role])


def end_event_of(held_role: HeldRole) -> RoleEnded:
    ended_on = not_none(held_role.ended_on)
    return from_attributes(RoleEnded, held_role, role_id=held_role.id, ended_on=ended_on)


def queue_role_commitments(session: Session, held_roles: Sequence[HeldRole]) -> None:
    """Make a job check the units' commitments again, since some require that a role is filled."""
    # The queue is by unit and year. These commitments are not yearly, so they use a placeholder.
    queue_commitment_checks(session, {(held_role.unit, ONE_TIME_YEAR) for held_role in held_roles})


def flag_first_role(session: Session, member_id: UUID) -> None:
    """Mark the member's earliest role, and no other, as their `first` role ever.

    Among roles that start on the same day, one that has the flag keeps it.
    """
    query = select(HeldRole).where(HeldRole.member_id == member_id, ~HeldRole.voided)
    ordered = query.order_by(HeldRole.started_on, HeldRole.id)
    held_roles = session.scalars(ordered.with_for_update()).all()
    earliest = min(held_roles, key=lambda role: (role.started_on, not role.first), default=None)
    for held_role in held_roles:
        if held_role.first and held_role is not earliest:
            with correcting_role(session, held_role):
                held_role.first = False
    if earliest and not earliest.first:
        with correcting_role(session, earliest):
            earliest.first = True
