"""Expires and renews the terms of officers and other elected members.

A holder whose term has expired keeps the role and its access, or a unit could be locked out.
They no longer count as elected, until they are re-elected.
"""

from datetime import date, timedelta

from sqlalchemy import ColumnElement, or_, select
from sqlalchemy.orm import Session

from infra.database.job_records import take_batch
from infra.events import outbox
from infra.localisation import clock
from infra.validation.schema import from_attributes
from services.membership.member_details.audit_log import record_roles
from services.membership.roles.events import RoleTermChanged
from services.membership.roles.models import HeldRole

BATCH_SIZE = 200


def expire_terms(session: Session) -> int:
    """Publish the expiry of up to BATCH_SIZE terms whose last day has passed. Returns how many."""
    query = select(HeldRole).where(_expiry_due_condition()).order_by(HeldRole.id).limit(BATCH_SIZE)
    held_roles = take_batch(session, query.with_for_update(skip_locked=True), id_column=HeldRole.id)
    for held_role in held_roles:
        _publish_expiry(session, held_role)
    return len(held_roles)


def _expiry_due_condition() -> ColumnElement[bool]:
    # A role that was ended after its term, while the job was down, has expired in between.
    outlasted_condition = or_(
        HeldRole.ended_on.is_(None), HeldRole.ended_on > HeldRole.mandate_until
    )
    return (
        (HeldRole.mandate_until < clock.today())
        & outlasted_condition
        & ~HeldRole.is_expiry_published
    )


def renew_term(session: Session, held_role: HeldRole, elected_on: date, until: date | None) -> None:
    """Give a re-elected holder a new term, whose last day is `until`. The role must be locked.

    The role is neither ended nor corrected, because that would revoke the holder's tokens.
    """
    if until == held_role.mandate_until:
        return
    _publish_expiry(session, held_role)
    if held_role.is_expiry_published:
        _publish_change(session, held_role, elected_on)
    held_role.mandate_until = until
    record_roles(session, "role_renewed", held_role)


def _publish_expiry(session: Session, held_role: HeldRole) -> None:
    """Publish that the role's term has expired, if it has and this is not yet published."""
    last_day = held_role.mandate_until
    if last_day and last_day < clock.today() and not held_role.is_expiry_published:
        _publish_change(session, held_role, last_day + timedelta(days=1))


def _publish_change(session: Session, held_role: HeldRole, day: date) -> None:
    days = [date.fromisoformat(stored_day) for stored_day in held_role.term_changes or ()]
    # An election that was held before the old term expired leaves no gap between the terms.
    days.append(max([day, *days]))
    held_role.term_changes = [str(change_day) for change_day in days]
    held_role.is_expiry_published = not held_role.is_expiry_published
    event = from_attributes(RoleTermChanged, held_role, role_id=held_role.id, term_changes=days)
    outbox.append(session, event)
