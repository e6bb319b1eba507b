"""Filters lists by trade union. Union data is stored encrypted and only with consent."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, replace
from typing import Any, TypeVar

from infra.database.paging import Page
from infra.errors import invalid
from infra.validation.fields import QueryFlag
from infra.validation.query_strings import Paging
from services.membership.personal_data.scopes import CONTACTS_SCOPE, PERSONAL_SCOPE
from services.membership.personal_data.vault import Vault

MAX_ROWS_PER_READ = 500


@dataclass(frozen=True, kw_only=True)
class UnionQuery(Paging):
    """Paging parameters with optional trade union filters.

    `union` and `union_official` require `X-Purpose`. A filtered page may have fewer items than the
    limit.
    """

    union: str | None = None
    union_official: QueryFlag | None = None

    @property
    def filters_by_union(self) -> bool:
        return self.union is not None or self.union_official is not None

    @property
    def scope(self) -> str:
        """The scope that the caller needs when sending the `X-Purpose` header.

        Filtering by trade union reveals union membership, so it requires the personal data scope.
        """
        return PERSONAL_SCOPE if self.filters_by_union else CONTACTS_SCOPE


Item = TypeVar("Item")
Query = TypeVar("Query", bound=UnionQuery)


def list_in_union(
    vault: Vault | None,
    query: Query,
    read: Callable[[Query], Page[Item]],
    encrypted: Callable[[Item], bytes | None],
) -> Page[Item]:
    """Return one page of items, filtered by the trade union in the query.

    The `read` callback fetches an unfiltered page. The `encrypted` callback returns an item's
    encrypted personal data. Pages are fetched until an item matches or none are left.

    Filtering raises Invalid if `vault` is None, which means that the `X-Purpose` header is missing.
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
            # Re-read with a lower limit, so that the cursor points after the last item returned.
            query = replace(query, limit=indexes[limit - 1] + 1)
        elif indexes or page.next is None:
            return Page([page.items[index] for index in indexes], page.next)
        else:
            # Double the limit, because scanning a large register in small pages would take minutes.
            query = replace(query, cursor=page.next, limit=min(2 * query.limit, MAX_ROWS_PER_READ))


def _is_in_union(personal: Mapping[str, Any], query: UnionQuery) -> bool:
    union = personal.get("union")
    return (
        union is not None
        and (query.union is None or union["organisation"].casefold() == query.union.casefold())
        and query.union_official in (None, union["official"])
    )
