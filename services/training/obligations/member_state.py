"""Loads what training's rules need to know about members: memberships, offices, offers and courses.

The rules, such as `Obligation.recompute`, read a `MemberState` instead of the database.
"""

from collections.abc import Collection, Mapping
from dataclasses import dataclass, field
from datetime import date
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.queries import among_condition
from services.training.courses.models import Course, CourseSession
from services.training.known_members import Member, load_members
from services.training.obligations.elected_offices import OfficeSummary, elected_offices
from services.training.obligations.records import Completion, Offer


@dataclass(kw_only=True)
class MemberState(Member):
    """Everything that training's rules need to know about one member.

    A write loads it once, after locking the member's obligations, and adds what it records.
    `offers` are in the order recorded, and `completions` gives each completion's kind of course.
    Withdrawn offers and voided completions are left out. `office` sums up the member's elected
    offices, and is None if they have never held any.
    """

    office: OfficeSummary | None
    offers: list[Offer] = field(default_factory=list)
    completions: dict[Completion, str] = field(default_factory=dict)

    @property
    def completed_courses(self) -> set[UUID]:
        return {completion.course_id for completion in self.completions}

    def completion_days(self, kind: str) -> list[date]:
        return sorted(
            completion.completed_on
            for completion, course_kind in self.completions.items()
            if course_kind == kind
        )

    def completion_ruling_out(self, course_session: CourseSession, day: date) -> Completion | None:
        """Return a completion that keeps the member from completing this session on this day."""
        for completion in self.completions:
            if completion.rules_out(course_session.course_id, course_session.id, day):
                return completion
        return None


MemberStates = Mapping[UUID, MemberState]


def member_states(session: Session, members: Collection[UUID]) -> MemberStates:
    if not members:
        return {}
    offices = elected_offices(session, members)
    states = {
        member_id: MemberState(**vars(member), office=offices.get(member_id))
        for member_id, member in load_members(session, members).items()
    }
    offers = (
        select(Offer.member_id, Offer)
        .where(among_condition(session, Offer.member_id, members), Offer.withdrawn_at.is_(None))
        .order_by(Offer.recorded_at, Offer.id)
    )
    for member_id, offer in session.execute(offers):
        states[member_id].offers.append(offer)
    completions = (
        select(Completion.member_id, Completion, Course.kind)
        .join(Course, Course.id == Completion.course_id)
        .where(
            among_condition(session, Completion.member_id, members), Completion.voided_at.is_(None)
        )
    )
    for member_id, completion, kind in session.execute(completions):
        states[member_id].completions[completion] = kind
    return states


def member_state(session: Session, member_id: UUID) -> MemberState:
    return member_states(session, [member_id])[member_id]
