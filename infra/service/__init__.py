"""The parts of every service: its dependencies, its common routes, and its nameko container.

A service class derives from `Service`, names itself, and adds routes, RPC methods, subscriptions
and jobs. Its transactions are `self.database.transaction()` and `.read_only()`.
"""

from infra.service.base import Service
from infra.service.container import Container
from infra.service.dependencies import RebuildProvider
from infra.service.subscribe import subscribe

__all__ = ["Container", "RebuildProvider", "Service", "subscribe"]
