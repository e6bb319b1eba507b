"""The daily limit on what a person can repeat."""

from datetime import timedelta
from uuid import uuid4

import pytest
from sqlalchemy import select

from infra.core.errors import TooManyRequests
from infra.database import Database
from infra.database.attempts import Attempt, count_own_action, delete_expired_attempts
from infra.localisation import clock
from tests.support.limits import allow_once


def test_limit_is_for_one_person_one_action_and_one_day(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    allow_once(monkeypatch)
    person_id = uuid4()
    now = clock.now()
    monkeypatch.setattr(clock, "now", lambda: now)
    with database.transaction() as session:
        count_own_action(session, "sign_up", person_id)
        with pytest.raises(TooManyRequests) as refusal:
            count_own_action(session, "sign_up", person_id)
        assert refusal.value.headers["Retry-After"] == "86400"
        count_own_action(session, "enrol", person_id)
        count_own_action(session, "sign_up", uuid4())

        monkeypatch.setattr(clock, "now", lambda: now + timedelta(days=1))
        count_own_action(session, "sign_up", person_id)
        delete_expired_attempts(session)
        assert len(session.scalars(select(Attempt)).all()) == 1
