"""The `@internal` decorator, which exposes a service method to Samtal's own services only."""

from collections.abc import Callable
from typing import Any, TypeVar, cast, get_type_hints

from nameko.extensions import register_entrypoint

from infra.api.declaration import Route
from infra.api.event_wait import with_event_wait
from infra.errors import Problem
from infra.rabbitmq.topology import INTERNAL_PREFIX
from infra.rpc.entrypoint import RpcEntrypoint

Method = TypeVar("Method", bound=Callable[..., Any])


def internal(scope: str) -> Callable[[Method], Method]:
    """Expose the decorated method over RPC to Samtal's own services only.

    The method takes a `body` and returns a dataclass. Its name must begin with `internal_`, because
    the broker denies external systems access to methods with that prefix.
    """

    def register(function: Method) -> Method:
        name, hints = function.__name__, get_type_hints(function)
        if not name.startswith(INTERNAL_PREFIX):
            raise TypeError(f"Rename {name} to {INTERNAL_PREFIX}{name}.")
        route = Route(
            "POST", name, scope=scope, body=hints["body"], response=hints["return"], polled=True
        )
        options = {"expected_exceptions": Problem, "sensitive_arguments": ("body",)}
        waiting = with_event_wait(function)
        register_entrypoint(waiting, RpcEntrypoint(route, **options))
        return cast("Method", waiting)

    return register
