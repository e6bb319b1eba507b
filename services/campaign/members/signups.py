"""Updates activity sign-ups after departures, returns, merges, erasures and changes of a board."""

from collections.abc import Collection, Iterator, Sequence
from uuid import UUID

from sqlalchemy import ColumnElement, func, select, update
from sqlalchemy.orm import Session

from infra.database import AdvisoryLock, advisory_lock
from infra.events.event import Event
from infra.localisation import clock
from services.campaign.activities.announcements import grouped_announcements
from services.campaign.activities.boards import SeatData, store_seats
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.queries import get_activity
from services.campaign.activities.signups.use_cases import (
    announce_release,
    announce_signup,
    fill_free_seats,
    is_participant,
    release_seat,
)
from services.campaign.known_members import has_left, resolve_member_ids, with_merged_ids

ACTIVE_CONDITION = Signup.status != "cancelled"
SEATED_CONDITION = Signup.status == "signed_up"


def release_signups(
    session: Session, member_ids: Collection[UUID], *, is_erased: bool = False
) -> None:
    """Cancel these people's upcoming sign-ups. With `is_erased`, SeatReleased is not published."""
    person_condition = Signup.member_id.in_(member_ids) | Signup.prospect_id.in_(member_ids)
    with grouped_announcements(session):
        for activity, signups in _lock_upcoming(session, person_condition & ACTIVE_CONDITION):
            for signup in signups:
                if not is_erased:
                    release_seat(session, activity, signup)
                signup.status = "cancelled"
                signup.cancelled_by_departure = True
            fill_free_seats(session, activity)


def restore_signups(session: Session, member_ids: Collection[UUID]) -> None:
    """Restore the sign-ups that were cancelled when these members left the party.

    This runs when a departure is voided. If an activity has filled up in the meantime, the member
    goes on the waiting list.
    """
    released_condition = Signup.member_id.in_(member_ids) & Signup.cancelled_by_departure
    with grouped_announcements(session):
        for activity, signups in _lock_upcoming(session, released_condition):
            for signup in signups:
                signup.status = "waiting" if signup.needs_seat(activity.mode) else "signed_up"
            fill_free_seats(session, activity, restored=signups)
    make_cancellations_final(session, member_ids)


def make_cancellations_final(session: Session, member_ids: Collection[UUID]) -> None:
    released_condition = Signup.member_id.in_(member_ids) & Signup.cancelled_by_departure
    session.execute(update(Signup).where(released_condition).values(cancelled_by_departure=False))


def erase_signups(session: Session, member_ids: Collection[UUID]) -> None:
    """Remove these members' or prospects' ids from all sign-ups.

    Sign-ups for activities that have not ended are cancelled first.
    """
    release_signups(session, member_ids, is_erased=True)
    for column in (Signup.member_id, Signup.prospect_id, Signup.merged_from):
        theirs = update(Signup).where(column.in_(member_ids))
        session.execute(theirs.values({column: None, Signup.merged_from: None}))


def reassign_signups(session: Session, member_id: UUID, into_id: UUID) -> None:
    """Move a merged member's sign-ups to the surviving member, `into_id`.

    If both signed up for an activity, the sign-up with a seat is kept, or else the earlier one.
    """
    own = update(Signup).where(Signup.member_id == member_id, Signup.merged_from.is_(None))
    session.execute(own.values(merged_from=member_id))
    either_member_condition = Signup.member_id.in_((member_id, into_id)) & ACTIVE_CONDITION
    shared_activities = (
        select(Signup.activity_id)
        .where(either_member_condition)
        .group_by(Signup.activity_id)
        .having(func.count() > 1)
        .order_by(Signup.activity_id)
    )
    with grouped_announcements(session):
        for activity_id in session.scalars(shared_activities).all():
            activity = get_activity(session, activity_id, lock=True)
            query = select(Signup).where(either_member_condition, Signup.activity_id == activity_id)
            for duplicate in session.scalars(
                query.order_by(~SEATED_CONDITION, Signup.number)
            ).all()[1:]:
                duplicate.status_before_merge = duplicate.status
                duplicate.status = "cancelled"
            if activity.status != "held":
                fill_free_seats(session, activity)
    of_member = update(Signup).where(Signup.member_id == member_id)
    session.execute(of_member.values(member_id=into_id, cancelled_by_departure=False))


def return_signups(session: Session, member_id: UUID) -> None:
    """Give a member their sign-ups back after their merge is undone.

    A sign-up that the merge cancelled as a duplicate is restored. If its seat has been taken since,
    it goes on the waiting list. Whoever loses a seat gets a SeatReleased.
    """
    moved = select(Signup).where(Signup.merged_from.in_(with_merged_ids(session, [member_id])))
    activity_ids = {signup.activity_id for signup in session.scalars(moved)}
    with grouped_announcements(session):
        for activity_id in sorted(activity_ids):
            activity = get_activity(session, activity_id, lock=True)
            signups = session.scalars(moved.where(Signup.activity_id == activity_id)).all()
            former_seats = {
                signup.member_id: signup for signup in signups if signup.status == "signed_up"
            }
            holder_ids = {signup.member_id for signup in signups if signup.member_id}
            for signup in signups:
                signup.member_id = member_id
                if signup.merged_from == member_id:
                    signup.merged_from = None
            session.flush()
            for person_id in sorted({member_id, *holder_ids}):
                _restore_duplicate(session, activity, person_id, former_seats.get(person_id))


def _restore_duplicate(
    session: Session, activity: Activity, member_id: UUID, former_seat: Signup | None
) -> None:
    """Restore the sign-up that a merge cancelled, if the member now has none at the activity."""
    own = select(Signup).filter_by(activity_id=activity.id, member_id=member_id)
    if session.scalar(own.where(ACTIVE_CONDITION)) or has_left(session, member_id):
        return
    duplicates = own.where(Signup.status_before_merge.is_not(None))
    signup = session.scalar(duplicates.order_by(Signup.number))
    if signup and signup.status_before_merge:
        signup.status = signup.status_before_merge
        signup.status_before_merge = None
        if signup.status == "signed_up":
            former_seat = signup
        if activity.status != "held" and activity.starts_at > clock.now():
            signup.status = "waiting" if signup.needs_seat(activity.mode) else "signed_up"
            fill_free_seats(session, activity, restored=[signup])
    is_seated = signup is not None and signup.status == "signed_up"
    if former_seat and not is_seated:
        announce_release(session, activity, former_seat, member_id)


def apply_board_changes(session: Session, events: Sequence[Event[SeatData]]) -> None:
    """Store who joined or left a unit's board, and publish seats gained or lost at its meetings."""
    advisory_lock(session, AdvisoryLock.MEMBER_MERGES)
    member_ids = resolve_member_ids(session, {event.data.member_id for event in events}).values()
    board_meeting_condition = Signup.activity_id.in_(select(Activity.id).where(Activity.board_only))
    person_condition = Signup.member_id.in_(member_ids) & SEATED_CONDITION & board_meeting_condition
    seats = [
        (activity, signup, is_participant(session, activity, signup))
        for activity, signups in _lock_upcoming(session, person_condition)
        for signup in signups
    ]
    store_seats(session, events)
    with grouped_announcements(session):
        for activity, signup, was_participant in seats:
            if is_participant(session, activity, signup) != was_participant:
                (announce_release if was_participant else announce_signup)(
                    session, activity, signup
                )


def transfer_prospect_signups(session: Session, prospect_id: UUID, member_id: UUID) -> None:
    """Move a prospect's upcoming sign-ups to the member that the prospect became.

    If the member then has several sign-ups for one activity, only one is kept. Sign-ups made on the
    public page have the lowest priority. Among equals, the earliest is kept.
    """
    person_condition = (Signup.prospect_id == prospect_id) | (Signup.member_id == member_id)
    with grouped_announcements(session):
        for activity, _ in _lock_upcoming(
            session, (Signup.prospect_id == prospect_id) & ACTIVE_CONDITION
        ):
            query = select(Signup).where(
                Signup.activity_id == activity.id, person_condition, ACTIVE_CONDITION
            )
            kept, *duplicates = session.scalars(query.order_by(Signup.public, Signup.number))
            had_seat = any(signup.status == "signed_up" for signup in duplicates)
            for signup in (kept, *duplicates):
                signup.member_id = member_id
                signup.prospect_id = None
            for duplicate in duplicates:
                duplicate.status = "cancelled"
            fill_free_seats(session, activity)
            if had_seat and kept.status == "waiting":
                announce_release(session, activity, kept)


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
