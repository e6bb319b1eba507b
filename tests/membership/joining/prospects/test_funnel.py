"""Tests the recruitment funnel's counts by source and by unit."""

from dataclasses import asdict
from datetime import UTC, date, datetime, timedelta
from typing import Any

from infra.database import Database
from infra.organisation.units import load_tree
from services.membership.joining.prospects.funnel import recruitment_funnel
from services.membership.member_record.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.register.joins import join
from tests.membership.factories.members import Row, join_request
from tests.membership.factories.prospects import (
    CONSENT,
    CONSENT_DAY,
    ask_prospect,
    create_prospect,
    decline_prospect,
)


def funnel_of(database: Database, unit: str = "SE") -> dict[str, Any]:
    """Return the unit's funnel as a dict."""
    with database.read_only() as session:
        return asdict(recruitment_funnel(session, load_tree(session), unit))


def after(days: int) -> date:
    """Return CONSENT_DAY plus the given number of days."""
    return CONSENT_DAY + timedelta(days=days)


def come(
    database: Database,
    vault: Vault,
    *,
    asked: int | None = None,
    joined: int | None = None,
    by: str = "v-1",
    **changes: Any,
) -> None:
    """Register a prospect, and optionally move them through the recruitment funnel.

    `asked` is the number of days from the prospect's consent until they are asked to join. `joined`
    is the number of days from consent until they join. None skips that step.
    """
    prospect = create_prospect(database, vault, **changes)
    if asked is not None:
        ask_prospect(database, prospect.id, after(asked), by=by)
    if joined is not None:
        with database.transaction() as session:
            request = join_request(prospect_id=prospect.id, joined_on=after(joined))
            join(session, lock_tree(session), request, vault)


def child(found: Row, unit: str) -> Row:
    """Return the funnel's row for one child unit."""
    return next(row for row in found["children"] if row["unit"] == unit)


def test_funnel_is_empty_without_prospects(database: Database) -> None:
    funnel = funnel_of(database)

    assert funnel["sources"] == []
    assert len(funnel["children"]) == 26
    assert set(child(funnel, "skane").values()) == {"skane", "Skåne", 0}
    assert set(funnel["remainder"].values()) == {0}


def test_funnel_has_counts_and_median_durations_for_each_source(
    database: Database, vault: Vault
) -> None:
    come(database, vault, source="digital")
    come(database, vault, source="digital", asked=2)
    come(database, vault, source="digital", asked=4, joined=14)
    come(database, vault, source="digital", asked=400, joined=401)
    come(database, vault, source="union", joined=3)
    declined = create_prospect(database, vault, source="union")
    decline_prospect(database, declined.id, after(5))

    assert funnel_of(database)["sources"] == [
        {
            "source": "digital",
            "prospects": 4,
            "asked": 3,
            "joined": 2,
            "declined": 0,
            "days_to_ask": 4,
            "days_to_join": 5.5,
        },
        {
            "source": "union",
            "prospects": 2,
            "asked": 0,
            "joined": 1,
            "declined": 1,
            "days_to_ask": None,
            "days_to_join": None,
        },
    ]


def test_joining_before_first_contact_gives_zero_days_to_join(
    database: Database, vault: Vault
) -> None:
    come(database, vault, asked=9, joined=7)

    assert funnel_of(database)["sources"][0]["days_to_join"] == 0


def test_postgresql_gives_durations_in_days(small_postgresql: Database, vault: Vault) -> None:
    come(small_postgresql, vault, unit="SE", asked=2)

    assert funnel_of(small_postgresql)["sources"][0]["days_to_ask"] == 2


def test_funnel_is_broken_down_by_child_unit(database: Database, vault: Vault) -> None:
    come(database, vault, unit="SE")
    come(database, vault, unit="skane", asked=1)
    come(database, vault, unit="1280", asked=1, joined=2)
    come(database, vault, unit="0114")

    party, district = funnel_of(database), funnel_of(database, "skane")

    def told(row: Row) -> tuple[int, ...]:
        names = ("prospects", "asked", "joined", "not_yet_asked", "askers")
        return tuple(row[name] for name in names)

    assert told(child(party, "skane")) == (2, 2, 1, 0, 1)
    assert told(child(party, "stockholms-lan")) == (1, 0, 0, 1, 0)
    assert told(party["remainder"]) == (1, 0, 0, 1, 0)
    assert told(child(district, "1280")) == (1, 1, 1, 0, 1)
    assert told(district["remainder"]) == (1, 1, 0, 0, 1)
    assert district["sources"][0]["prospects"] == 2


def test_each_recruiter_is_counted_once_per_child_unit(database: Database, vault: Vault) -> None:
    come(database, vault, unit="1280", asked=1, by="v-1")
    come(database, vault, unit="1280", asked=2, by="v-1")
    come(database, vault, unit="1281", asked=2, by="v-1")
    come(database, vault, unit="1281", asked=2, by="v-2")

    assert child(funnel_of(database), "skane")["askers"] == 2
    assert child(funnel_of(database, "skane"), "1280")["askers"] == 1


def test_days_are_counted_across_month_and_year_boundaries(
    database: Database, vault: Vault
) -> None:
    consent_at = datetime(2023, 12, 30, 12, tzinfo=UTC)
    prospect = create_prospect(database, vault, consent_at=consent_at)
    ask_prospect(database, prospect.id, date(2024, 3, 1))

    assert funnel_of(database)["sources"][0]["days_to_ask"] == 62


def test_period_filter_selects_prospects_by_registration_date(
    database: Database, vault: Vault
) -> None:
    early, late = (CONSENT - timedelta(days=40), CONSENT + timedelta(days=40))
    come(database, vault, source="union", consent_at=early)
    come(database, vault, asked=60, by="v-2", consent_at=late)
    come(database, vault, asked=4)

    def of(first: date | None, last: date | None) -> tuple[int, int, int, int]:
        with database.read_only() as session:
            funnel = asdict(recruitment_funnel(session, load_tree(session), "SE", first, last))
        skane = child(funnel, "skane")
        total = sum(row["prospects"] for row in funnel["sources"])
        return total, skane["prospects"], skane["not_yet_asked"], skane["askers"]

    assert of(None, None) == (3, 3, 1, 2)
    assert of(CONSENT_DAY, CONSENT_DAY) == (1, 1, 0, 1)
    assert of(after(1), None) == (1, 1, 0, 1)
    assert of(None, after(-1)) == (1, 1, 1, 0)
    assert of(after(-39), after(-1)) == (0, 0, 0, 0)
