from sqlalchemy.orm import Session

from infra.events.event import Event
from infra.service import Service, subscribe
from services.membership.facts import fact_counts
from services.membership.facts.schemas import (
    ActivityData,
    BreakdownData,
    GoalStatusData,
    HeldActivityData,
    HeldData,
)


class CommitmentHandlers(Service):
    """Counts the events that fulfil commitments automatically.

    Completed courses are counted by `JourneyHandlers` instead.
    """

    @subscribe("campaign.conversation_logged.v1")
    def count_conversations(self, session: Session, events: list[Event[HeldData]]) -> None:
        fact_counts.count_facts(session, fact_counts.held_facts("conversation", events))

    @subscribe("campaign.conversation_voided.v1")
    def take_back_conversations(self, session: Session, events: list[Event[HeldData]]) -> None:
        fact_counts.count_facts(session, fact_counts.held_facts("conversation", events), -1)

    @subscribe("campaign.activity_held.v1")
    def count_activities(self, session: Session, events: list[Event[HeldActivityData]]) -> None:
        # A corrected attendance is no new activity.
        new = [event for event in events if not event.data.corrected]
        fact_counts.count_facts(session, fact_counts.activity_facts(new))

    @subscribe("campaign.activity_reopened.v1")
    def take_back_activities(self, session: Session, events: list[Event[ActivityData]]) -> None:
        fact_counts.count_facts(session, fact_counts.activity_facts(events), -1)

    @subscribe("campaign.conference_attended.v1")
    def count_attendance(self, session: Session, events: list[Event[HeldData]]) -> None:
        fact_counts.count_facts(session, fact_counts.held_facts("conference_attended", events))

    @subscribe("metrics.goal_status_changed.v1")
    def count_targets(self, session: Session, events: list[Event[GoalStatusData]]) -> None:
        fact_counts.count_facts(session, fact_counts.target_facts(session, events))

    @subscribe("metrics.target_broken_down.v1")
    def count_breakdowns(self, session: Session, events: list[Event[BreakdownData]]) -> None:
        fact_counts.count_facts(session, fact_counts.breakdown_facts(events))
