"""Transactions in a unit that the caller reaches, and what most routes do in one."""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any, Protocol, TypeVar
from uuid import UUID

from sqlalchemy.orm import Session

from infra.database import Database
from infra.database.paging import Page
from infra.database.queries import get_row
from infra.http import Created, exports
from infra.organisation.tree import Tree
from infra.organisation.units import Units
from infra.security.auth import Caller


class HasUnit(Protocol):
    @property
    def unit(self) -> str: ...


Item = TypeVar("Item")
Request = TypeVar("Request", bound=HasUnit)
Row = TypeVar("Row", bound=Any)


class UnitAccess:
    """A caller who does not reach a unit gets Forbidden, and one who names no unit Invalid."""

    database: Database
    caller: Caller
    units: Units

    def create(
        self, use_case: Callable[[Session, Tree, Request], tuple[Item, bool]], body: Request
    ) -> Created[Item]:
        """Run a use case that creates something in `body.unit`."""
        with self.transaction_in(body.unit) as (session, tree):
            return Created(*use_case(session, tree, body))

    def list_page(
        self, list_items: Callable[[Session, Tree, Request], Page[Item]], query: Request
    ) -> Page[Item]:
        """Run a query that lists what belongs to `query.unit`."""
        with self.read_only_in(query.unit) as (session, tree):
            return list_items(session, tree, query)

    def whole_list(
        self,
        list_items: Callable[[Session, Tree, Request], Page[Any]],
        query_cls: Callable[..., Request],
        query: Any,
    ) -> exports.Read:
        """As `list_page`, page by page for an export.

        `query_cls` has the fields of `query`, and `limit` and `cursor`.
        """
        with self.database.read_only() as session:
            tree = self.authorise_unit(session, query.unit)

        def read(cursor: str | None) -> Page[Any]:
            page_query = query_cls(**vars(query), limit=exports.PAGE_ROWS, cursor=cursor)
            with self.database.read_only() as session:
                return list_items(session, tree, page_query)

        return read

    @contextmanager
    def transaction_in(self, unit: str) -> Iterator[tuple[Session, Tree]]:
        """A transaction that changes something in a unit, and the organisation."""
        with self.database.transaction() as session:
            yield session, self.authorise_unit(session, unit, lock=True)

    @contextmanager
    def read_only_in(self, unit: str) -> Iterator[tuple[Session, Tree]]:
        """A transaction that reads about a unit and all below it, and the organisation."""
        with self.database.read_only() as session:
            yield session, self.authorise_unit(session, unit)

    def get_reachable(
        self, session: Session, model: type[Row], row_id: UUID, *, lock: bool = False
    ) -> Row:
        """As `get_row`, for a row of a unit that the caller reaches."""
        row = get_row(session, model, row_id, lock=lock)
        self.authorise_unit(session, row.unit)
        return row

    def authorise_unit(self, session: Session, unit: str, *, lock: bool = False) -> Tree:
        """Check that the caller reaches the unit; returns the organisation."""
        tree = self.unit_tree(session, lock=lock)
        self.caller.must_reach(tree, unit)
        tree.check_known(unit)
        return tree

    def unit_tree(self, session: Session, *, lock: bool = False) -> Tree:
        """The organisation. With `lock`, the service that owns it keeps it until the commit."""
        return self.units.tree(session)
