"""Participants' ratings (grades) of a course session.

The published mean is updated only after several new ratings arrive. This prevents callers from
inferring one person's rating by comparing the old and new means.
"""

from collections.abc import Collection
from typing import NamedTuple
from uuid import UUID, uuid5

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra import context
from infra.domain.privacy.cell_suppression import MIN_PEOPLE
from infra.errors import Conflict, invalid
from services.training.courses.models import CourseSession
from services.training.enrolments import queries
from services.training.enrolments.models import Enrolment
from services.training.enrolments.schemas import SessionReviewRequest
from services.training.known_members import resolve_merged_ids


class Grade(NamedTuple):
    """The mean grade to two decimals, and the number of grades."""

    grade: float | None
    reviews: int | None


SUPPRESSED = Grade(None, None)


def grade_session(
    session: Session, course_session: CourseSession, request: SessionReviewRequest
) -> tuple[Enrolment, bool]:
    """Store a participant's rating of a course session. Returns (enrolment, created).

    The caller must hold the lock on the course session.

    A repeated request succeeds only for the client that first sent it. Other clients get Conflict,
    so they cannot discover the rating by trying each value.
    """
    member_id = resolve_merged_ids(session, [request.member_id])[request.member_id]
    review_id = uuid5(request.id, context.current().sender or "")
    course_session.check_planned()
    if not course_session.has_begun:
        raise Conflict(
            "course_session_not_begun", "The session has not begun. Review it when it has."
        )
    enrolment = queries.enrolment_of(session, course_session, member_id)
    if enrolment is None or enrolment.state != "enrolled":
        raise invalid("member_id", "Only participants can review a session.")
    if enrolment.grade is not None:
        if (enrolment.review_id, enrolment.grade) != (review_id, request.grade):
            raise Conflict(
                "already_answered",
                "The member has already reviewed the session. The first grade counts.",
            )
        return enrolment, False
    enrolment.grade, enrolment.review_id = request.grade, review_id
    course_session.grades += 1
    course_session.grade_sum += request.grade
    if course_session.grades - course_session.shown_grades >= MIN_PEOPLE:
        course_session.shown_grades = course_session.grades
        course_session.shown_grade_sum = course_session.grade_sum
    return enrolment, True


def grade_of_session(course_session: CourseSession) -> Grade:
    return _mean(course_session.shown_grades, course_session.shown_grade_sum)


def grades_of_courses(session: Session, course_ids: Collection[UUID]) -> dict[UUID, Grade]:
    """Return the mean rating of each course that has published ratings.

    Ratings are published several at a time, so that the mean cannot reveal one person's rating.
    """
    query = (
        select(
            CourseSession.course_id,
            func.sum(CourseSession.shown_grades),
            func.sum(CourseSession.shown_grade_sum),
        )
        .where(CourseSession.course_id.in_(course_ids), CourseSession.shown_grades > 0)
        .group_by(CourseSession.course_id)
    )
    return {course_id: _mean(count, total) for course_id, count, total in session.execute(query)}


def _mean(count: int, total: int) -> Grade:
    return Grade(round(total / count, 2), count) if count else SUPPRESSED
