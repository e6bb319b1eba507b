"""The building blocks of a service: dependencies, common routes, subscriptions and jobs.

A service subclasses `Service`, sets `name`, and adds routes, subscriptions and jobs.
It opens transactions with `self.database.transaction()` and `self.database.read_only()`.
"""

from infra.service.base import Service
from infra.service.dependencies import Provider, Shared
from infra.service.subscribe import subscribe
from infra.service.token_revocations import TokenRevocations

__all__ = ["Provider", "Service", "Shared", "TokenRevocations", "subscribe"]
