from datetime import timedelta
from uuid import uuid4

from sqlalchemy.orm import Session

from infra import clock
from services.mail.choices.preferences import Choice, publish_older_choices, save_choices
from tests.mail.factories import published_data


def test_choices_of_an_earlier_version_are_published_once(session: Session) -> None:
    row = Choice(
        person_id=uuid4(), name="mailings", wanted=False, version=1, changed_at=clock.now()
    )
    session.add(row)
    assert [publish_older_choices(session) for _ in range(2)] == [True, False]
    save_choices(session, row.person_id, {"mailings": True, "reminders": False})
    assert not publish_older_choices(session)

    row.wanted, row.version = False, 3  # The earlier version does this after a rollback.
    assert publish_older_choices(session)

    events = published_data(session, "mailing_choice_changed")
    assert [each["wanted"] for each in events] == [False, True, False]


def test_later_choice_has_later_time_despite_a_slow_clock(session: Session) -> None:
    ahead = clock.now() + timedelta(minutes=1)
    row = Choice(person_id=uuid4(), name="mailings", wanted=True, version=2, changed_at=ahead)
    session.add(row)
    save_choices(session, row.person_id, {"mailings": False})
    assert row.changed_at > ahead
