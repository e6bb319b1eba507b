"""Hands a merged unit's courses and unfinished course sessions to its successor."""

from sqlalchemy import or_, select, update
from sqlalchemy.orm import Session

from infra.domain.organisation.units import UnitMergeData
from infra.localisation import clock
from services.training.courses.models import Course, CourseSession
from services.training.enrolments.unreported import unreported_condition


def hand_over_courses(session: Session, merge: UnitMergeData) -> None:
    """Move the unit's courses, and its sessions that had not ended or are not yet recorded.

    Completions that are already recorded still count for the merged unit.
    """
    session.execute(update(Course).where(Course.unit == merge.code).values(unit=merge.into))
    unfinished_condition = or_(
        CourseSession.id == CourseSession.course_id,
        CourseSession.starts_on >= merge.merged_on,
        CourseSession.ends_at >= clock.start_of(merge.merged_on),
        unreported_condition(),
    )
    ids = select(CourseSession.id).where(CourseSession.unit == merge.code, unfinished_condition)
    # An update alone would lock the sessions in no particular order.
    locked_ids = session.scalars(ids.order_by(CourseSession.id).with_for_update()).all()
    unfinished = update(CourseSession).where(CourseSession.id.in_(locked_ids))
    session.execute(unfinished.values(unit=merge.into))
