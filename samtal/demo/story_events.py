"""The demo's building blocks: invented events, their HTTP requests, and their expected counts.

The modules of this package invent StoryEvents, `story.py` orders them in Stages, `filler.py` sends
their requests, and `check.py` compares their Counts with what the metrics service has counted.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import NamedTuple

from infra.security.auth import Tokens
from samtal.client import Client

Step = Callable[[Client], object]
"""A function that sends requests. It must be idempotent, because an interrupted demo repeats it."""


@dataclass(frozen=True, slots=True)
class Request:
    """One HTTP request. With `token`, it is sent as a member instead of as the operator."""

    service: str
    path: str
    body: Mapping[str, object]
    method: str = "POST"
    token: Callable[[Tokens], str] | None = None

    def __call__(self, client: Client) -> None:
        headers = {}
        if self.token is not None:
            headers["Authorization"] = f"Bearer {self.token(Tokens(client.settings.secrets))}"
        client.call(self.service, self.method, self.path, self.body, headers)


class BatchItem(Request):
    """A request that is sent in one batch with other requests to the same route."""

    __slots__ = ()


class Count(NamedTuple):
    """A change that a demo event should make to a counter. `path` is its unit and those above.

    `on` is the day for which the counter changes, which need not be the event's day. `name` can
    also be the key of a commitment, which the event then fulfils.
    """

    name: str
    on: date
    path: tuple[str, ...]
    change: int = 1


class StoryEvent(NamedTuple):
    """An event in the demo's story: its day, the requests to send, and the counters it changes.

    The demo sends the requests once the day `on` has come. A BatchItem must be the only step.
    """

    on: date
    steps: Sequence[Step]
    counts: Sequence[Count] = ()


class Stage(NamedTuple):
    """Demo events to send in any order, once the services in `waits_for` have caught up."""

    title: str
    events: Sequence[StoryEvent]
    waits_for: tuple[str, ...] = ()
