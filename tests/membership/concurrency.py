"""Locking helpers for the membership service's race condition tests."""

from sqlalchemy.orm import Session

from infra.organisation.tree import Tree
from infra.organisation.units import VersionCache, load_tree


def locked_tree(session: Session) -> Tree:
    """Return the unit tree, locked until the commit."""
    return VersionCache(load_tree).get(session, lock=True)
