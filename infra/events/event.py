"""Classes for published and received events, in the CloudEvents 1.0 format.

A publisher declares each event as a subclass of `DomainEvent`:

    class CampaignEvent(DomainEvent, source="campaign"):
        pass

    @dataclass(frozen=True, kw_only=True)
    class ConversationLogged(CampaignEvent, subject="conversation/{conversation_id}"):
        conversation_id: UUID
        count: int

This event has the type `campaign.conversation_logged.v1` and the routing key `conversation_logged`.
A subscriber never imports that class. It receives an `Event`, which `decode` makes from a message.
"""

import re
from collections.abc import Callable, Mapping
from dataclasses import is_dataclass
from datetime import date, datetime
from functools import lru_cache
from sys import intern
from typing import Annotated, Any, ClassVar, Generic, NamedTuple, TypeVar, get_args, get_type_hints
from uuid import UUID

import msgspec

from infra.core.errors import DecodeError
from infra.localisation import clock
from infra.observability.record_log import Record

CAPITAL = re.compile(r"(?<!^)(?=[A-Z])")

MAX_NAME_LENGTH = 36
"""The maximum length of an event's `source` and `epoch` values. A UUID just fits."""

MAX_EVENT_BYTES = 64_000
"""The size limit of an event's JSON. The largest, with the ids of a series' dates, has 3 kB."""


def routing_key(event_type: str) -> str:
    """Return the routing key for an event type.

    The key is the event name, with a suffix for versions after v1: `unit_changed.v2`.
    """
    _, name, version = event_type.split(".")
    return name if version == "v1" else f"{name}.{version}"


@lru_cache(1024)
def type_of(source: str, key: str) -> str:
    """The type of the events that `source` publishes with this routing key."""
    name, _, version = key.partition(".")
    return f"{source}.{name}.{version or 'v1'}"


def as_published(name: str) -> str:
    """Return a field's name in the event JSON: `from_` becomes `from`."""
    return name.removesuffix("_")


class DomainEvent:
    """Base class of published events: frozen dataclasses named in the past tense.

    The event name comes from the class name: `ConversationLogged` becomes `conversation_logged`. A
    second version is declared as `ConversationLoggedV2(…, version=2)`.

    The payload holds only ids, unit codes, dates, numbers and enum values. Fields that are None are
    left out.

    An event class marked `anonymous` cannot be traced to a request. Its events have no correlation,
    causation or trace id. Their ids contain no timestamp, and the time of day is hidden.
    """

    # The `event_` prefix avoids clashes with event fields called source, name or version.
    event_source: ClassVar[str]
    event_name: ClassVar[str]
    event_version: ClassVar[int] = 1
    event_subject: ClassVar[str]
    event_anonymous: ClassVar[bool] = False

    def __init_subclass__(
        cls, source: str = "", subject: str = "", version: int = 1, *, anonymous: bool = False
    ) -> None:
        """Read the keywords in a subclass's `class` line.

        `source` is the publishing service. `subject` says which record an event is about, as a
        template that is filled in from its fields. Every class that is published needs its own
        `subject`. A class without one is only a base for others, so it gets no event name, and its
        `version` and `anonymous` are ignored.
        """
        if source:
            cls.event_source = source
        if subject:
            cls.event_subject = subject
            cls.event_version = version
            cls.event_anonymous = anonymous
            name = cls.__name__.removesuffix(f"V{version}")
            cls.event_name = CAPITAL.sub("_", name).lower()

    @classmethod
    def type(cls) -> str:
        """The CloudEvents type: `campaign.conversation_logged.v1`."""
        return f"{cls.event_source}.{cls.event_name}.v{cls.event_version}"

    @classmethod
    def routing_key(cls) -> str:
        return routing_key(cls.type())

    def log_record(self) -> Record | None:
        """Return what the log says about the event's record, once the event is committed."""
        return None

    def data(self) -> dict[str, Any]:
        """Return the event's payload, leaving out fields that are None."""
        return {as_published(n): value for n, value in vars(self).items() if value is not None}


def routing_keys_of(source: str, base: type[DomainEvent] = DomainEvent) -> set[str]:
    """Return the routing keys of a service's events. The service must have been imported."""
    keys = set()
    for event_class in base.__subclasses__():
        keys |= routing_keys_of(source, event_class)
        is_published = hasattr(event_class, "event_name")
        if is_published and getattr(event_class, "event_source", None) == source:
            keys.add(event_class.routing_key())
    return keys


Data_co = TypeVar("Data_co", covariant=True)


class Event(NamedTuple, Generic[Data_co]):
    """An event as a consumer receives it. `data` holds the fields that the consumer reads.

    `position` is its sequence number in the producer's feed. `epoch` identifies the feed's
    generation, which changes after a database failover or a restore. `body` is the raw message.
    """

    id: UUID
    source: str
    type: str
    time: str
    data: Data_co
    position: int
    epoch: str
    correlation_id: str | None = None
    causation_id: str | None = None
    traceparent: str | None = None
    body: bytes = b""

    @property
    def has_type_of_source(self) -> bool:
        """Whether the type belongs to the service in `source`. If not, the message is spoofed."""
        return self.type.startswith(f"{self.source}.")

    @property
    def day(self) -> date:
        """The date on which the event was published."""
        return clock.day_of(datetime.fromisoformat(self.time))


def data_class_of(handler: Callable[..., None], declared: type[Any] | None = None) -> type[Any]:
    """Return the dataclass into which a handler's event data is loaded.

    A handler has a parameter such as `events: list[Event[JoinedData]]`, which gives `JoinedData`.
    If it takes several event types, it can hint their common base class, and each of its
    `@event_handler` lines names a subclass, which arrives here as `declared`.
    """
    list_of_events = get_type_hints(handler)["events"]
    (event_of_data,) = get_args(list_of_events)
    (hinted,) = get_args(event_of_data)
    cls: type[Any] = declared or hinted
    if not is_dataclass(cls) or not issubclass(cls, hinted):
        raise TypeError(f"{handler.__name__} needs a dataclass that fits its type hint, not {cls}.")
    return cls


Load = Callable[[str, Mapping[str, Any]], object]
"""A function that validates and converts an event's raw data, given the event type."""

Text = Annotated[str, msgspec.Meta(min_length=1)]
Name = Annotated[str, msgspec.Meta(min_length=1, max_length=MAX_NAME_LENGTH)]


class Envelope(msgspec.Struct):
    """The CloudEvents attributes that a consumer reads. marshmallow validates `data` afterwards."""

    id: UUID
    source: Name
    type: Text
    time: Text
    data: dict[str, Any]
    position: Annotated[int, msgspec.Meta(gt=0, lt=2**53)]
    epoch: Name
    # These three only serve tracing, so an odd value must not keep an event from being handled.
    correlationid: Any = None
    causationid: Any = None
    traceparent: Any = None

    def __post_init__(self) -> None:
        if not (self.source.isprintable() and self.epoch.isprintable()):
            raise ValueError("source and epoch must be printable")


ENVELOPE_DECODER = msgspec.json.Decoder(Envelope)


def decode(body: bytes, load: Load = lambda _, data: data) -> Event[Any]:
    """Decode a message into an Event. Raises DecodeError if the message is invalid.

    `load` is called with the event type and the raw data, and returns the event's data.
    """
    try:
        envelope = ENVELOPE_DECODER.decode(body)
    except msgspec.ValidationError as error:
        raise DecodeError(f"the envelope is wrong: {error}") from error
    except (msgspec.DecodeError, UnicodeDecodeError, RecursionError) as error:
        raise DecodeError("the body is not JSON") from error
    return Event(
        envelope.id,
        # Intern these strings to save memory, since thousands of events share them.
        intern(envelope.source.lstrip("/")),
        intern(envelope.type),
        envelope.time,
        load(envelope.type, envelope.data),
        envelope.position,
        intern(envelope.epoch),
        envelope.correlationid,
        envelope.causationid,
        envelope.traceparent,
        body,
    )
