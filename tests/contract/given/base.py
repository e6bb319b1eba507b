"""What each service's module is made of: examples of requests, and a factory for their data."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Literal

from tests.contract.api import Api
from tests.contract.given.values import Body
from tests.support.process import eventually

if TYPE_CHECKING:
    from tests.contract.given import Given


PathValues = dict[str, Callable[["Given"], object]]


@dataclass(frozen=True)
class Example:
    """A valid request for a route. A route that writes has either `conflict` or `replay`."""

    body: Callable[[Given], Body] | None = None
    path: PathValues = field(default_factory=dict)
    """Overrides `IN_PATHS`."""
    query: dict[str, str] = field(default_factory=dict)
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


def empty(_: Given) -> Body:
    return {}


class Factory:
    """Creates test data in one service."""

    service: str

    def __init__(self, given: Given) -> None:
        self.given = given

    @property
    def api(self) -> Api:
        return self.given.api

    def write(self, method: str, path: str, body: Body) -> Body:
        response = self.api.system.call(method, self.service, path, body)
        assert response.status_code in (200, 201), response.text
        written: Body = response.json()
        return written

    def wait_for_home(self, route: str) -> None:
        """Repeat the route's example until the service knows the unit `given.home`."""
        op = self.api.operation(f"{self.service} {route}")
        path, body = self.given.path_values(op), self.given.body(op)
        eventually(lambda: self.api.send(op, path, body).ok, f"{self.service} knows the unit")
