"""Gives two members their own enrolments in a course session back, when their merge is undone.

For example, Bo was merged into Anna. His enrolment became hers, and has his id in `merged_from`.

If both were enrolled in the same course session, the merge kept one enrolment and *parked* the
other. A parked enrolment is withdrawn and has no `member_id`. Its owner is in `merged_from`, and
its earlier state in `state_at_cancellation`, a column that cancelled sessions also use.
"""

from collections.abc import Mapping
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.validation.schema import not_none
from services.training.courses.models import CourseSession
from services.training.enrolments.events import publish_release
from services.training.enrolments.models import STATES, Enrolment
from services.training.enrolments.use_cases import fill_free_seats
from services.training.obligations.records import Completion

Owners = Mapping[UUID, UUID]
"""Maps an id under which a record was made to the member who owns the record after the reversal.

If Cia is still merged into Bo, it is `{Anna: Anna, Bo: Bo, Cia: Bo}`.
"""


def return_enrolments(session: Session, course_session: CourseSession, owners: Owners) -> None:
    """Give each of the two members their own enrolment in a locked course session.

    For example, Anna and Bo both had seats. The merge parked Bo's enrolment, and somebody who was
    waiting got his seat. Anna now keeps her seat, and Bo returns to the waiting list.

    Subscribers still believe that Bo has a seat, because a merge publishes no SeatReleased. That
    event is therefore published now, for anybody who turns out not to have the seat.
    """
    own_enrolments = _choose_enrolments(session, course_session, owners)
    believed_seats = _seats_known_to_subscribers(own_enrolments)

    requeued = []
    for owner_id, enrolment in own_enrolments.items():
        if _is_parked(enrolment):
            _unpark(course_session, enrolment)
            if enrolment.state == "waiting":
                requeued.append(enrolment)
        give_back(enrolment, owner_id)
        # Flush one at a time, because a member can have only one enrolment per session.
        session.flush()
    if requeued:
        fill_free_seats(session, course_session, requeued)

    for member_id, seat in believed_seats.items():
        has_seat = member_id in own_enrolments and own_enrolments[member_id].state == "enrolled"
        if not has_seat:
            publish_release(session, course_session, seat, member_id)


def _choose_enrolments(
    session: Session, course_session: CourseSession, owners: Owners
) -> dict[UUID, Enrolment]:
    """Return one enrolment for each owner who has any. An owner's other enrolments stay parked."""
    member_condition = Enrolment.member_id.in_(owners) | Enrolment.merged_from.in_(owners)
    query = select(Enrolment).where(Enrolment.session_id == course_session.id, member_condition)
    enrolments = session.scalars(query.order_by(Enrolment.number)).all()
    chosen: dict[UUID, Enrolment] = {}
    for enrolment in sorted(enrolments, key=_preference):
        original_member_id = not_none(enrolment.merged_from or enrolment.member_id)
        if original_member_id in owners:
            chosen.setdefault(owners[original_member_id], enrolment)
    return chosen


def _preference(enrolment: Enrolment) -> tuple[bool, int]:
    """Sort the enrolment that the merge kept first, and then by enrolled, waiting and withdrawn."""
    return _is_parked(enrolment), STATES.index(_unparked_state(enrolment))


def _seats_known_to_subscribers(own_enrolments: Mapping[UUID, Enrolment]) -> dict[UUID, Enrolment]:
    """Map each member whom subscribers believe to have a seat to that seat, before the reversal."""
    seats = {}
    for owner_id, enrolment in own_enrolments.items():
        if _unparked_state(enrolment) != "enrolled":
            continue
        if _is_parked(enrolment):
            seats[owner_id] = enrolment
        else:
            # The merge gave this seat to the survivor, even if it was the duplicate's.
            seats[not_none(enrolment.member_id)] = enrolment
    return seats


def _is_parked(enrolment: Enrolment) -> bool:
    return enrolment.member_id is None


def _unparked_state(enrolment: Enrolment) -> str:
    """Return the enrolment's state, or its earlier state if it is parked."""
    if _is_parked(enrolment):
        return enrolment.state_at_cancellation or "withdrawn"
    return enrolment.state


def _unpark(course_session: CourseSession, enrolment: Enrolment) -> None:
    enrolment.state = _unparked_state(enrolment)
    enrolment.state_at_cancellation = None
    if enrolment.state == "enrolled" and not course_session.is_queue_closed:
        # Somebody else may have got the seat. If not, `fill_free_seats` gives it back.
        enrolment.state = "waiting"


def give_back(record: Completion | Enrolment, owner_id: UUID) -> None:
    record.member_id = owner_id
    if record.merged_from == owner_id:
        record.merged_from = None
