from datetime import timedelta
from uuid import uuid4

from sqlalchemy.orm import Session

from infra.localisation import clock
from services.mail.choices.preferences import Choice, save_choices
from tests.mail.factories import published_data


def test_only_changed_choices_about_mailings_are_published(session: Session) -> None:
    person_id = uuid4()
    for wanted in (True, False, False, True):
        save_choices(session, person_id, {"mailings": wanted, "reminders": not wanted})
    events = published_data(session, "mailing_choice_changed")
    assert [event["wanted"] for event in events] == [False, True]


def test_later_choice_has_later_time_despite_a_slow_clock(session: Session) -> None:
    ahead = clock.now() + timedelta(minutes=1)
    row = Choice(person_id=uuid4(), name="mailings", wanted=True, version=2, changed_at=ahead)
    session.add(row)
    save_choices(session, row.person_id, {"mailings": False})
    assert row.changed_at > ahead
