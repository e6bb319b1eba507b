"""The events about seats in course sessions, and the functions that publish them.

Each function also adds its events to the count in `course_session.seat_changes`, so the course
session must be locked. `SeatReleased` says what the count is for.
"""

from collections.abc import Collection
from dataclasses import dataclass
from uuid import UUID

from sqlalchemy.orm import Session

from infra.events import outbox
from infra.validation.schema import from_attributes, not_none
from services.training.courses.models import CourseSession
from services.training.enrolments.models import Enrolment
from services.training.events import TrainingEvent


@dataclass(frozen=True, kw_only=True)
class EnrolmentEvent(TrainingEvent):
    session_id: UUID
    enrolment_id: UUID
    member_id: UUID


@dataclass(frozen=True, kw_only=True)
class EnrolmentRecorded(EnrolmentEvent, subject="session/{session_id}"):
    """A member enrolled in a course session that has a date and is not over.

    `waiting` is true if they are on the waiting list. The event is published again, with the same
    `enrolment_id`, if the member re-enrols or a withdrawn enrolment is restored.
    """

    waiting: bool


@dataclass(frozen=True, kw_only=True)
class SeatAssigned(EnrolmentEvent, subject="session/{session_id}"):
    """A member on the waiting list of a course session got a seat.

    This event is published again, with the same `enrolment_id`, if the member loses the seat, and
    gets one from the waiting list once more.
    """


@dataclass(frozen=True, kw_only=True)
class SeatReleased(EnrolmentEvent, subject="session/{session_id}"):
    """A member gave up or lost their seat in an upcoming course session.

    Use `seat_changes`, which counts the events about the session's enrolments, to detect
    duplicates. After a restore from a backup, a release can be published again with a new event id,
    but with the same person, `session_id` and `seat_changes`. Erasing a person does not publish
    this event.
    """

    seat_changes: int


def publish_enrolments(
    session: Session, course_session: CourseSession, enrolments: Collection[Enrolment]
) -> None:
    if not course_session.is_upcoming:
        return
    course_session.seat_changes += len(enrolments)
    events = (
        from_attributes(
            EnrolmentRecorded,
            enrolment,
            enrolment_id=enrolment.id,
            waiting=enrolment.state == "waiting",
        )
        for enrolment in enrolments
        if enrolment.member_id is not None
    )
    outbox.append(session, *events)


def publish_assigned_seats(
    session: Session, course_session: CourseSession, enrolments: Collection[Enrolment]
) -> None:
    course_session.seat_changes += len(enrolments)
    events = (
        SeatAssigned(
            session_id=enrolment.session_id,
            enrolment_id=enrolment.id,
            member_id=not_none(enrolment.member_id),
        )
        for enrolment in enrolments
    )
    outbox.append(session, *events)


def publish_release(
    session: Session, course_session: CourseSession, enrolment: Enrolment, member_id: UUID
) -> None:
    """Publish SeatReleased if the course session is upcoming. The session must be locked."""
    if not course_session.is_upcoming:
        return
    course_session.seat_changes += 1
    event = SeatReleased(
        session_id=course_session.id,
        enrolment_id=enrolment.id,
        member_id=member_id,
        seat_changes=course_session.seat_changes,
    )
    outbox.append(session, event)
