"""Locking helpers for the membership service's race condition tests."""

from typing import Any
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database import Base
from infra.domain.organisation.units import VersionCache, load_tree
from infra.programme.tree import Tree
from infra.transport.api.arguments import PathRow


def locked_tree(session: Session) -> Tree:
    """Return the unit tree, locked until the commit."""
    return VersionCache(load_tree).get(session, lock=True)


def locked(session: Session, model: type[Base], row_id: UUID) -> Any:
    """Return the row as a route that writes gets it."""
    return PathRow("id", model).load(session, {"id": row_id}, lock=True)
