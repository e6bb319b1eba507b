"""Rebuilds a service's tables by replaying the feeds, without stopping the service."""

from infra.events.rebuild.rebuilds import Rebuilds

__all__ = ["Rebuilds"]
