from types import SimpleNamespace

import pytest

from infra.errors import Unavailable
from services.mail.automatic.entrypoints import AutomaticMailEntrypoints
from services.mail.sending.preparation import prepare_messages
from tests.mail.office import Office
from tests.support.job_runs import run_job

pytestmark = pytest.mark.slow


def test_course_reminder_is_sent_once_while_campaign_is_down(office: Office, smtp) -> None:
    def occasions_on(source: str, day: object) -> list:
        if source == "campaign":
            raise Unavailable
        return [office.others.details.id] if day == office.others.details.starts_on else []

    seated, waiting = office.person(), office.person()
    office.others.waiting.add(waiting.person_id)
    lookups = SimpleNamespace(occasions_on=occasions_on)
    service = SimpleNamespace(database=office.database, lookups=lambda: lookups)
    for _ in range(2):
        assert run_job(lambda: AutomaticMailEntrypoints.remind_participants(service)) == [
            Unavailable
        ]
        prepare_messages(office.database, office.others)
        office.send()
    assert [each.subject for each in smtp.received(seated.email)] == ["Påminnelse: Skolan"]
    assert not smtp.received(waiting.email)
