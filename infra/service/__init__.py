"""The building blocks of a service: dependencies, common routes and nameko container.

A service subclasses `Service`, sets `name`, and adds routes, RPC methods, subscriptions and jobs.
It opens transactions with `self.database.transaction()` and `self.database.read_only()`.
"""

from infra.service.base import Service
from infra.service.container import Container
from infra.service.dependencies import RebuildProvider
from infra.service.subscribe import subscribe

__all__ = ["Container", "RebuildProvider", "Service", "subscribe"]
