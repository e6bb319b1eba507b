from types import SimpleNamespace

import pytest

from infra.core.errors import Unavailable
from services.mail.automatic.entrypoints import AutomaticMailEntrypoints
from services.mail.sending.preparation import prepare_messages
from tests.mail.harness import MailHarness
from tests.support.job_runs import run_job

pytestmark = pytest.mark.slow


def test_course_reminder_is_sent_once_while_campaign_is_down(
    mail_harness: MailHarness, smtp
) -> None:
    def occasions_on(source: str, day: object) -> list:
        if source == "campaign":
            raise Unavailable
        return (
            [mail_harness.lookups.details.id]
            if day == mail_harness.lookups.details.starts_on
            else []
        )

    seated = mail_harness.person()
    waiting = mail_harness.person()
    mail_harness.lookups.waiting.add(waiting.person_id)
    lookups = SimpleNamespace(occasions_on=occasions_on)
    service = SimpleNamespace(database=mail_harness.database, lookups=lambda: lookups)
    for _ in range(2):
        assert run_job(lambda: AutomaticMailEntrypoints.remind_participants(service)) == [
            Unavailable
        ]
        prepare_messages(mail_harness.database, mail_harness.lookups)
        mail_harness.send()
    assert [mail.subject for mail in smtp.received(seated.email)] == ["Påminnelse: Skolan"]
    assert not smtp.received(waiting.email)
