"""What happens to a member is announced for the activities and reports that refer to them."""

from uuid import uuid4

from infra.database import Database
from services.campaign.activities.leaders import reassign_leader, release_leaders
from services.campaign.activities.models import Activity
from services.campaign.conversations.volunteers import erase_volunteers, reassign_conversations
from tests.campaign.factories.activities import make_activity
from tests.campaign.factories.conversations import make_conversation
from tests.support.changed_records import assert_announces


def test_report_is_announced_when_its_reporter_is_merged_or_erased(database: Database) -> None:
    duplicate = uuid4()
    member = uuid4()
    with assert_announces(database) as session:
        report = make_conversation(session, logged_by=str(duplicate))
        make_conversation(session)
    with assert_announces(database, report.id) as session:
        reassign_conversations(session, duplicate, member)
    with assert_announces(database, report.id) as session:
        erase_volunteers(session, [member])


def test_change_of_leader_is_announced_except_for_board_meeting(database: Database) -> None:
    duplicate = uuid4()
    member = uuid4()
    with database.transaction() as session:
        activity, meeting = (session.get_one(Activity, make_activity(session).id) for _ in range(2))
        activity.leader_id = duplicate
        meeting.leader_id = duplicate
        meeting.board_only = True
    with assert_announces(database, activity.id) as session:
        reassign_leader(session, duplicate, member)
    with assert_announces(database, activity.id) as session:
        release_leaders(session, [member])
