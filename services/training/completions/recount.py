"""Counts completed courses from the stored completions, for `samtal verify`."""

from datetime import date

from sqlalchemy import Select, func, select

from services.training.courses.models import Course
from services.training.obligations.records import Completion


def select_completions() -> Select[date, str, str, int]:
    """Select the number of completions by day, unit and kind of course, earliest first."""
    key = (Completion.completed_on, Completion.unit, Course.kind)
    query = select(*key, func.count()).where(
        Course.id == Completion.course_id, Completion.voided_at.is_(None)
    )
    return query.group_by(*key).order_by(Completion.completed_on)
