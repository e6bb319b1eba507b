"""Tests that an area's door-knocking rounds begin in order, and only while it is free."""

from uuid import UUID

import pytest

from infra.core.errors import Conflict
from infra.database import Database
from infra.database.queries import get_row
from services.campaign.areas.models import Area
from services.campaign.areas.use_cases import begin_round
from tests.campaign.factories.areas import NOW, assign, freeze_clock, make_area, release

pytestmark = pytest.mark.frozen(now=NOW)


def begin(database: Database, area_id: UUID, number: int) -> int:
    """Begin the given door-knocking round, and return the area's current round."""
    with database.transaction() as session:
        area = get_row(session, Area, area_id, lock=True)
        begin_round(session, area, number)
        return area.round


def test_assignment_belongs_to_current_round_of_area(database: Database) -> None:
    area_id = make_area(database)
    rounds = []
    for number in (1, 2, 3):
        if number > 1:
            assert [begin(database, area_id, number) for _ in range(2)] == [number] * 2
        rounds.append(assign(database, area_id).value.round)
        release(database, area_id)
    assert rounds == [1, 2, 3]


@pytest.mark.parametrize("number", [3, 4, 100])
def test_round_cannot_be_skipped(database: Database, number: int) -> None:
    area_id = make_area(database)
    with pytest.raises(Conflict, match="The next round is 2"):
        begin(database, area_id, number)


def test_earlier_round_cannot_be_restarted(database: Database) -> None:
    area_id = make_area(database)
    begin(database, area_id, 2)
    begin(database, area_id, 3)
    with pytest.raises(Conflict):
        begin(database, area_id, 2)


def test_round_cannot_begin_while_area_is_assigned(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    area_id = make_area(database)
    assignment = assign(database, area_id).value
    with pytest.raises(Conflict, match="The area is assigned until 2026-03-02T19:00"):
        begin(database, area_id, 2)
    freeze_clock(monkeypatch, assignment.until)
    assert begin(database, area_id, 2) == 2
