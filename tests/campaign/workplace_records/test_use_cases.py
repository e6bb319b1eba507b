"""Tests for renaming and deleting a workplace."""

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.errors import Conflict
from infra.organisation.units import load_tree
from services.campaign.conversation_counts.workplaces_reached import workplaces_reached
from services.campaign.conversations.void import void_conversation
from services.campaign.workplace_records import use_cases
from services.campaign.workplaces.models import Workplace
from tests.campaign.factories.activities import make_activity
from tests.campaign.factories.campaigns import TODAY, log_todays_report, make_workplace

pytestmark = pytest.mark.frozen(today=TODAY)


@pytest.fixture
def harbour(session: Session) -> Workplace:
    make_workplace(session, "Hamnen")
    return session.scalars(select(Workplace)).one()


def test_rename_keeps_reports_and_own_activities(session: Session, harbour: Workplace) -> None:
    tree = load_tree(session)
    log_todays_report(session, workplace="Hamnen", count=3)
    own, other = (make_activity(session, place="Hamnen", unit=unit) for unit in ("1280", "1281"))

    use_cases.rename_workplace(session, tree, harbour, "Hamnen, Malmö")

    [reached] = workplaces_reached(session, tree, "SE", TODAY.year).by_workplace
    assert (reached.name, reached.conversations, reached.last_held_on) == (harbour.name, 3, TODAY)
    assert (own.place, other.place) == ("Hamnen, Malmö", "Hamnen")
    [activity] = use_cases.describe_workplace(session, tree, harbour, "SE").activities
    assert activity.id == own.id
    assert use_cases.describe_workplace(session, tree, harbour, "1280-rosengard").activities == []


def test_rename_to_taken_name_is_refused(session: Session, harbour: Workplace) -> None:
    make_workplace(session, "Skolan", "0180")

    with pytest.raises(Conflict, match="0180 has a workplace of that name"):
        use_cases.rename_workplace(session, load_tree(session), harbour, "Skolan")


def test_workplace_is_deleted_only_without_reports(session: Session, harbour: Workplace) -> None:
    report_id = log_todays_report(session, workplace="Hamnen")
    with pytest.raises(Conflict, match="has reports"):
        use_cases.delete_workplace(session, harbour)

    void_conversation(session, report_id, "mistake")
    use_cases.delete_workplace(session, harbour)

    assert session.scalars(select(Workplace)).all() == []
