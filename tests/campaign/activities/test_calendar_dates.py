"""The overview finds each unit's last and next activity without reading the whole history."""

from datetime import timedelta

import pytest
from sqlalchemy import select, text
from sqlalchemy.orm import Session

from infra.contracts.weeks import Calendar
from infra.database import Database
from infra.domain.organisation.units import Unit, load_tree
from infra.localisation import clock
from services.campaign.activities.mail_lookups.weekly_overview import calendars_of
from tests.support.query_cost import rows_read

WEEKLY_ACTIVITIES = text("""
    INSERT INTO activity (id, unit, held_on, starts_at, ends_at, status, kind, title, mode, open,
        partners, other_partners, areas, members, guests, version, digest)
    SELECT gen_random_uuid(), code, :today + days, :today + days, :today + days,
        CASE WHEN days < 0 THEN 'held' ELSE 'planned' END, 'social', 'Fika', 'physical', true,
        '[]', '[]', '[]', 0, 0, 1, ''
    FROM generate_series(-3 - 7 * 520, 20, 7) days, unit""")


@pytest.mark.slow
def test_last_and_next_activity_are_found_without_reading_ten_years(postgresql: Database) -> None:
    today = clock.today()
    with postgresql.transaction() as session:
        session.execute(WEEKLY_ACTIVITIES, {"today": today})
        session.execute(text("ANALYZE"))
        tree = load_tree(session)
        codes = session.scalars(select(Unit.code)).all()
    expected = [
        Calendar(unit=code, last_on=today - timedelta(days=3), next_on=today + timedelta(days=4))
        for code in sorted(codes)
    ]

    def check_dates(session: Session) -> None:
        assert calendars_of(session, tree, "SE").items == expected

    assert rows_read(postgresql, check_dates) < 100 * len(expected)
