"""Moves or deletes attendance when a member is merged or erased, or a merge is undone.

A merge changes a row's `member_id`, but never its `recorded_for`, which is the id that its event
named. For example, Anna and Bo both attend an activity, and Anna is then merged into Bo:

    member_id   recorded_for
    Bo          Anna
    Bo          Bo

They are now one person, so only the row with the lowest `recorded_for` counts, and the other row's
event is voided. If the merge is undone, Anna gets her row back, and both rows count again.
"""

from collections.abc import Collection
from uuid import UUID

from sqlalchemy import ColumnElement, delete, select, update
from sqlalchemy.orm import Session

from services.campaign.activities.attendance import (
    Attendance,
    JoinedProspect,
    ProspectAttendance,
    publish_attendees,
    published_id_by_member,
)
from services.campaign.activities.events import ActivityAttended, AttendanceVoided
from services.campaign.activities.publishing import publish_new_version
from services.campaign.activities.queries import get_activity
from services.campaign.member_merges import with_merged_ids


def erase_attendance(session: Session, person_ids: Collection[UUID]) -> None:
    """Delete the attendance rows of these members or prospects.

    The activities' attendance counts do not change.
    """
    session.execute(delete(Attendance).where(Attendance.member_id.in_(person_ids)))
    prospects_condition = ProspectAttendance.prospect_id.in_(person_ids)
    session.execute(delete(ProspectAttendance).where(prospects_condition))
    # A merge updates Attendance but not JoinedProspect, which may thus still have a duplicate's id.
    member_condition = JoinedProspect.member_id.in_(with_merged_ids(session, person_ids))
    prospect_condition = JoinedProspect.prospect_id.in_(person_ids)
    session.execute(delete(JoinedProspect).where(member_condition | prospect_condition))


def reassign_attendance(session: Session, member_id: UUID, into_id: UUID) -> None:
    """Move a merged member's attendance to the surviving member, `into_id`.

    If both members attended the same activity, the duplicate attendance is voided.
    """
    _move_attendance(session, Attendance.member_id == member_id, into_id)


def return_attendance(session: Session, member_id: UUID) -> None:
    """Give a member their attendance back, and let it count, after their merge is undone."""
    own_condition = Attendance.recorded_for.in_(with_merged_ids(session, [member_id]))
    _move_attendance(session, own_condition, member_id)


def _move_attendance(session: Session, condition: ColumnElement[bool], member_id: UUID) -> None:
    """Give the matching rows to the member, and publish which rows begin or cease to count."""
    query = select(Attendance.activity_id).where(condition).distinct()
    for activity_id in session.scalars(query.order_by(Attendance.activity_id)).all():
        activity = get_activity(session, activity_id, lock=True)
        before = set(published_id_by_member(session, activity).values())
        moved = update(Attendance).where(condition, Attendance.activity_id == activity_id)
        session.execute(moved.values(member_id=member_id))
        after = set(published_id_by_member(session, activity).values())
        if after != before:
            activity.members += len(after) - len(before)
            publish_new_version(session, activity, corrected=True)
            publish_attendees(session, AttendanceVoided, activity, before - after)
            publish_attendees(session, ActivityAttended, activity, after - before)
