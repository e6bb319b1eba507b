"""Moves sign-ups when two members are merged, and moves them back if the merge is undone.

A merge deletes no sign-up, and leaves two notes for the undoing. `merged_from` is the member who
made a moved sign-up, and `status_before_merge` marks a sign-up that the merge cancelled.

For example, an activity has two seats, and Anna is merged into Bo by mistake:

    sign-up   at first         after the merge                      after the undoing
    1         Anna, seated     Bo, seated, merged_from Anna         Anna, seated
    2         Bo, seated       Bo, cancelled, status_before_merge   Bo, waiting
    3         Cilla, waiting   Cilla, seated                        Cilla, seated

The merge left Bo with two sign-ups, so it cancelled the later one, and Cilla got that seat. The
undoing returns sign-up 1 to Anna, and restores sign-up 2 for Bo. Cilla keeps her seat, so Bo has to
wait, and is told that he has lost his seat.
"""

from collections.abc import Sequence
from uuid import UUID

from sqlalchemy import func, select, update
from sqlalchemy.orm import Session

from infra.localisation import clock
from infra.validation.schema import not_none
from services.campaign.activities.announcements import grouped_announcements
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.queries import get_activity
from services.campaign.activities.signups.seats import announce_release, fill_free_seats
from services.campaign.known_members import has_left
from services.campaign.member_merges import with_merged_ids
from services.campaign.members.signups import ACTIVE_CONDITION, SEATED_CONDITION, reactivate_signups
from services.campaign.members.taken_records import delete_taken, find_taken, note_taken


def reassign_signups(session: Session, member_id: UUID, into_id: UUID) -> None:
    """Move a merged member's sign-ups to the surviving member, `into_id`."""
    # A sign-up that an earlier merge has moved keeps the id of the member who made it.
    never_moved = update(Signup).where(Signup.member_id == member_id, Signup.merged_from.is_(None))
    session.execute(never_moved.values(merged_from=member_id))
    _cancel_double_signups(session, member_id, into_id)
    # Voiding a departure of the surviving member must not restore what the duplicate's cancelled.
    released = select(Signup.id).filter_by(member_id=member_id, cancelled_by_departure=True)
    for signup_id in session.scalars(released).all():
        note_taken(session, member_id, "merged_signup", signup_id)
    of_member = update(Signup).where(Signup.member_id == member_id)
    session.execute(of_member.values(member_id=into_id, cancelled_by_departure=False))


def _cancel_double_signups(session: Session, member_id: UUID, into_id: UUID) -> None:
    """Where both members signed up, keep only the sign-up with a seat, or else the earlier one."""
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
            # False sorts before true, so the negated condition puts seated sign-ups first.
            best_first = session.scalars(query.order_by(~SEATED_CONDITION, Signup.number)).all()
            for surplus in best_first[1:]:
                surplus.status_before_merge = surplus.status
                surplus.status = "cancelled"
            if activity.status != "held":
                fill_free_seats(session, activity)


def return_signups(session: Session, member_id: UUID) -> None:
    """Give a member their sign-ups back after their merge is undone.

    This includes the sign-ups of other duplicates that are still merged into the member.
    """
    moved = select(Signup).where(Signup.merged_from.in_(with_merged_ids(session, [member_id])))
    activity_ids = {signup.activity_id for signup in session.scalars(moved)}
    with grouped_announcements(session):
        for activity_id in sorted(activity_ids):
            activity = get_activity(session, activity_id, lock=True)
            signups = session.scalars(moved.where(Signup.activity_id == activity_id)).all()
            _return_at_activity(session, activity, signups, member_id)
    released = [taken.record_id for taken in find_taken(session, [member_id], "merged_signup")]
    session.execute(
        update(Signup).where(Signup.id.in_(released)).values(cancelled_by_departure=True)
    )
    delete_taken(session, [member_id], "merged_signup")


def _return_at_activity(
    session: Session, activity: Activity, moved: Sequence[Signup], member_id: UUID
) -> None:
    """Take one activity's `moved` sign-ups from the surviving member, and give them back."""
    survivor_ids = {signup.member_id for signup in moved if signup.member_id}
    # In the example, this is {Bo: sign-up 1}: the seat that Bo has held since the merge.
    borrowed_seats = {signup.member_id: signup for signup in moved if signup.status == "signed_up"}
    for signup in moved:
        signup.member_id = member_id
        if signup.merged_from == member_id:
            signup.merged_from = None
    session.flush()

    # Whoever now lacks a sign-up may have had one that the merge cancelled, as Bo did.
    for person_id in sorted({member_id, *survivor_ids}):
        if _has_active_signup(session, activity, person_id):
            continue
        if has_left(session, person_id):
            _leave_to_departure(session, activity, person_id)
        else:
            _restore_or_release(session, activity, person_id, borrowed_seats.get(person_id))


def _leave_to_departure(session: Session, activity: Activity, member_id: UUID) -> None:
    """Let the undo of the member's departure restore the sign-ups that the merge cancelled."""
    own = select(Signup).filter_by(activity_id=activity.id, member_id=member_id)
    for signup in session.scalars(own.where(Signup.status_before_merge.is_not(None))).all():
        if signup.status_before_merge == "signed_up":
            note_taken(session, member_id, "seat", signup.id)
        signup.status_before_merge = None
        signup.cancelled_by_departure = True


def _has_active_signup(session: Session, activity: Activity, member_id: UUID) -> bool:
    query = select(Signup).filter_by(activity_id=activity.id, member_id=member_id)
    return session.scalar(query.where(ACTIVE_CONDITION)) is not None


def _restore_or_release(
    session: Session, activity: Activity, member_id: UUID, borrowed_seat: Signup | None
) -> None:
    """Restore the member's sign-up that the merge cancelled, and tell them if they lose a seat.

    `borrowed_seat` is the other person's sign-up, if it gave this member a seat during the merge.
    """
    own = select(Signup).filter_by(activity_id=activity.id, member_id=member_id)
    cancelled_by_merge = own.where(Signup.status_before_merge.is_not(None))
    signup = session.scalar(cancelled_by_merge.order_by(Signup.number))
    if signup is None:
        # The member never signed up, and only had the other person's seat, if any.
        lost_seat = borrowed_seat
    else:
        had_own_seat = signup.status_before_merge == "signed_up"
        _undo_cancellation(session, activity, signup)
        if signup.status == "signed_up":
            return
        # The member is on the waiting list, like Bo in the example.
        lost_seat = signup if had_own_seat else borrowed_seat
        if had_own_seat:
            note_taken(session, member_id, "lost_seat", signup.id)
    if lost_seat is not None:
        announce_release(session, activity, lost_seat, member_id=member_id)


def _undo_cancellation(session: Session, activity: Activity, signup: Signup) -> None:
    """Give the sign-up its old status. Before the activity starts, a seat must also be free."""
    signup.status = not_none(signup.status_before_merge)
    signup.status_before_merge = None
    if activity.status != "held" and activity.starts_at > clock.now():
        reactivate_signups(session, activity, [signup])
