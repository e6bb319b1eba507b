"""A fact pairs the requests of something that happened with its effect on the goal board."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import NamedTuple

from infra.security.auth import Tokens
from samtal.client import Client

Step = Callable[[Client], object]
"""Sends one or more requests. A step is idempotent, because an interrupted run is played again."""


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
    """An item for a batch route. The player sends it together with the other items of its stage."""

    __slots__ = ()


class Count(NamedTuple):
    """A change of a counter, for the unit `path[0]` and the units above it."""

    name: str
    on: date
    path: tuple[str, ...]
    change: int = 1


class Fact(NamedTuple):
    """Something that happens on a day. The first run on or after that day plays its steps."""

    on: date
    steps: Sequence[Step]
    counts: Sequence[Count] = ()


class Stage(NamedTuple):
    """Facts that can be played in any order, once the services in `after` have caught up."""

    title: str
    facts: Sequence[Fact]
    after: tuple[str, ...] = ()
