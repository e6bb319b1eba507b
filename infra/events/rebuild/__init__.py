"""Rebuilds a subscription's tables from the feeds, while it keeps handling events."""

from infra.events.rebuild.rebuilds import Rebuilds

__all__ = ["Rebuilds"]
