"""Exports a person's training data, and decides which participants' names organisers may see."""

from collections.abc import Collection
from datetime import timedelta
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.export_sections import Section
from infra.contracts.privacy import HistoryEntry, Seats, SeatsRequest
from infra.domain.organisation.departures import NEVER
from infra.localisation import clock
from services.training.courses.models import Course, CourseSession
from services.training.enrolments.models import Enrolment
from services.training.known_members import (
    MemberDeparture,
    MembershipEnd,
    MembershipStart,
    Transfer,
)
from services.training.obligations.elected_offices import ElectedOffice
from services.training.obligations.models import Obligation
from services.training.obligations.queries import NEVER_OWED_CONDITION
from services.training.obligations.records import Completion, Offer

SECTIONS = {
    "obligations": Section(
        select(
            Obligation.opened_on,
            Obligation.kind,
            Obligation.unit,
            Obligation.due_on,
            Obligation.offered_on,
            Obligation.completed_on,
            Obligation.status,
        ).where(~NEVER_OWED_CONDITION),
        Obligation.member_id,
    ),
    "offers": Section(
        select(Offer.offered_on, Offer.kind, Offer.via, Offer.withdrawn_at), Offer.member_id
    ),
    "enrolments": Section(
        select(Enrolment.enrolled_at, Course.title, CourseSession.starts_on, Enrolment.state)
        .join_from(Enrolment, CourseSession)
        .join(Course, Course.id == CourseSession.course_id),
        Enrolment.member_id,
    ),
    "completions": Section(
        select(
            Completion.completed_on, Course.title, Completion.unit, Completion.voided_at
        ).join_from(Completion, Course, Course.id == Completion.course_id),
        Completion.member_id,
    ),
    "roles": Section(
        select(
            ElectedOffice.started_on,
            ElectedOffice.ended_on,
            ElectedOffice.term_changes,
            ElectedOffice.unit,
        ),
        ElectedOffice.member_id,
        ElectedOffice.holder_id,
    ),
    "units": Section(select(MembershipStart.unit), MembershipStart.member_id),
    "transfers": Section(select(Transfer.moved_on, Transfer.to_unit), Transfer.member_id),
    "departures": Section(select(MembershipEnd.left_on), MembershipEnd.member_id),
    "latest_departure": Section(
        select(MemberDeparture.left_on).where(MemberDeparture.left_on > NEVER),
        MemberDeparture.member_id,
    ),
}


def history_of(session: Session, ids: Collection[UUID]) -> list[HistoryEntry]:
    """Return a history of the courses that a person was offered, enrolled in or completed."""
    offers = select(Offer.offered_on, Offer.kind).where(
        Offer.member_id.in_(ids), Offer.withdrawn_at.is_(None)
    )
    enrolments = (
        select(Enrolment.enrolled_at, Enrolment.state, Enrolment.session_id, Course.title)
        .join_from(Enrolment, CourseSession)
        .join(Course, Course.id == CourseSession.course_id)
        .where(Enrolment.member_id.in_(ids), Enrolment.state != "withdrawn")
    )
    completions = (
        select(Completion.completed_on, Completion.session_id, Course.title)
        .join_from(Completion, Course, Course.id == Completion.course_id)
        .where(Completion.member_id.in_(ids), Completion.voided_at.is_(None))
    )
    return [
        *(
            HistoryEntry(on=on, kind="offered", word=kind)
            for on, kind in session.execute(offers.order_by(Offer.id))
        ),
        *(
            HistoryEntry(on=clock.day_of(at), kind=state, title=title, about_id=about_id)
            for at, state, about_id, title in session.execute(enrolments.order_by(Enrolment.id))
        ),
        *(
            HistoryEntry(on=on, kind="completed", title=title, about_id=about_id)
            for on, about_id, title in session.execute(completions.order_by(Completion.id))
        ),
    ]


NAMES_VISIBLE_PERIOD = timedelta(days=90)
"""How long the organisers of a course session may read its participants' names.

The period starts on the session's last day, or for a self-paced course at the enrolment.
"""


def find_seats(session: Session, request: SeatsRequest) -> Seats:
    """Return the requested members who have a seat, or still wait when the session has begun.

    Nobody is returned after NAMES_VISIBLE_PERIOD.
    """
    held = session.get(CourseSession, request.session_id)
    if held is None:
        return Seats(unit=None, members=[])
    query = select(Enrolment).where(
        Enrolment.session_id == held.id,
        Enrolment.member_id.in_(request.members),
        Enrolment.state.in_(["enrolled", "waiting"] if held.has_begun else ["enrolled"]),
    )
    members = [
        enrolment.member_id
        for enrolment in session.scalars(query)
        if enrolment.member_id is not None and _is_recent(held, enrolment)
    ]
    return Seats(unit=held.unit, members=members)


def _is_recent(held: CourseSession, enrolment: Enrolment) -> bool:
    last_day = clock.day_of(enrolment.enrolled_at) if held.always_open else held.last_day
    return clock.today() - last_day <= NAMES_VISIBLE_PERIOD
