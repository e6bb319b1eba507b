"""The events that the training service publishes, by the module that declares them.

- `courses/sessions.py`: SessionCancelled, SessionChanged, SessionMoved
- `enrolments/completions.py`: CompletionChanged, CourseCompleted, CourseCompletionVoided
- `enrolments/use_cases.py`: EnrolmentRecorded, SeatAssigned, SeatReleased
- `obligations/events.py`: ObligationCancelled, ObligationMet, ObligationMoved, ObligationOpened,
  ObligationOverdue, ObligationReopened
"""

from infra.events.event import DomainEvent


class TrainingEvent(DomainEvent, source="training"):
    """Base class for the events that the training service publishes."""
