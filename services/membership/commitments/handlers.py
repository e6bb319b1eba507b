from sqlalchemy.orm import Session

from infra.events.event import Event
from infra.service import Service, subscribe
from services.membership.commitments import schemas
from services.membership.facts import fact_counts


class CommitmentHandlers(Service):
    """Counts the events that fulfil commitments automatically.

    Completed courses are counted by `JourneyHandlers` instead.
    """

    @subscribe("campaign.conversation_logged.v1", schemas.HeldData)
    def count_conversations(self, session: Session, events: list[Event]) -> None:
        fact_counts.count_facts(session, fact_counts.held_facts("conversation", events))

    @subscribe("campaign.conversation_voided.v1", schemas.HeldData)
    def take_back_conversations(self, session: Session, events: list[Event]) -> None:
        fact_counts.count_facts(session, fact_counts.held_facts("conversation", events), -1)

    @subscribe("campaign.activity_held.v1", schemas.ActivityData)
    def count_activities(self, session: Session, events: list[Event]) -> None:
        fact_counts.count_facts(session, fact_counts.activity_facts(events))

    @subscribe("campaign.conference_attended.v1", schemas.HeldData)
    def count_attendance(self, session: Session, events: list[Event]) -> None:
        fact_counts.count_facts(session, fact_counts.held_facts("conference_attended", events))

    @subscribe("metrics.goal_status_changed.v1", schemas.GoalStatusData)
    def count_targets(self, session: Session, events: list[Event]) -> None:
        fact_counts.count_facts(session, fact_counts.target_facts(session, events))

    @subscribe("metrics.target_broken_down.v1", schemas.BreakdownData)
    def count_breakdowns(self, session: Session, events: list[Event]) -> None:
        fact_counts.count_facts(session, fact_counts.breakdown_facts(events))
