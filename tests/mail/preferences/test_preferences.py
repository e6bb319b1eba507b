from datetime import timedelta
from uuid import uuid4

import pytest
from sqlalchemy.orm import Session

from infra.core.errors import TooManyRequests
from infra.localisation import clock
from services.mail.preferences.preferences import Choice, save_preferences
from tests.mail.factories import published_data
from tests.support.limits import allow_once


def test_only_changed_choices_about_mailings_are_published(session: Session) -> None:
    person_id = uuid4()
    for wanted in (True, False, False, True):
        save_preferences(session, person_id, {"mailings": wanted, "reminders": not wanted})
    events = published_data(session, "mailing_choice_changed")
    assert [event["wanted"] for event in events] == [False, True]


def test_later_choice_has_later_time_despite_a_slow_clock(session: Session) -> None:
    ahead = clock.now() + timedelta(minutes=1)
    row = Choice(person_id=uuid4(), name="mailings", wanted=True, version=2, changed_at=ahead)
    session.add(row)
    save_preferences(session, row.person_id, {"mailings": False})
    assert row.changed_at > ahead


def test_opting_in_is_limited_but_opting_out_is_not(
    session: Session, monkeypatch: pytest.MonkeyPatch
) -> None:
    allow_once(monkeypatch)
    person_id = uuid4()
    save_preferences(session, person_id, {"mailings": False})
    save_preferences(session, person_id, {"mailings": True})
    save_preferences(session, person_id, {"mailings": False, "calls": True})

    with pytest.raises(TooManyRequests):
        save_preferences(session, person_id, {"mailings": True})
