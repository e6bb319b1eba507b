from datetime import timedelta
from uuid import uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.events.event import Event
from infra.localisation import clock
from samtal.backup.finish_restore import mark_restored
from services.mail.automatic import participants, scheduled, use_cases
from services.mail.automatic.schemas import (
    ActivitySeatData,
    JoinedData,
    SessionMemberData,
    SessionReleaseData,
)
from services.mail.messages.deliveries import Delivery
from services.mail.messages.models import Message
from services.mail.messages.priorities import OTHER_VISITOR, URGENT
from services.mail.texts.kinds import CONFIRMATION, RELEASED, SEAT
from tests.mail.factories import membership_event


def joined(days_ago: int = 0, **changes) -> Event[JoinedData]:
    values = {"member_id": uuid4(), "joined_on": clock.today() - timedelta(days=days_ago)}
    return membership_event("member_joined", JoinedData(**values | changes))


def welcomed(session: Session) -> list:
    return list(session.scalars(select(Delivery.addressee_id)))


def test_only_recent_first_memberships_are_welcomed(session: Session) -> None:
    recent = joined(30)
    use_cases.queue_welcomes(session, [joined(31), joined(4000), joined(revision=1), recent])
    use_cases.queue_welcomes(session, [joined(imported=True)])
    assert welcomed(session) == [recent.data.member_id]


def test_rejoin_is_welcomed_once_despite_corrections(session: Session) -> None:
    rejoin = {"member_id": uuid4(), "previous_left_on": clock.today() - timedelta(days=400)}
    use_cases.queue_welcomes(
        session, [joined(revision=1, **rejoin), joined(2, revision=2, **rejoin)]
    )
    assert welcomed(session) == [rejoin["member_id"]]


def test_imported_rejoin_is_not_welcomed_when_it_is_published_again(session: Session) -> None:
    rejoin = {"member_id": uuid4(), "previous_left_on": clock.today() - timedelta(days=400)}
    use_cases.queue_welcomes(session, [joined(imported=True, **rejoin)])
    use_cases.queue_welcomes(session, [joined(revision=1, **rejoin)])
    assert welcomed(session) == []


def test_redelivered_event_creates_one_delivery(session: Session) -> None:
    event = joined()
    seat = SessionMemberData(session_id=uuid4(), member_id=uuid4())
    for _ in range(2):
        use_cases.queue_welcomes(session, [event, event._replace(id=uuid4())])
        participants.notify_participant(session, event._replace(data=seat), SEAT, seat.member_id)
    assert len(welcomed(session)) == 2


@pytest.mark.parametrize(
    ("id_field", "priority"), [("member_id", URGENT), ("prospect_id", OTHER_VISITOR)]
)
def test_only_a_guests_confirmation_uses_the_public_forms_share(
    session: Session, id_field: str, priority: int
) -> None:
    person_id = uuid4()
    seat = ActivitySeatData(activity_id=uuid4(), **{id_field: person_id})
    event = membership_event("signup_recorded", seat)
    participants.notify_participant(session, event, CONFIRMATION, person_id)
    assert session.scalar(select(Delivery.priority)) == priority


def test_release_published_again_creates_one_delivery(session: Session) -> None:
    ids = {"session_id": uuid4(), "member_id": uuid4()}
    for changes in (2, 2, 4):
        event = membership_event("seat_released", SessionReleaseData(**ids, seat_changes=changes))
        participants.notify_participant(session, event, RELEASED, ids["member_id"])
    assert len(welcomed(session)) == 2


def test_events_from_before_database_or_restore_send_nothing(session: Session) -> None:
    use_cases.queue_welcomes(session, [joined()._replace(time="2026-01-01T00:00:00Z")])
    before_restore = joined()
    mark_restored(session)
    use_cases.queue_welcomes(session, [before_restore])
    assert welcomed(session) == []


def test_occasion_gets_one_reminder_for_each_planned_day(session: Session) -> None:
    ids = [uuid4()]
    today = clock.today()
    for day in (today, today, today + timedelta(days=7)):
        scheduled.queue_reminders(session, "campaign", ids, day)
    assert len(session.scalars(select(Message)).all()) == 2


def test_reminders_skip_nights_and_day_of_restore(session: Session, travel) -> None:
    assert scheduled.reminder_day(session) == clock.today() + timedelta(days=1)
    mark_restored(session)
    assert scheduled.reminder_day(session) is None
    travel(hours=16)
    assert scheduled.reminder_day(session) is None
    travel(hours=8)
    assert scheduled.reminder_day(session) == clock.today() + timedelta(days=1)
