from datetime import date

from sqlalchemy.orm import Session

from infra.domain.organisation.units import Unit, UnitMergeData, resolve_merge
from services.campaign.members.unit_merges import hand_over
from tests.campaign.factories.activities import make_activity, past_times


def test_successor_gets_coming_activities_except_board_meetings(session: Session) -> None:
    coming, past = make_activity(session), make_activity(session, **past_times())
    board = make_activity(session, kind="board_meeting")

    hand_over(session, UnitMergeData(code="1280", into="1281", merged_on=date(2026, 6, 2)))

    assert (coming.unit, coming.version, past.unit) == ("1281", 2, "1280")
    assert (board.unit, board.status) == ("1280", "cancelled")


def test_late_merge_follows_its_successors_own_merge(session: Session) -> None:
    day = date(2026, 6, 2)
    session.get_one(Unit, "1281").open = False
    resolve_merge(session, UnitMergeData(code="1281", into="1282", merged_on=day))

    late = resolve_merge(session, UnitMergeData(code="1280", into="1281", merged_on=day))

    assert late.into == "1282"
