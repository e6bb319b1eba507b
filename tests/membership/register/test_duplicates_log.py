"""Tests which members can see in their access log that they were listed as duplicates."""

import pytest
from sqlalchemy import select

from infra.database import Database
from services.membership.member_details.access_log import Access
from services.membership.member_details.vault import Vault
from services.membership.register.merging.comparison_log import log_comparison
from services.membership.register.merging.duplicates import PairResponse
from tests.membership.factories.changes import Changes


@pytest.mark.parametrize(("second_unit", "is_withheld"), [("1280", False), ("1281", True)])
def test_districts_listing_is_withheld_unless_the_pair_is_in_one_unit(
    database: Database, vault: Vault, second_unit: str, is_withheld: bool
) -> None:
    first = Changes(database, vault).join(unit="1280")
    second = Changes(database, vault).join(unit=second_unit)
    pair = PairResponse(first=first, second=second, reasons=["email"])

    with database.transaction() as session:
        log_comparison(
            session,
            who="a registrar",
            members=[first, second],
            pairs=[pair],
            unit="skane",
            purpose="Looking for duplicates",
            what="duplicate",
        )

        entries = select(Access.is_withheld).filter_by(what="duplicate")
        assert session.scalars(entries).all() == [is_withheld, is_withheld]
