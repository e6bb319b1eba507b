"""Keeps an enrolment for each of a merged person's records, although the person has only one seat.

One enrolment has the person's `member_id`. The others are *set aside*: they are withdrawn, and have
only `recorded_for`. For example, both Anna and Bo are enrolled, and Bo is merged into Anna:

    member_id   recorded_for   state       state_before_merge
    Anna        Bo             enrolled
                Anna           withdrawn   enrolled

Undoing the merge restores each enrolment that has a `state_before_merge`. If Anna withdraws before
that, only her own enrolment ends for good, so Bo's gets that mark and hers loses it.
"""

from uuid import UUID

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.core.ids import new_id
from infra.localisation import clock
from services.training.enrolments.models import Enrolment


def enrol_other_record(session: Session, held: Enrolment, record_id: UUID) -> Enrolment | None:
    """Enrol a record of a person whose enrolment `held` was made for another of their records.

    Returns the person's enrolment, which is withdrawn or None if they need a new seat.
    """
    own = _find_set_aside(session, held, record_id)
    if held.state == "withdrawn":
        member_id = held.member_id
        held.set_aside()
        session.flush()  # A member can have only one enrolment in a session.
        if own and member_id:
            own.give_to(member_id)
        return own
    own = own or Enrolment(
        id=new_id(), session_id=held.session_id, recorded_for=record_id, state="withdrawn"
    )
    if own.state_before_merge is None:
        own.number = last_number(session, held.session_id) + 1
        own.enrolled_at = clock.now()
        own.state_before_merge = held.state
        session.add(own)
    return held


def note_withdrawal(session: Session, held: Enrolment, record_id: UUID) -> None:
    """Make the coming withdrawal of the person's enrolment final only for this record."""
    if held.owner_id == record_id:
        held.state_before_merge = None
        return
    if own := _find_set_aside(session, held, record_id):
        own.state_before_merge = None
    if held.state != "withdrawn":
        held.state_before_merge = held.state


def last_number(session: Session, session_id: UUID) -> int:
    return session.scalar(select(func.max(Enrolment.number)).filter_by(session_id=session_id)) or 0


def _find_set_aside(session: Session, held: Enrolment, record_id: UUID) -> Enrolment | None:
    query = select(Enrolment).filter_by(session_id=held.session_id, recorded_for=record_id)
    return session.scalar(query.filter_by(member_id=None))
