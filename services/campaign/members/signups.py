"""Updates sign-ups when members leave, return, are merged or are erased."""

from collections.abc import Collection, Iterator
from uuid import UUID

from sqlalchemy import ColumnElement, func, select, update
from sqlalchemy.orm import Session

from infra import clock
from services.campaign.meetings.models import Activity, Signup
from services.campaign.meetings.queries import get_activity
from services.campaign.meetings.signups import fill_free_places

IS_ACTIVE = Signup.status != "cancelled"


def release_signups(session: Session, member_ids: Collection[UUID]) -> None:
    """Cancel these members' or prospects' sign-ups for activities that have not ended."""
    is_theirs = Signup.member_id.in_(member_ids) | Signup.prospect_id.in_(member_ids)
    for activity, signups in _lock_upcoming(session, is_theirs & IS_ACTIVE):
        for signup in signups:
            signup.status, signup.cancelled_by_leave = "cancelled", True
        fill_free_places(session, activity)


def restore_signups(session: Session, member_ids: Collection[UUID]) -> None:
    """Restore the sign-ups that were cancelled when these members left the party.

    This runs when a departure is voided. If an activity has filled up in the meantime, the member
    goes on the waiting list.
    """
    is_released = Signup.member_id.in_(member_ids) & Signup.cancelled_by_leave
    for activity, signups in _lock_upcoming(session, is_released):
        for signup in signups:
            signup.status = "waiting" if signup.needs_place(activity.mode) else "signed_up"
        fill_free_places(session, activity, restored=signups)
    make_cancellations_final(session, member_ids)


def make_cancellations_final(session: Session, member_ids: Collection[UUID]) -> None:
    is_released = Signup.member_id.in_(member_ids) & Signup.cancelled_by_leave
    session.execute(update(Signup).where(is_released).values(cancelled_by_leave=False))


def erase_signups(session: Session, member_ids: Collection[UUID]) -> None:
    """Remove these members' or prospects' ids from all sign-ups.

    Sign-ups for activities that have not ended are cancelled first.
    """
    release_signups(session, member_ids)
    for column in (Signup.member_id, Signup.prospect_id):
        session.execute(update(Signup).where(column.in_(member_ids)).values({column: None}))


def reassign_signups(session: Session, member_id: UUID, into_id: UUID) -> None:
    """Move a merged member's sign-ups to the surviving member, `into_id`.

    If both signed up for the same activity, the later sign-up is cancelled.
    """
    of_both = Signup.member_id.in_((member_id, into_id)) & IS_ACTIVE
    shared_activities = (
        select(Signup.activity_id)
        .where(of_both)
        .group_by(Signup.activity_id)
        .having(func.count() > 1)
        .order_by(Signup.activity_id)
    )
    for activity_id in session.scalars(shared_activities).all():
        activity = get_activity(session, activity_id, lock=True)
        query = select(Signup).where(of_both, Signup.activity_id == activity_id)
        for later in session.scalars(query.order_by(Signup.number).offset(1)).all():
            later.status = "cancelled"
        if activity.status != "held":
            fill_free_places(session, activity)
    of_member = update(Signup).where(Signup.member_id == member_id)
    session.execute(of_member.values(member_id=into_id, cancelled_by_leave=False))


def transfer_prospect_signups(session: Session, prospect_id: UUID, member_id: UUID) -> None:
    """Move a prospect's upcoming sign-ups to the member that the prospect became.

    If the member then has several sign-ups for one activity, only one is kept. Sign-ups made on the
    public page have the lowest priority. Among equals, the earliest is kept.
    """
    for activity, _ in _lock_upcoming(session, (Signup.prospect_id == prospect_id) & IS_ACTIVE):
        is_theirs = (Signup.prospect_id == prospect_id) | (Signup.member_id == member_id)
        query = select(Signup).where(Signup.activity_id == activity.id, is_theirs, IS_ACTIVE)
        signups = session.scalars(query.order_by(Signup.public, Signup.number)).all()
        for signup in signups:
            signup.member_id, signup.prospect_id = member_id, None
        for duplicate in signups[1:]:
            duplicate.status = "cancelled"
        fill_free_places(session, activity)


def _lock_upcoming(
    session: Session, condition: ColumnElement[bool]
) -> Iterator[tuple[Activity, list[Signup]]]:
    """Lock each upcoming activity that has sign-ups matching the SQL condition.

    Yields the activity and its matching sign-ups. An activity is upcoming if it is not held and
    has not ended.
    """
    upcoming = select(Activity.id).where(
        Activity.id.in_(select(Signup.activity_id).where(condition)),
        Activity.status != "held",  # A cancelled activity can be restored.
        Activity.ends_at > clock.now(),
    )
    for activity_id in session.scalars(upcoming.order_by(Activity.id)).all():
        activity = get_activity(session, activity_id, lock=True)
        signups = select(Signup).where(Signup.activity_id == activity_id, condition)
        yield activity, list(session.scalars(signups))
