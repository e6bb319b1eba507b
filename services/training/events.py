"""The base class for the training service's events."""

from infra.events.event import Fact


class TrainingFact(Fact, source="training"):
    pass
