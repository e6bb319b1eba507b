"""Checks a revised party programme against the stored courses."""

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.programme.faults import Fault
from infra.programme.model import Programme
from services.training.courses.models import Course


def find_faults(session: Session, programme: Programme) -> list[Fault]:
    removed = select(Course.kind, func.count()).where(Course.kind.not_in(programme.course_kinds))
    remedy = "Put it back. To rename a kind, change its name and keep its key."
    return [
        Fault(f"course_kinds.{kind}", f"Is removed, but in use (courses: {count}). {remedy}")
        for kind, count in session.execute(removed.group_by(Course.kind))
    ]
