"""Who gets how much of the sending quota, and what its state reveals."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from datetime import timedelta
from unittest.mock import Mock
from uuid import uuid4

import pytest
from environs import Env

from infra.config.mail_settings import read_mail_settings
from infra.contracts.sign_in import MailStatusRequest
from infra.core.errors import ConfigError
from infra.localisation import clock
from services.mail.sending import entrypoints
from services.mail.texts.kinds import KINDS
from tests.mail.automatic.sign_in_mail import queue_sign_in_mail
from tests.mail.harness import MailHarness
from tests.mail.sending.odd_server import Conversation
from tests.mail.sending.scripted_relay import (
    HOUR,
    Limit,
    pause_of,
    set_quota,
    states,
    write,
    write_as,
)
from tests.servers import PostgresServer
from tests.support.databases import clone_database, new_database

pytestmark = pytest.mark.slow

DAY = timedelta(days=1)


def waiting_kinds(mail_harness: MailHarness) -> set[str]:
    """Return those of some typical kinds that the quota holds back."""
    kinds = ("mailing", "subscription", "joining", "role_invitation", "sign_in_code")
    return {kind for kind in kinds if pause_of(mail_harness, KINDS[kind].priority)}


def test_each_priority_has_room_after_the_less_important(
    mail_harness: MailHarness, script_smtp, run
) -> None:
    accepted = script_smtp(Limit(99))
    set_quota(mail_harness, 20, DAY)
    totals = {"mailing": 14, "subscription": 15, "joining": 16, "address_changed": 18}
    for kind, total in totals.items():
        write_as(mail_harness, total - len(accepted) + 1, kind)
        run(1)
        assert len(accepted) == total, kind
    run(2 * 86400, 86400)
    assert states(mail_harness) == {"sent": 22}


def test_members_code_changes_nothing_that_a_stranger_can_see(
    mail_harness: MailHarness, script_smtp, run
) -> None:
    accepted = script_smtp(Limit(99))
    set_quota(mail_harness, 10)
    # This leaves room for exactly one more mail.
    write_as(mail_harness, 8, "confirmation")
    run(1)
    waiting_before = waiting_kinds(mail_harness)

    queue_sign_in_mail(mail_harness, mail_harness.person())
    run(1)

    assert len(accepted) == 9
    assert waiting_kinds(mail_harness) == waiting_before
    write_as(mail_harness, 1, "confirmation")
    run(1)
    assert len(accepted) == 10


def test_time_of_renewal_does_not_reveal_a_members_code(
    mail_harness: MailHarness, script_smtp, run
) -> None:
    script_smtp(Limit(99))
    set_quota(mail_harness, 10)
    queue_sign_in_mail(mail_harness, mail_harness.person())
    run(60, 60)
    write(mail_harness, 12)
    mailed_at = clock.now()
    run(60, 60)
    assert pause_of(mail_harness).until == mailed_at + HOUR


def test_codes_are_sent_when_the_quota_is_used_up(
    mail_harness: MailHarness, script_smtp, run
) -> None:
    accepted = script_smtp(Limit(99))
    set_quota(mail_harness, 2)
    write(mail_harness, 2)
    run(1)
    assert len(accepted) == 1
    for _ in range(3):
        queue_sign_in_mail(mail_harness, mail_harness.person())
    run(1)
    assert len(accepted) == 4


@pytest.mark.parametrize("kind", ["subscription", "signature_code"])
def test_flood_of_forms_leaves_room_for_joining_and_other_mail(
    mail_harness: MailHarness, script_smtp, run, kind: str
) -> None:
    accepted = script_smtp(Limit(99))
    set_quota(mail_harness, 20, DAY)
    write_as(mail_harness, 25, kind)
    run(1)
    assert len(accepted) == 3

    write_as(mail_harness, 25, "joining")
    run(1)
    assert len(accepted) == 6
    assert waiting_kinds(mail_harness) == {"subscription", "joining"}

    for other_kind in ("address_changed", "role_invitation", "mailing"):
        write_as(mail_harness, 1, other_kind)
    run(1)
    assert len(accepted) == 9


def test_backlog_from_public_forms_expires(mail_harness: MailHarness, script_smtp, run) -> None:
    script_smtp(Limit(99))
    set_quota(mail_harness, 20, DAY)
    write_as(mail_harness, 10, "subscription")
    run(16 * 86400, 8 * 86400)
    assert states(mail_harness) == {"sent": 3, "failed": 7}


def test_public_status_is_stopped_only_for_the_codes_that_wait(
    mail_harness: MailHarness, script_smtp, run, monkeypatch: pytest.MonkeyPatch
) -> None:
    def stopped_purposes() -> set[str]:
        get_status = entrypoints.SendingEntrypoints.internal_get_code_status
        service = Mock(settings=mail_harness.settings, database=mail_harness.database)
        return {
            purpose
            for purpose in entrypoints.PRIORITY_OF_PURPOSE
            if get_status(service, MailStatusRequest(purpose=purpose)).is_stopped
        }

    monkeypatch.setattr(entrypoints, "_probe", Mock(is_refused=lambda _: False))
    script_smtp(Limit(99))
    set_quota(mail_harness, 20, DAY)
    write_as(mail_harness, 3, "subscription")
    run(1)
    assert stopped_purposes() == {"signature", "newcomer_address"}
    write_as(mail_harness, 3, "joining")
    run(1)
    assert stopped_purposes() == {"signature", "newcomer_address", "joining"}
    write_as(mail_harness, 12, "confirmation")
    run(1)
    assert stopped_purposes() == {"signature", "newcomer_address", "joining", "address"}


def test_concurrent_sender_counts_the_claimed_batch(
    mail_harness: MailHarness, script_smtp, run
) -> None:
    def look_meanwhile(_: Conversation, command: bytes) -> None:
        if command == b"MAIL":
            pauses.append(pause_of(mail_harness).reason)

    pauses: list[str] = []
    script_smtp(look_meanwhile)
    set_quota(mail_harness, 5)
    write(mail_harness, 9)
    run(1)
    assert pauses == ["quota"] * 3


def test_replicas_share_the_quota_and_the_pause(
    mail_harness: MailHarness, script_smtp, run, databases: PostgresServer
) -> None:
    def send_together(seconds: int) -> None:
        with ThreadPoolExecutor(4) as replicas:
            [*replicas.map(MailHarness.send, [mail_harness] * 4)]
        run(seconds, seconds)

    url = clone_database(databases, f"mail_{uuid4().hex[:12]}", "mail")
    with closing(new_database(url, "mail")) as mail_harness.database:
        accepted = script_smtp(limit := Limit(45))
        set_quota(mail_harness, 58)
        write(mail_harness, 60)
        send_together(3601)
        assert len(accepted) == 40
        send_together(60)
        assert len(accepted) == 45
        assert pause_of(mail_harness).reason == "refusing"
        limit.messages = 99
        # A delivery that several replicas tried waits longer for its next attempt.
        send_together(1800)
        send_together(1)
        assert states(mail_harness) == {"sent": 60}
        assert len(accepted) == 60


def test_mailing_that_waits_for_the_quota_does_not_expire(
    mail_harness: MailHarness, script_smtp, run
) -> None:
    script_smtp(Limit(99))
    set_quota(mail_harness, 2, timedelta(days=1))
    write(mail_harness, 10)
    run(10 * 86400, 86400)
    assert states(mail_harness) == {"sent": 10}


@pytest.mark.parametrize(
    ("text", "rate", "quota"),
    [("7", 7, None), ("7/s", 7, None), ("0/h", 0, None), ("500/h", 100, (500, HOUR))],
)
def test_rate_is_read_with_its_period(monkeypatch, text: str, rate: int, quota: object) -> None:
    monkeypatch.setenv("SAMTAL_MAIL_RATE", text)
    settings = read_mail_settings(Env(), None, None)
    assert settings.rate == rate
    assert settings.quota == quota


@pytest.mark.parametrize("text", ["0.5", "-1", "10001", "5/week", "/h"])
def test_invalid_rate_names_the_remedy(monkeypatch, text: str) -> None:
    monkeypatch.setenv("SAMTAL_MAIL_RATE", text)
    with pytest.raises(ConfigError, match=r"SAMTAL_MAIL_RATE.*500/h"):
        read_mail_settings(Env(), None, None)
