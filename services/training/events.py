"""The events that the training service publishes, by the module that declares them.

- `completions/events.py`: CompletionChanged, CourseCompleted, CourseCompletionVoided
- `courses/sessions.py`: SessionCancelled, SessionChanged, SessionMoved
- `enrolments/use_cases.py`: EnrolmentRecorded, SeatAssigned, SeatReleased
- `obligations/events.py`: ObligationCancelled, ObligationMet, ObligationMoved, ObligationOpened,
  ObligationOverdue, ObligationReopened
"""

from infra.events.event import DomainEvent


class TrainingEvent(DomainEvent, source="training"):
    """Base class for the events that the training service publishes."""
