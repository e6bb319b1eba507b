"""What each service's module is made of: examples of requests, and a factory for their data."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Literal

from tests.contract.api import Api
from tests.contract.seeded_data.values import Body
from tests.support.process import eventually

if TYPE_CHECKING:
    from tests.contract.seeded_data import SeededData


PathValues = dict[str, Callable[["SeededData"], object]]


@dataclass(frozen=True)
class Example:
    """A valid request for a route. A route that writes has either `conflict` or `replay`."""

    body: Callable[[SeededData], Body] | None = None
    path: PathValues = field(default_factory=dict)
    """Overrides `IN_PATHS`."""
    query: dict[str, str | Callable[[SeededData], str]] = field(default_factory=dict)
    samples: Body = field(default_factory=dict)
    """Overrides `SAMPLE_VALUES`, for a name that has another type in another route."""
    extra_scope: str = ""
    """A scope that this request needs besides the route's own, such as one that it grants."""
    conflict: Body | None = None
    """A change to the body that must cause a 409 when the request is sent again."""
    replay: Literal["harmless", "differs", "exclusive"] | None = None
    """What a second request does, if the route has no such conflict.

    - harmless: it overwrites the stored value, or returns a result for each item.
    - differs: it gets another response. The route issues or uses up tokens, logs access or deletes.
    - exclusive: it is refused while the first is still running.
    """


def empty(_: SeededData) -> Body:
    return {}


class Factory:
    """Creates test data in one service."""

    service: str

    def __init__(self, seeded: SeededData) -> None:
        self.seeded = seeded

    @property
    def api(self) -> Api:
        return self.seeded.api

    def write(self, method: str, path: str, body: Body) -> Body:
        response = self.api.system.call(method, self.service, path, body)
        assert response.status_code in (200, 201), response.text
        written: Body = response.json()
        return written

    def wait_for_home(self, route: str) -> None:
        """Repeat the route's example until the service knows the unit `seeded.home`."""
        op = self.api.operation(f"{self.service} {route}")
        path = self.seeded.path_values(op)
        body = self.seeded.body(op)
        eventually(lambda: self.api.send(op, path, body).ok, f"{self.service} knows the unit")
