"""What an idempotent write returns: the stored object, and whether this call had any effect."""

from dataclasses import dataclass
from typing import Generic, TypeVar

Value_co = TypeVar("Value_co", covariant=True)


@dataclass(frozen=True)
class Created(Generic[Value_co]):
    """An object that a request has created. `is_new` is false if the request was a repeat.

    A route that returns this answers 201 the first time, and 200 for a repeat.
    """

    value: Value_co
    is_new: bool


@dataclass(frozen=True)
class Updated(Generic[Value_co]):
    """An object after a request to change it. `has_changed` is false if it already was that way."""

    value: Value_co
    has_changed: bool
