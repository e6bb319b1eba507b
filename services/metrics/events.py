"""The events that the metrics service publishes, by the module that declares them.

- `goals/statuses.py`: GoalStatusChanged
- `goals/targets/breakdown.py`: TargetBrokenDown
"""

from typing import Annotated

from infra.events.event import DomainEvent
from infra.validation.fields import StrictInt, Text

GoalKey = Annotated[str, Text(1, 60, metadata={"examples": ["members_recruited", "conversations"]})]
Year = Annotated[int, StrictInt(2000, 2100)]


class MetricsEvent(DomainEvent, source="metrics"):
    """An event published by the metrics service."""
