"""Checks a caller's access to units in the cases that `@http` does not check automatically."""

from collections.abc import Callable
from typing import Any, Protocol, TypeVar
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database import Database
from infra.database.paging import Page
from infra.database.queries import get_row
from infra.domain.organisation.units import Units
from infra.programme.tree import Tree
from infra.security.caller import Caller
from infra.transport.http import exports


class HasUnit(Protocol):
    @property
    def unit(self) -> str: ...


Request = TypeVar("Request", bound=HasUnit)
Row = TypeVar("Row", bound=Any)


class UnitAccess:
    """Mixin with helpers that check the caller's access to a unit.

    They raise Forbidden if the token does not cover the unit, and Invalid if the unit is unknown.
    """

    database: Database
    caller: Caller
    units: Units

    def export_reader(
        self,
        list_items: Callable[[Session, Tree, Request], Page[Any]],
        query_cls: Callable[..., Request],
        query: Any,
    ) -> exports.Read:
        """Check the caller's access to `query.unit`, and return a page reader for an export.

        The reader takes a cursor and returns one page. `query_cls` must accept all fields of
        `query`, plus `limit` and `cursor`.
        """
        with self.database.read_only() as session:
            tree = self.authorise_unit(session, query.unit)

        def read(cursor: str | None) -> Page[Any]:
            page_query = query_cls(**vars(query), limit=exports.PAGE_ROWS, cursor=cursor)
            with self.database.read_only() as session:
                return list_items(session, tree, page_query)

        return read

    def get_reachable(
        self, session: Session, model: type[Row], row_id: UUID, *, lock: bool = False
    ) -> Row:
        """Like `get_row`, but raise Forbidden unless the caller's token covers the row's unit."""
        row = get_row(session, model, row_id, lock=lock)
        self.authorise_unit(session, row.unit)
        return row

    def authorise_unit(self, session: Session, unit: str) -> Tree:
        """Check that the unit exists and the caller's token covers it. Returns the unit tree."""
        tree = self.unit_tree(session)
        self.caller.require_access(tree, unit)
        tree.check_known(unit)
        return tree

    def unit_tree(self, session: Session, *, lock: bool = False) -> Tree:
        """Return the unit tree.

        This implementation ignores `lock`. The membership service overrides this method to lock the
        tree until the transaction ends.
        """
        return self.units.tree(session)
