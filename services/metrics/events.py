"""The base class and the field types of the metrics service's events, which its README lists."""

from typing import Annotated

from infra.events.event import DomainEvent
from infra.validation.fields import StrictInt, Text

GoalKey = Annotated[str, Text(1, 60, metadata={"examples": ["members_recruited", "conversations"]})]
Year = Annotated[int, StrictInt(2000, 2100)]


class MetricsEvent(DomainEvent, source="metrics"):
    """An event published by the metrics service."""
