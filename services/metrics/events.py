"""The base class for events that the metrics service publishes."""

from typing import Annotated

from infra.events.event import Fact
from infra.events.schema_hints import between, characters

GoalKey = Annotated[str, characters(1, 60, "members_recruited", "conversations")]
Year = Annotated[int, between(2000, 2100)]


class MetricsFact(Fact, source="metrics"):
    """An event published by the metrics service."""
