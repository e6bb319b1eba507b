"""Checks a revised party programme against the stored courses, and moves merged units' courses."""

from sqlalchemy import func, or_, select, update
from sqlalchemy.orm import Session

from infra.domain.organisation.units import UnitMergeData
from infra.programme.faults import Fault
from infra.programme.model import Programme
from services.training.courses.models import Course, CourseSession


def find_faults(session: Session, programme: Programme) -> list[Fault]:
    removed = select(Course.kind, func.count()).where(Course.kind.not_in(programme.course_kinds))
    remedy = "Put it back. To rename a kind, change its name and keep its key."
    return [
        Fault(f"course_kinds.{kind}", f"Is removed, but in use (courses: {count}). {remedy}")
        for kind, count in session.execute(removed.group_by(Course.kind))
    ]


def hand_over_courses(session: Session, merge: UnitMergeData) -> None:
    """Move a unit's courses and upcoming course sessions to the unit that it was merged into."""
    session.execute(update(Course).where(Course.unit == merge.code).values(unit=merge.into))
    is_always_open = CourseSession.id == CourseSession.course_id
    is_coming = or_(CourseSession.starts_on >= merge.merged_on, is_always_open)
    coming = update(CourseSession).where(CourseSession.unit == merge.code, is_coming)
    session.execute(coming.values(unit=merge.into))
