from sqlalchemy.orm import Session

from infra.events.event import Event
from infra.service import Service, subscribe
from services.membership.facts.fact_counts import count_facts, course_facts
from services.membership.journeys.schemas import AttendedData, CompletedData, ObligationData
from services.membership.journeys.use_cases import (
    apply_attendance,
    apply_completions,
    apply_obligations,
)


class JourneyHandlers(Service):
    @subscribe("training.obligation_opened.v1")
    @subscribe("training.obligation_met.v1")
    @subscribe("training.obligation_reopened.v1")
    def follow_obligations(self, session: Session, events: list[Event[ObligationData]]) -> None:
        apply_obligations(session, events)

    @subscribe("training.course_completed.v1")
    def follow_courses(self, session: Session, events: list[Event[CompletedData]]) -> None:
        apply_completions(session, events)
        count_facts(session, course_facts(events))

    @subscribe("training.course_completion_voided.v1")
    def follow_voided_courses(self, session: Session, events: list[Event[CompletedData]]) -> None:
        apply_completions(session, events, -1)
        count_facts(session, course_facts(events), -1)

    @subscribe("campaign.activity_attended.v1")
    def follow_activities(self, session: Session, events: list[Event[AttendedData]]) -> None:
        apply_attendance(session, events)

    @subscribe("campaign.attendance_voided.v1")
    def follow_voided_attendance(self, session: Session, events: list[Event[AttendedData]]) -> None:
        apply_attendance(session, events, -1)
