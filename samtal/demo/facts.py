"""Types for demo events, which pair API requests with expected goal board changes."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import NamedTuple

from samtal.client import Client

Step = Callable[[Client], object]
"""One step of a demo event: a callable that sends one or more API requests."""


@dataclass(frozen=True, slots=True)
class Request:
    service: str
    path: str
    body: Mapping[str, object]
    method: str = "POST"

    def __call__(self, client: Client) -> None:
        client.call(self.service, self.method, self.path, self.body)


class Count(NamedTuple):
    """An expected change to one goal board counter, for a unit and its ancestors."""

    name: str
    on: date
    path: tuple[str, ...]
    change: int = 1


class Fact(NamedTuple):
    """A demo event on a given day. Its steps run in order."""

    on: date
    steps: Sequence[Step]
    counts: Sequence[Count] = ()


def count_between(name: str, start: date, end: date | None, path: tuple[str, ...]) -> list[Count]:
    """Return counter changes that add 1 on the start date and subtract 1 on the end date.

    If `end` is None, nothing is subtracted.
    """
    counts = [Count(name, start, path)]
    if end is not None:
        counts.append(Count(name, end, path, -1))
    return counts
