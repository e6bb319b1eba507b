"""The time that a sign-in code takes says nothing about whom the codes before it were for."""

from dataclasses import dataclass

import pytest

from services.mail.sending import rate_limit, sender
from tests.mail.automatic.sign_in_mail import queue_sign_in_mail
from tests.mail.harness import PRIORITIES, MailHarness

pytestmark = pytest.mark.slow

RELAY_SECONDS = 0.4


@dataclass
class FakeTime:
    """A clock that moves only when the sender sleeps, or the relay takes a message."""

    seconds: float = 0.0

    def monotonic(self) -> float:
        return self.seconds

    def sleep(self, seconds: float) -> None:
        self.seconds += seconds


@pytest.mark.parametrize("is_anna_member", [True, False])
def test_own_code_waits_equally_long_behind_codes_for_anybody(
    mail_harness: MailHarness, script_smtp, monkeypatch: pytest.MonkeyPatch, is_anna_member: bool
) -> None:
    def take_time(_: object, command: bytes) -> None:
        if command == b".":
            fake_time.sleep(RELAY_SECONDS)

    fake_time = FakeTime()
    monkeypatch.setattr(sender, "time", fake_time)
    monkeypatch.setattr(rate_limit, "time", fake_time)
    accepted = script_smtp(take_time)
    code_sender = mail_harness.sender()
    bo = mail_harness.person()
    anna = mail_harness.person() if is_anna_member else None
    queue_sign_in_mail(mail_harness, bo)
    code_sender.send_batch(PRIORITIES)

    started_at = fake_time.seconds
    for person in [anna] * 5 + [bo]:
        queue_sign_in_mail(mail_harness, person)
    code_sender.send_batch(PRIORITIES)

    assert bo.email.encode() in accepted[-1]
    assert len(accepted) == (7 if is_anna_member else 2)
    assert fake_time.seconds - started_at == pytest.approx(6 * RELAY_SECONDS)
