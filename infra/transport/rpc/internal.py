"""The `@internal_rpc` decorator, which exposes a service method to Samtal's own services only."""

from collections.abc import Callable
from typing import Any

from nameko.extensions import register_entrypoint

from infra.contracts.call import Call, Request, Response
from infra.core.errors import Problem
from infra.transport.api.declaration import Route
from infra.transport.api.event_wait import with_event_wait
from infra.transport.rabbitmq.topology import INTERNAL_PREFIX
from infra.transport.rpc.entrypoint import RpcEntrypoint

Method = Callable[[Any, Request], Response]


def internal_rpc(
    call: Call[Request, Response], scope: str
) -> Callable[[Method[Request, Response]], Method[Request, Response]]:
    """Make the decorated method answer `call`, for services whose token has `scope`.

    The method takes the request as `body`. Its name is the call's name after `internal_`, because
    the broker denies external systems access to methods with that prefix.
    """
    name = INTERNAL_PREFIX + call.name
    route = Route(
        "POST",
        name,
        scope=scope,
        body=call.request,
        response=call.response,
        logs_only_failures=True,
        ignores_unknown=True,
    )

    def register(function: Method[Request, Response]) -> Method[Request, Response]:
        if function.__name__ != name:
            raise TypeError(f"Rename {function.__name__} to {name}.")
        options = {"expected_exceptions": Problem, "sensitive_arguments": ("body",)}
        waiting = with_event_wait(function)
        register_entrypoint(waiting, RpcEntrypoint(route, **options))
        return waiting

    return register
