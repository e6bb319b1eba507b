"""The building blocks of a service: its base class, its dependencies and its entrypoints.

A service subclasses `Service`, sets `name`, and adds methods with the decorators `@http`,
`@event_handler`, `@timer` and `@internal_rpc`. docs/contributing/nameko.md says how they differ
from nameko's own. `requirements.py` lists what a service must have before it can start.
"""

from infra.service.base import Service
from infra.service.dependencies import Provider, Shared
from infra.service.event_handlers import event_handler
from infra.service.person_exports import PersonExports
from infra.service.timers import timer
from infra.service.token_revocations import TokenRevocations
from infra.service.unit_handlers import UnitHandlers
from infra.transport.http.entrypoint import http
from infra.transport.rpc.internal import internal_rpc

__all__ = [
    "PersonExports",
    "Provider",
    "Service",
    "Shared",
    "TokenRevocations",
    "UnitHandlers",
    "event_handler",
    "http",
    "internal_rpc",
    "timer",
]
