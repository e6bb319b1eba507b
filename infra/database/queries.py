"""Query helpers shared by several services."""

from collections.abc import Collection, Iterable
from typing import Any, TypeVar
from uuid import UUID

from sqlalchemy import (
    ARRAY,
    ColumnElement,
    SQLColumnExpression,
    any_,
    inspect,
    literal,
    select,
    true,
)
from sqlalchemy.orm import InstrumentedAttribute, Session

from infra.core.errors import NotFound
from infra.database import Base
from infra.programme.tree import ROOT, Tree

Row = TypeVar("Row", bound=Base)


def get_row(session: Session, model: type[Row], row_id: UUID | str, *, lock: bool = False) -> Row:
    """Return the row with this id, or raise NotFound.

    With `lock`, the row is locked for update and reloaded.
    """
    (id_column,) = inspect(model).primary_key
    query = select(model).where(id_column == row_id).execution_options(populate_existing=lock)
    row = session.scalars(query.with_for_update() if lock else query).one_or_none()
    if row is None or row.is_hidden_from_caller(session):
        raise NotFound(f"There is no such {model.__tablename__.replace('_', ' ')}.")
    return row


def among_condition(
    session: Session, column: ColumnElement[Any] | InstrumentedAttribute[Any], values: Iterable[Any]
) -> ColumnElement[bool]:
    """Like `in_`, but PostgreSQL gets one array, which is much faster for hundreds of values."""
    if session.get_bind().dialect.name != "postgresql":
        return column.in_(values)
    return column == any_(literal(list(values), ARRAY(column.type)))


def rows_by_id(session: Session, model: type[Row], ids: Collection[UUID]) -> dict[UUID, Row]:
    """Return the rows with these ids, keyed by id. Unknown ids are left out."""
    if not ids:
        return {}
    (id_column,) = inspect(model).primary_key
    rows = session.scalars(select(model).where(among_condition(session, id_column, ids)))
    return {getattr(row, id_column.name): row for row in rows}


def equality_filters(model: type[Base], query: object, *names: str) -> list[ColumnElement[bool]]:
    """Build an equality filter for each of the named attributes of `query`.

    Attributes whose value is None are skipped.
    """
    values: dict[str, Any] = {name: getattr(query, name) for name in names}
    return [getattr(model, name) == value for name, value in values.items() if value is not None]


def bool_filter(condition: ColumnElement[bool], flag: bool | None) -> ColumnElement[bool]:
    """Return `condition` if `flag` is True, its negation if False, and no filter if None."""
    if flag is None:
        return true()
    return condition if flag else ~condition


def subtree_condition(
    column: SQLColumnExpression[str], tree: Tree, unit: str, without: Collection[str] = ()
) -> ColumnElement[bool]:
    """Build a filter for rows that belong to `unit` or its descendants. See `Tree.subtree`."""
    return true() if unit == ROOT and not without else column.in_(tree.subtree(unit, without))


def related_unit_condition(
    column: SQLColumnExpression[str], tree: Tree, unit: str
) -> ColumnElement[bool]:
    """Build a filter for rows that belong to `unit`, its ancestors or its descendants."""
    return true() if unit == ROOT else column.in_({*tree.path(unit), *tree.subtree(unit)})
