"""An area whose doors nobody has counted has no number of doors."""

from typing import Any

import pytest

from infra.core.errors import Invalid
from infra.database import Database
from infra.domain.organisation import units
from services.campaign.areas.models import Area
from services.campaign.areas.progress import RoundProgress, add_progress
from services.campaign.areas.progress_reports import unit_progress
from services.campaign.areas.queries import describe_areas
from services.campaign.areas.schemas import AreaChange, AreaResponse, Entrance
from services.campaign.areas.use_cases import change_area
from tests.campaign.factories.areas import make_area

COUNTED = Entrance(label="Ågatan 1", floors=2, doors=3)
UNCOUNTED = Entrance(label="Ågatan 3")


def test_door_count_follows_what_is_known_of_the_doors(database: Database) -> None:
    area_id = make_area(database, door_count=800)

    def change(**changes: Any) -> AreaResponse:
        with database.transaction() as session:
            area = session.get_one(Area, area_id)
            change_area(session, units.load_tree(session), area, AreaChange(**changes))
            return describe_areas(session, [area])[0]

    assert change(entrances=[UNCOUNTED]).door_count is None
    assert change(entrances=[COUNTED]).doors_left == 6
    assert change(door_count=None).door_count == 6
    assert change(entrances=[COUNTED, UNCOUNTED]).doors_left is None
    with pytest.raises(Invalid) as refused:
        change(mode="visits")
    assert set(refused.value.errors) == {"mode"}
    assert change(entrances=[], door_count=None).door_count is None
    with pytest.raises(Invalid) as refused:
        change(polygon=None)
    assert set(refused.value.errors) == {"door_count"}


def test_progress_leaves_uncounted_areas_out_of_doors_left(database: Database) -> None:
    make_area(database, door_count=10)
    area_id = make_area(database, 1, door_count=None)
    with database.transaction() as session:
        add_progress(session, [RoundProgress(area_id, 1, 5, 2, 1)])
        progress = unit_progress(session, units.load_tree(session), "1280")
    assert progress.door_count == 10
    assert progress.doors_left == 10
    assert progress.uncounted == 1
    assert [(round_total.doors, round_total.share) for round_total in progress.rounds] == [
        (5, None)
    ]
