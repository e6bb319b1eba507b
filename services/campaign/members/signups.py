"""Updates sign-ups when a member leaves, returns or is erased, or when a board changes.

For example, when Anna leaves the party, her upcoming sign-ups are cancelled, and her seats go to
those who wait. The sign-ups are marked `cancelled_by_departure`, so that they can be restored if
the departure turns out to be a mistake. A prospect's sign-ups also follow them when they join.

`announce_signup` and `announce_release` publish the events from which the mail service tells a
person that they are signed up, or have lost their seat. Merges are in `merged_signups.py`.
"""

from collections.abc import Collection, Iterator, Sequence
from uuid import UUID

from sqlalchemy import ColumnElement, select, update
from sqlalchemy.orm import Session

from infra.database import AdvisoryLock, advisory_lock
from infra.events.event import Event
from infra.localisation import clock
from services.campaign.activities import boards
from services.campaign.activities.announcements import grouped_announcements
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.queries import get_activity
from services.campaign.activities.signups.seats import (
    announce_release,
    announce_signup,
    fill_free_seats,
    holder_may_see,
    release_seat,
)
from services.campaign.member_merges import resolve_member_ids
from services.campaign.members.taken_records import find_taken, note_taken

ACTIVE_CONDITION = Signup.status != "cancelled"
SEATED_CONDITION = Signup.status == "signed_up"


def release_signups(
    session: Session, person_ids: Collection[UUID], *, is_erased: bool = False
) -> None:
    """Cancel the upcoming sign-ups of these members or prospects, and pass their seats on.

    A person who loses a seat is told so, unless `is_erased` says that they are being erased.
    """
    person_condition = Signup.member_id.in_(person_ids) | Signup.prospect_id.in_(person_ids)
    with grouped_announcements(session):
        for activity, signups in _lock_upcoming(session, person_condition & ACTIVE_CONDITION):
            for signup in signups:
                if is_erased:
                    signup.status = "cancelled"
                else:
                    if signup.status == "signed_up" and signup.member_id:
                        note_taken(session, signup.member_id, "seat", signup.id)
                    release_seat(session, activity, signup)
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
            reactivate_signups(session, activity, signups)
    for taken in find_taken(session, member_ids, "seat"):
        if session.scalar(select(Signup.status).filter_by(id=taken.record_id)) == "waiting":
            note_taken(session, taken.recorded_for, "lost_seat", taken.record_id)
    make_cancellations_final(session, member_ids)


def reactivate_signups(session: Session, activity: Activity, signups: Sequence[Signup]) -> None:
    """Give these sign-ups of a locked activity seats again, as far as there are free seats.

    They first join the waiting list, from which `fill_free_seats` hands out the free seats. It also
    announces each `restored` sign-up, whether that gets a seat or goes on waiting.
    """
    for signup in signups:
        signup.status = "waiting" if signup.needs_seat(activity.mode) else "signed_up"
    fill_free_seats(session, activity, restored=signups)


def make_cancellations_final(session: Session, member_ids: Collection[UUID]) -> None:
    """Clear `cancelled_by_departure`, so that `restore_signups` no longer finds these sign-ups."""
    released_condition = Signup.member_id.in_(member_ids) & Signup.cancelled_by_departure
    session.execute(update(Signup).where(released_condition).values(cancelled_by_departure=False))


def erase_signups(session: Session, person_ids: Collection[UUID]) -> None:
    """Remove these members' or prospects' ids from all sign-ups.

    Sign-ups for activities that have not ended are cancelled first.
    """
    release_signups(session, person_ids, is_erased=True)
    # A sign-up that a merge has moved has the duplicate's id in `merged_from`. That is another id
    # of the sign-up's holder, so it is cleared whichever of the two ids is erased.
    for holder_column in (Signup.member_id, Signup.prospect_id):
        held = update(Signup).where(holder_column.in_(person_ids))
        session.execute(held.values({holder_column: None, Signup.merged_from: None}))
    moved = update(Signup).where(Signup.merged_from.in_(person_ids))
    session.execute(moved.values({Signup.merged_from: None}))


def apply_board_changes(session: Session, events: Sequence[Event[boards.SeatData]]) -> None:
    """Store who joined or left a unit's board, and tell those who are signed up for its meetings.

    Only the board may see a board meeting. A treasurer who resigns is therefore told that she is
    no longer signed up for the next one. Her sign-up stays `signed_up`, however, so if she is
    elected again, she is told that she is signed up.
    """
    # The lock keeps the resolved ids valid until the commit.
    advisory_lock(session, AdvisoryLock.MEMBER_MERGES)
    member_ids = resolve_member_ids(session, {event.data.member_id for event in events}).values()
    board_meeting_condition = Signup.activity_id.in_(select(Activity.id).where(Activity.board_only))
    condition = Signup.member_id.in_(member_ids) & SEATED_CONDITION & board_meeting_condition
    before_change = []
    for meeting, signups in _lock_upcoming(session, condition):
        for signup in signups:
            was_on_board = holder_may_see(session, meeting, signup)
            before_change.append((meeting, signup, was_on_board))

    boards.store_seats(session, events)  # Changes the boards, and no sign-up.

    with grouped_announcements(session):
        for meeting, signup, was_on_board in before_change:
            is_on_board = holder_may_see(session, meeting, signup)
            if was_on_board and not is_on_board:
                announce_release(session, meeting, signup)
            elif is_on_board and not was_on_board:
                announce_signup(session, meeting, signup)


def transfer_prospect_signups(
    session: Session, prospect_id: UUID, into_id: UUID, *, is_member: bool = True
) -> None:
    """Move a prospect's upcoming sign-ups to the member or prospect who is the same person.

    If that person then has several sign-ups for one activity, only one is kept. Sign-ups made on
    the public page have the lowest priority. Among equals, the earliest is kept.

    For example, Anna has a seat through the public page, and is on the waiting list as a member.
    Her sign-up as a member is kept, and the seat goes to the first who waits. If that is somebody
    else, Anna is told that she has lost her seat.
    """
    prospect_condition = Signup.prospect_id == prospect_id
    holder_column = Signup.member_id if is_member else Signup.prospect_id
    person_condition = prospect_condition | (holder_column == into_id)
    with grouped_announcements(session):
        for activity, _ in _lock_upcoming(session, prospect_condition & ACTIVE_CONDITION):
            query = select(Signup).where(
                Signup.activity_id == activity.id, person_condition, ACTIVE_CONDITION
            )
            kept, *duplicates = session.scalars(query.order_by(Signup.public, Signup.number))
            duplicate_had_seat = any(signup.status == "signed_up" for signup in duplicates)
            for signup in (kept, *duplicates):
                signup.member_id = into_id if is_member else None
                signup.prospect_id = None if is_member else into_id
            for duplicate in duplicates:
                duplicate.status = "cancelled"
            fill_free_seats(session, activity)  # This may give `kept` a seat.
            if duplicate_had_seat and kept.status == "waiting":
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
        # Cancelled activities are included, because they can be restored with their sign-ups.
        Activity.status != "held",
        Activity.ends_at > clock.now(),
    )
    for activity_id in session.scalars(upcoming.order_by(Activity.id)).all():
        activity = get_activity(session, activity_id, lock=True)
        signups = select(Signup).where(Signup.activity_id == activity_id, condition)
        yield activity, list(session.scalars(signups))
