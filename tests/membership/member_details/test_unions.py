"""Tests filtering lists by trade union, which requires a stated purpose."""

from dataclasses import replace
from datetime import UTC, datetime, timedelta
from typing import Any

import pytest

from infra.core.errors import Invalid
from infra.database import Database
from infra.database.paging import Page
from infra.domain.organisation.units import load_tree
from services.membership.joining.prospects.models import Prospect
from services.membership.joining.prospects.queries import list_prospects_to_contact
from services.membership.joining.prospects.schemas import ProspectsQuery
from services.membership.member_details.queries import MAX_ROWS_PER_PAGE, list_in_union
from services.membership.member_details.schemas import UnionRequest
from services.membership.member_details.vault import Vault
from tests.membership.factories.prospects import create_prospect
from tests.support.typed_requests import request_of

CONSENT = datetime(2024, 3, 1, tzinfo=UTC)


def union_request(organisation: str, *, official: bool) -> UnionRequest:
    return UnionRequest(organisation=organisation, official=official, consent_at=CONSENT)


def prospect_pages(database: Database, vault: Vault | None, **changes: Any) -> list[list[Prospect]]:
    """Return the prospect ids grouped by page, with two prospects per page."""
    query = request_of(ProspectsQuery, {"unit": "1280", "limit": 2, **changes})
    pages = []
    with database.read_only() as session:
        tree = load_tree(session)
        while True:
            page = list_in_union(
                vault,
                query,
                lambda page_query: list_prospects_to_contact(session, tree, page_query),
                lambda prospect: prospect.personal,
            )
            pages.append([prospect.id for prospect in page.items])
            if page.next is None:
                return pages
            query = request_of(ProspectsQuery, {**vars(query), "cursor": page.next})


def test_filtering_by_union_reads_past_pages_without_a_match(
    database: Database, vault: Vault
) -> None:
    unions = [None] * 5 + [
        union_request("Kommunal", official=True),
        union_request("IF Metall", official=False),
    ]
    ids = [
        create_prospect(database, vault, union=union, consent_at=CONSENT + timedelta(days=day)).id
        for day, union in enumerate(unions)
    ]

    assert prospect_pages(database, vault, union="kommunal") == [[ids[5]], []]
    assert prospect_pages(database, vault, union_official=False) == [[ids[6]]]
    assert len(prospect_pages(database, None)) == 4


def test_small_limit_does_not_cause_one_query_per_row(vault: Vault) -> None:
    in_union = vault.encrypt({"union": {"organisation": "Kommunal", "official": False}})
    rows = [b""] * 2000 + [in_union] * 3
    reads = []

    def read(query: ProspectsQuery) -> Page[int]:
        reads.append(query)
        first = int(query.cursor or 0)
        last = min(first + query.limit, len(rows))
        return Page(list(range(first, last)), str(last) if last < len(rows) else None)

    query = request_of(ProspectsQuery, {"unit": "1280", "limit": 1, "union": "Kommunal"})
    page = list_in_union(vault, query, read, rows.__getitem__)

    assert page.items == [2000]
    assert page.next == "2001"
    assert len(reads) < 20


def test_rare_union_gives_an_empty_page_from_which_the_list_goes_on(vault: Vault) -> None:
    in_union = vault.encrypt({"union": {"organisation": "Kommunal", "official": False}})
    rows = [b""] * (MAX_ROWS_PER_PAGE + 1000) + [in_union]

    def read(query: ProspectsQuery) -> Page[int]:
        first = int(query.cursor or 0)
        last = min(first + query.limit, len(rows))
        return Page(list(range(first, last)), str(last) if last < len(rows) else None)

    query = request_of(ProspectsQuery, {"unit": "1280", "union": "Kommunal"})
    first_page = list_in_union(vault, query, read, rows.__getitem__)
    last_page = list_in_union(vault, replace(query, cursor=first_page.next), read, rows.__getitem__)

    assert first_page.items == []
    assert last_page.items == [len(rows) - 1]


def test_filtering_by_trade_union_requires_purpose(database: Database) -> None:
    with pytest.raises(Invalid) as refused:
        prospect_pages(database, None, union="Kommunal")
    assert set(refused.value.errors) == {"union"}
