"""Tests which members can see in their access log that they were listed as duplicates."""

from datetime import timedelta

import pytest
from sqlalchemy import select

from infra.database import Database
from infra.localisation import clock
from services.membership.member_details.access_log import Access
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.merging.comparison_log import log_comparison, log_preview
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


@pytest.mark.parametrize(("days_ago", "is_seen"), [(0, True), (1, False)])
def test_preview_is_never_shown_to_an_unconfirmed_or_newer_record(
    database: Database, vault: Vault, days_ago: int, is_seen: bool
) -> None:
    joined_on = clock.today() - timedelta(days=days_ago)
    unconfirmed = Changes(database, vault).join(unit="1281", joined_on=joined_on)
    confirmed = Changes(database, vault).join(unit="1280")
    pair = PairResponse(first=unconfirmed, second=confirmed, reasons=["email"])

    with database.transaction() as session:
        session.get_one(Member, unconfirmed).confirmed_at = None
        log_preview(session, who="a registrar", pair=pair, unit="skane", purpose="Duplicates")

        entries = dict(session.execute(select(Access.member_id, Access.is_withheld)).all())
        assert entries == {unconfirmed: True, confirmed: not is_seen}


@pytest.mark.parametrize("is_edited_afterwards", [True, False])
def test_preview_is_shown_to_a_newer_member_if_the_older_record_was_made_to_match(
    database: Database, vault: Vault, is_edited_afterwards: bool
) -> None:
    do = Changes(database, vault)
    phone = "+46701740699"
    older = do.join(unit="1281")
    if not is_edited_afterwards:
        do.edit(older, phone=phone)
    newer = do.join(unit="1280", phone=phone)
    if is_edited_afterwards:
        do.edit(older, phone=phone)
    pair = PairResponse(first=older, second=newer, reasons=["phone"])

    with database.transaction() as session:
        log_preview(session, who="a registrar", pair=pair, unit="skane", purpose="Duplicates")

        shown = select(Access.member_id, Access.what).filter_by(is_withheld=False)
        told = [older, newer] if is_edited_afterwards else [older]
        assert dict(session.execute(shown).all()) == dict.fromkeys(told, "read")
