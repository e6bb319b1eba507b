"""Remembers what recording or voiding a completion did to enrolments, so that it can be undone.

For example, Anna has a seat in May's session, and Bo waits for one. An officer reports that Anna
completed March's session. That enrols her in March, withdraws her from May, and gives Bo her seat.
Undoing the report reverses all three changes.
"""

from collections.abc import Collection, Mapping, Sequence
from datetime import datetime
from typing import Literal, NamedTuple
from uuid import UUID

from sqlalchemy import String, delete, exists, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.database import Base, UtcDateTime
from infra.database.queries import among_condition, rows_by_id
from infra.localisation import clock
from infra.validation.schema import not_none
from services.training.courses.models import CourseSession
from services.training.enrolments.events import publish_enrolments, publish_release
from services.training.enrolments.models import Enrolment
from services.training.enrolments.use_cases import count_enrolled
from services.training.known_members import former_members
from services.training.obligations.records import Completion, Offer, has_completions
from services.training.obligations.use_cases import lock_obligations, recompute_members

Cause = Literal["report", "void"]


class EnrolmentChange(Base):
    """What a completion's report or void did to one enrolment.

    `state` and `number` are what it left. The `earlier_` columns are None if it made the enrolment.
    """

    __tablename__ = "enrolment_change"

    completion_id: Mapped[UUID] = mapped_column(primary_key=True)
    cause: Mapped[Cause] = mapped_column(String(20), primary_key=True)
    enrolment_id: Mapped[UUID] = mapped_column(primary_key=True)
    state: Mapped[str] = mapped_column(String(20))
    number: Mapped[int]
    earlier_state: Mapped[str | None] = mapped_column(String(20))
    earlier_number: Mapped[int | None]
    earlier_enrolled_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    earlier_offer_id: Mapped[UUID | None]


class Standing(NamedTuple):
    state: str
    number: int
    enrolled_at: datetime
    offer_id: UUID | None


class ChangeRecorder:
    """Compares enrolments before and after an action on some members. The sessions must be locked.

    Only the enrolments of those members can change, and those of the members who wait.
    """

    def __init__(
        self,
        session: Session,
        course_sessions: Collection[CourseSession],
        member_ids: Collection[UUID],
    ) -> None:
        self._session = session
        self._own_condition = among_condition(session, Enrolment.member_id, member_ids)
        ids = [course_session.id for course_session in course_sessions]
        self._query = select(Enrolment).where(Enrolment.session_id.in_(ids))
        affected = self._query.where(self._own_condition | (Enrolment.state == "waiting"))
        self._before = {
            enrolment: Standing(
                enrolment.state, enrolment.number, enrolment.enrolled_at, enrolment.offer_id
            )
            for enrolment in session.scalars(affected)
        }

    def store(self, completion_id: UUID, cause: Cause) -> None:
        session = self._session
        session.execute(delete(EnrolmentChange).filter_by(completion_id=completion_id, cause=cause))
        own = session.scalars(self._query.where(self._own_condition)).all()
        for enrolment in {*self._before, *own}:
            earlier = self._before.get(enrolment)
            if earlier is None or earlier.state != enrolment.state:
                values = earlier._asdict() if earlier else {}
                change = EnrolmentChange(
                    completion_id=completion_id,
                    cause=cause,
                    enrolment_id=enrolment.id,
                    state=enrolment.state,
                    number=enrolment.number,
                    **{f"earlier_{name}": value for name, value in values.items()},
                )
                session.add(change)


def reverse_changes(
    session: Session,
    course_sessions: Sequence[CourseSession],
    completions: Collection[Completion],
    cause: Cause,
) -> list[UUID]:
    """Reverse the changes, and return the completions' members who did not get a seat back.

    An enrolment that somebody has changed since stays as it is. The members and all their course
    sessions must be locked. This also recomputes the members' obligations.
    """
    query = select(EnrolmentChange).where(
        EnrolmentChange.completion_id.in_([completion.id for completion in completions]),
        EnrolmentChange.cause == cause,
    )
    changes = {change.enrolment_id: change for change in session.scalars(query)}
    enrolments = rows_by_id(session, Enrolment, changes.keys())
    holder_ids = {enrolment.member_id for enrolment in enrolments.values() if enrolment.member_id}
    member_ids = {completion.member_id for completion in completions}
    if changes:
        lock_obligations(session, member_ids | holder_ids)  # Before the offers' rows are locked.
    for course_session in course_sessions:
        in_session = {
            enrolment: changes[enrolment.id]
            for enrolment in enrolments.values()
            if enrolment.session_id == course_session.id
        }
        if in_session and course_session.status == "planned":
            _reverse_in_session(session, course_session, in_session)
    recompute_members(session, dict.fromkeys(member_ids | holder_ids))  # No event caused this.

    unseated_ids = set()
    for change in changes.values():
        enrolment = enrolments.get(change.enrolment_id)
        if enrolment and change.earlier_state == "enrolled" and enrolment.state != "enrolled":
            # The change is kept, so that a repeated request gets the same answer.
            unseated_ids.add(enrolment.member_id)
        else:
            session.delete(change)
    return sorted(member_id for member_id in member_ids if member_id in unseated_ids)


def has_lost_seat(session: Session, completion: Completion) -> bool:
    """Return whether the completion's report took a seat from its member, who still lacks it."""
    lost_condition = exists().where(
        EnrolmentChange.completion_id == completion.id,
        EnrolmentChange.cause == "report",
        EnrolmentChange.earlier_state == "enrolled",
        EnrolmentChange.enrolment_id == Enrolment.id,
        Enrolment.state == "withdrawn",
    )
    return bool(session.scalar(select(lost_condition)))


def _reverse_in_session(
    session: Session, course_session: CourseSession, changes: Mapping[Enrolment, EnrolmentChange]
) -> None:
    reversible = [
        enrolment
        for enrolment, change in changes.items()
        if _is_reversible(session, enrolment, change)
    ]
    # Seats are freed before they are returned.
    reversible.sort(key=lambda row: (changes[row].earlier_state == "enrolled", row.number))
    for enrolment in reversible:
        change = changes[enrolment]
        if enrolment.state == "enrolled":
            publish_release(session, course_session, enrolment, not_none(enrolment.member_id))
        if enrolment.offer_id not in (None, change.earlier_offer_id):
            offer = update(Offer).filter_by(id=enrolment.offer_id, withdrawn_at=None)
            session.execute(offer.values(withdrawn_at=clock.now()))
        if change.earlier_state is None:
            session.delete(enrolment)
            continue
        is_seat_taken = change.earlier_state == "enrolled" and _is_full(session, course_session)
        enrolment.state = "waiting" if is_seat_taken else change.earlier_state
        enrolment.number = not_none(change.earlier_number)
        enrolment.enrolled_at = not_none(change.earlier_enrolled_at)
        enrolment.offer_id = change.earlier_offer_id
        if enrolment.state != "withdrawn":
            publish_enrolments(session, course_session, [enrolment])
    session.flush()


def _is_reversible(session: Session, enrolment: Enrolment, change: EnrolmentChange) -> bool:
    member_id = enrolment.member_id
    if member_id is None or (enrolment.state, enrolment.number) != (change.state, change.number):
        return False
    if change.state == "withdrawn":
        return not former_members(session, [member_id])
    return not has_completions(session, enrolment.session_id, member_id)


def _is_full(session: Session, course_session: CourseSession) -> bool:
    session.flush()
    capacity = course_session.capacity
    return capacity is not None and count_enrolled(session, course_session) >= capacity


def erase_changes(session: Session, member_ids: Collection[UUID]) -> None:
    """Delete the changes of these members' enrolments, which would link them to completions."""
    theirs = select(Enrolment.id).where(
        Enrolment.member_id.in_(member_ids) | Enrolment.recorded_for.in_(member_ids)
    )
    session.execute(delete(EnrolmentChange).where(EnrolmentChange.enrolment_id.in_(theirs)))
