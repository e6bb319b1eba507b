from datetime import date
from uuid import uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import Database
from infra.domain.organisation.units import Unit, UnitMergeData, load_tree, resolve_merge
from services.campaign.areas.election_districts import ElectionDistrict
from services.campaign.areas.models import Area, AreaAssignment
from services.campaign.campaigns.campaigns import Campaign
from services.campaign.door_knocking.results import door_results
from services.campaign.door_knocking.tallies import Tally
from services.campaign.door_knocking.void import lock_report, void_tally
from services.campaign.members.unit_merges import hand_over
from tests.campaign.factories.activities import make_activity, past_times
from tests.campaign.factories.outbox import published_events
from tests.campaign.factories.visits import (
    ON,
    log_batch,
    make_area_with_doors,
    make_assigned_area,
    make_past_assignment,
    submit_tally,
    tally_request,
    visit_request,
    void_visit,
)

MERGE = UnitMergeData(code="1280", into="1281", merged_on=date(2026, 6, 2))


def test_successor_gets_unfinished_activities_except_board_meetings(session: Session) -> None:
    coming = make_activity(session)
    unreported, held = (make_activity(session, **past_times()) for _ in range(2))
    held.hold(None)
    board = make_activity(session, kind="board_meeting")
    past_board = make_activity(session, kind="board_meeting", **past_times())

    hand_over(session, MERGE)

    assert coming.unit == "1281"
    assert coming.version == 2
    assert unreported.unit == "1281"
    assert held.unit == "1280"
    assert board.unit == "1280"
    assert board.status == "cancelled"
    assert past_board.unit == "1280"
    assert past_board.status == "planned"


@pytest.mark.parametrize(("owner", "is_kept"), [("1280", False), ("skane", True)])
def test_successor_gets_areas_with_the_campaigns_that_include_it(
    session: Session, owner: str, is_kept: bool
) -> None:
    campaign = Campaign(
        id=uuid4(), unit=owner, name="Höst", method="door_knocking", starts_on=MERGE.merged_on,
        topics=[], share_texts=[], arguments=[], digest=b"",
    )  # fmt: skip
    session.add(campaign)
    area = session.get_one(Area, make_area_with_doors(session))
    ended, active = (
        session.get_one(AreaAssignment, make_past_assignment(session, area.id)) for _ in range(2)
    )
    ended.ended_at = ended.until
    active.ended_at = None
    area.campaign_id = campaign.id
    active.campaign_id = campaign.id

    hand_over(session, MERGE)

    assert area.unit == "1281"
    assert active.unit == "1281"
    assert ended.unit == "1280"
    assert {area.campaign_id, active.campaign_id} == {campaign.id if is_kept else None}


def test_moved_area_gets_a_number_if_the_successor_has_its_name(session: Session) -> None:
    own = session.get_one(Area, make_area_with_doors(session))
    moved = session.get_one(Area, make_area_with_doors(session))
    own.unit = "1281"
    own.name = "Centrum"
    moved.name = "Centrum"

    hand_over(session, MERGE)

    assert own.name == "Centrum"
    assert moved.name == "Centrum (2)"


def test_reported_doors_stay_and_queued_visits_go_to_the_successor(database: Database) -> None:
    held = uuid4()
    by_door = make_assigned_area(database, id=held, ended_at=None, end_reason=None)
    by_tally = make_assigned_area(database, 10, mode="tally", ended_at=None, end_reason=None)
    visit, queued = (visit_request(by_door, door, "declined", assignment_id=held) for door in "ab")
    log_batch(database, visit)
    tally = submit_tally(database, by_tally, tally_request()).value

    with database.transaction() as session:
        hand_over(session, MERGE)

    assert log_batch(database, queued) == [True]
    with database.transaction() as session:
        tree = load_tree(session)
        assert [door_results(session, tree, unit, ON).doors for unit in ("1280", "1281")] == [11, 1]
        stored, _ = lock_report(session, Tally, tally.id)
        void_tally(session, stored, "mistake")
    void_visit(database, visit.id)
    events = published_events(database)
    for name, units in (("logged", ["1280", "1280", "1281"]), ("voided", ["1280", "1280"])):
        assert [
            data["unit"] for event_name, data in events if event_name == f"visits_{name}"
        ] == units


def test_successor_gets_the_election_districts_that_it_lacks(session: Session) -> None:
    for unit, code in (("1280", "a"), ("1280", "b"), ("1281", "b")):
        session.add(ElectionDistrict(unit=unit, code=code, name=unit, borders=[]))

    hand_over(session, MERGE)

    names = select(ElectionDistrict.code, ElectionDistrict.name).filter_by(unit="1281")
    assert dict(session.execute(names).all()) == {"a": "1280", "b": "1281"}


def test_late_merge_follows_its_successors_own_merge(session: Session) -> None:
    day = date(2026, 6, 2)
    session.get_one(Unit, "1281").open = False
    resolve_merge(session, UnitMergeData(code="1281", into="1282", merged_on=day))

    late = resolve_merge(session, UnitMergeData(code="1280", into="1281", merged_on=day))

    assert late.into == "1282"
