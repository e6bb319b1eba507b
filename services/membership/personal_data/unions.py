"""Limits lists to people in a union. Unions are stored encrypted, and only with consent."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from typing import Annotated, Any, TypeVar

from infra.database.paging import Page
from infra.errors import invalid
from infra.validation.fields import QueryFlag, Text
from infra.validation.query_strings import Paging
from services.membership.personal_data.scopes import CONTACTS_SCOPE, PERSONAL_SCOPE
from services.membership.personal_data.vault import Vault

MAX_ROWS_PER_READ = 500


@dataclass(frozen=True, kw_only=True)
class UnionQuery(Paging):
    """`union` and `union_official` need `X-Purpose`, and make pages shorter than the limit."""

    union: Annotated[str | None, Text(load_default=None)]
    union_official: Annotated[bool | None, QueryFlag(load_default=None)]

    @property
    def filters_by_union(self) -> bool:
        return self.union is not None or self.union_official is not None

    @property
    def scope(self) -> str:
        """The scope that the list needs with a purpose: a filter by union reveals its members."""
        return PERSONAL_SCOPE if self.filters_by_union else CONTACTS_SCOPE


Item = TypeVar("Item")
Query = TypeVar("Query", bound=UnionQuery)


def list_in_union(
    vault: Vault | None,
    query: Query,
    read: Callable[[Query], Page[Item]],
    encrypted: Callable[[Item], bytes | None],
) -> Page[Item]:
    """`read(query)`, with only those in the query's union. Only the last page may be empty.

    `encrypted` returns the personal data of an item. Without a purpose, there is no vault.
    """
    if not query.filters_by_union:
        return read(query)
    if vault is None:
        field = "union_official" if query.union is None else "union"
        raise invalid(field, "Unions are personal data. Send your reason in the header X-Purpose.")
    limit = query.limit
    while True:
        page = read(query)
        personal = (vault.decrypt(encrypted(each) or b"") for each in page.items)
        indexes = [index for index, data in enumerate(personal) if _is_in_union(data, query)]
        if len(indexes) > limit:
            # Read it again, for a cursor after the last item that fits.
            query = replace(query, limit=indexes[limit - 1] + 1)
        elif indexes or page.next is None:
            return Page([page.items[index] for index in indexes], page.next)
        else:
            # With a small limit, a query for each page would take minutes in a large register.
            query = replace(query, cursor=page.next, limit=min(2 * query.limit, MAX_ROWS_PER_READ))


def _is_in_union(personal: Mapping[str, Any], query: UnionQuery) -> bool:
    union = personal.get("union")
    return (
        union is not None
        and (query.union is None or union["organisation"].casefold() == query.union.casefold())
        and query.union_official in (None, union["official"])
    )
