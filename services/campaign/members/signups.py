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
from services.campaign.known_members import resolve_member_ids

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
    seats = update(Signup).where(Signup.member_id == member_id, SEATED_CONDITION)
    session.execute(seats.where(Signup.merged_from.is_(None)).values(merged_from=member_id))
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
                duplicate.status = "cancelled"
            if activity.status != "held":
                fill_free_seats(session, activity)
    of_member = update(Signup).where(Signup.member_id == member_id)
    session.execute(of_member.values(member_id=into_id, cancelled_by_departure=False))


def announce_unmerged(session: Session, member_id: UUID) -> None:
    """Publish SeatReleased for a member whose merge with a duplicate record was undone.

    The merge moved their sign-ups to the other record, and undoing it does not move them back.
    """
    with grouped_announcements(session):
        for activity, signups in _lock_upcoming(session, Signup.merged_from == member_id):
            for signup in signups:
                announce_release(session, activity, signup, member_id)
                signup.merged_from = None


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
