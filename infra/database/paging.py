"""Keyset pagination. A cursor holds the last row's key, so inserts don't shift pages."""

from base64 import urlsafe_b64decode, urlsafe_b64encode
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from operator import attrgetter
from typing import Any, Generic, TypeVar, TypeVarTuple

import orjson
from sqlalchemy import ColumnElement, Row, Select, inspect, tuple_
from sqlalchemy.orm import InstrumentedAttribute, Session

from infra.core.errors import invalid
from infra.security import context
from infra.validation.query_strings import Paging

Item = TypeVar("Item")
Key = Sequence[InstrumentedAttribute[Any] | ColumnElement[Any]]
Columns = TypeVarTuple("Columns")


@dataclass(frozen=True, slots=True)
class Page(Generic[Item]):
    """One page of items. `next` is the next page's cursor, or None on the last page."""

    items: Sequence[Item]
    next: str | None


def page(
    session: Session,
    statement: Select[Item],
    key: Key,
    paging: Paging,
    *,
    ascending: bool = False,
    is_key_fixed: bool = False,
) -> Page[Item]:
    """Return the next page of `statement`, sorted by `key` (descending by default).

    The last column of `key` must be unique. Raises Invalid for a bad cursor.

    The order depends on the caller. Suppose that the fee system copies a list that is sorted by a
    date, and somebody corrects a row's date meanwhile. The row could move to a page that was
    already read, and the copy would lack it. Such callers therefore get the rows sorted by primary
    key instead of `key`, unless `is_key_fixed` promises that no column of `key` is ever updated.
    """
    if context.current().needs_fixed_order and not is_key_fixed:
        key = inspect(statement.column_descriptions[0]["entity"]).primary_key
    return _cut(session.scalars(_after(statement, key, paging, ascending)).all(), key, paging)


def page_of_rows(
    session: Session,
    statement: Select[*Columns],
    key: Key,
    paging: Paging,
    *,
    ascending: bool = False,
) -> Page[Row[*Columns]]:
    """Like `page`, but for a statement that selects several columns.

    The selected columns must include `key`. Every caller gets the rows in that order, so a route of
    the stable API must use a key whose columns are never updated.
    """
    return _cut(session.execute(_after(statement, key, paging, ascending)).all(), key, paging)


def page_of_items(items: Iterable[Item], key: Key, paging: Paging) -> Page[Item]:
    """Return a page of a short list in memory, sorted by `key` in ascending order."""

    def values(item: Item) -> list[Any]:
        return [getattr(item, str(column.key)) for column in key]

    remaining = sorted(items, key=values)
    if paging.cursor is not None:
        last = _decode(paging.cursor, key)
        remaining = [item for item in remaining if values(item) > last]
    return _cut(remaining, key, paging)


def merge_pages(pages: Sequence[Page[Item]], key: Key, paging: Paging) -> Page[Item]:
    """Combine descending pages that several tables returned for the same `key` and `paging`."""
    rows = [item for partial_page in pages for item in partial_page.items]
    rows.sort(key=attrgetter(*(str(column.key) for column in key)), reverse=True)
    items = rows[: paging.limit]
    has_more = len(rows) > len(items) or any(partial_page.next for partial_page in pages)
    return Page(items, _encode(items[-1], key) if has_more else None)


def _after(
    statement: Select[*Columns], key: Key, paging: Paging, ascending: bool
) -> Select[*Columns]:
    if paging.cursor is not None:
        row = tuple_(*key)
        last = tuple_(*_decode(paging.cursor, key))
        statement = statement.where(row > last if ascending else row < last)
    order = key if ascending else [column.desc() for column in key]
    # The extra row shows `_cut` whether another page follows.
    return statement.order_by(*order).limit(paging.limit + 1)


def _cut(rows: Sequence[Item], key: Key, paging: Paging) -> Page[Item]:
    items = rows[: paging.limit]
    has_more = len(rows) > len(items)
    return Page(items, _encode(items[-1], key) if has_more else None)


def _encode(row: Any, key: Key) -> str:
    values = [getattr(row, str(column.key)) for column in key]
    return urlsafe_b64encode(orjson.dumps(values)).decode().rstrip("=")


def _decode(cursor: str, key: Key) -> list[Any]:
    try:
        values = orjson.loads(urlsafe_b64decode(cursor + "=" * (-len(cursor) % 4)))
        types = [column.type.python_type for column in key]
        return [_convert(kind, value) for kind, value in zip(types, values, strict=True)]
    except (ValueError, TypeError) as error:
        reason = "Not a cursor of this list. Use the `next` of a page, or leave it out."
        raise invalid("cursor", reason) from error


def _convert(kind: type, value: Any) -> Any:
    """Convert a cursor's JSON value to its column's type: an integer, text, UUID, date or time."""
    json_type = int if kind is int else str
    # Callers can send any text as a cursor, and some values make a database fail.
    if not isinstance(value, json_type) or "\x00" in str(value):
        raise ValueError("the value has another type than its column")
    if isinstance(value, int) and abs(value) >= 2**63:
        raise ValueError("the number is too large for its column")
    if hasattr(kind, "fromisoformat"):
        return kind.fromisoformat(value)
    return kind(value)
