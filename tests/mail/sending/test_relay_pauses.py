"""Refusals over time. Each `send()` uses a new sender, as after a restart."""

from collections import Counter

import pytest
from sqlalchemy import select, update

from infra.observability import outages
from infra.validation.query_strings import Paging
from services.mail.mailings.missed import list_missed, resend
from services.mail.messages.deliveries import Delivery
from services.mail.messages.models import Message
from services.mail.sending.refusals import redact
from services.mail.sending.status import Pause
from services.mail.sending.transports import ServerDown
from tests.mail.automatic.sign_in_mail import queue_sign_in_mail
from tests.mail.harness import MailHarness, activity
from tests.mail.sending.scripted_relay import (
    OPAQUE,
    QUOTA,
    UNKNOWN,
    Limit,
    pause_of,
    states,
    write,
    write_as,
)

pytestmark = pytest.mark.slow


@pytest.mark.parametrize(
    ("command", "reply"),
    [
        *((command, QUOTA) for command in (b"MAIL", b"RCPT", b"DATA", b".")),
        *((b"RCPT", reply) for reply in (UNKNOWN, OPAQUE, b"450 4.7.1 Later")),
    ],
)
def test_refusing_relay_pauses_and_everybody_gets_one_copy(
    mail_harness: MailHarness, script_smtp, run, command: bytes, reply: bytes
) -> None:
    accepted = script_smtp(limit := Limit(10, reply, command))
    write(mail_harness, 40)
    run(1800, 60)
    pause = pause_of(mail_harness)
    assert pause.reason == "refusing"
    assert pause.reply == reply.decode()
    assert states(mail_harness) == {"sent": 10, "waiting": 30}
    limit.messages = 25
    run(1800, 60)
    assert states(mail_harness) == {"sent": 25, "waiting": 15}
    limit.messages = 99
    run(600, 60)
    assert states(mail_harness) == {"sent": 40}
    assert len(accepted) == 40
    assert len(set(accepted)) == 40
    assert pause_of(mail_harness) is None
    assert mail_harness.published() == []


def test_run_of_temporary_refusals_slows_sending(
    mail_harness: MailHarness, script_smtp, run
) -> None:
    script_smtp(limit := Limit(10, b"450 4.7.1 Later"))
    write(mail_harness, 40)
    run(55)
    assert limit.refused < 20
    limit.messages = 99
    run(30)
    assert states(mail_harness) == {"sent": 40}


def test_address_deferred_for_a_week_is_listed_and_resent(
    mail_harness: MailHarness, script_smtp, run
) -> None:
    accepted = script_smtp(limit := Limit(0, b"452 4.2.2 Mailbox full"))
    write(mail_harness, 1)
    run(9 * 24 * 3600, 24 * 3600)
    with mail_harness.database.read_only() as session:
        message = session.scalars(select(Message)).one()
    [missed] = list_missed(mail_harness.database, mail_harness.lookups, message, Paging()).items
    assert missed.state == "failed"
    assert missed.reason == "expired"
    limit.messages = 1
    assert resend(mail_harness.database, mail_harness.lookups, message) == 1
    run(1)
    assert states(mail_harness) == {"sent": 1}
    assert len(accepted) == 1


def test_quota_at_the_last_recipient_loses_nothing(
    mail_harness: MailHarness, script_smtp, run
) -> None:
    script_smtp(limit := Limit(2))
    write(mail_harness, 3)
    run(24 * 3600, 3600)
    limit.messages = 99
    run(1)
    assert states(mail_harness) == {"sent": 3}


@pytest.mark.parametrize(
    ("reply", "dead", "living"),
    [(UNKNOWN, 1, 0), (UNKNOWN, 10, 0), (UNKNOWN, 10, 3), (OPAQUE, 4, 0), (OPAQUE, 10, 3)],
)
def test_dead_addresses_stall_nothing_and_end(
    mail_harness: MailHarness, script_smtp, run, reply: bytes, dead: int, living: int
) -> None:
    accepted = script_smtp(Limit(99, reply))
    write(mail_harness, dead, "dead", "reminder")
    write(mail_harness, living)
    run(8)
    assert len(accepted) == living
    run(50)
    ended = "bounced" if reply == UNKNOWN else "failed"
    assert states(mail_harness) == Counter({"sent": living, ended: dead})
    assert pause_of(mail_harness) is None


def test_scattered_dead_addresses_end_although_retried_together(
    mail_harness: MailHarness, script_smtp, run
) -> None:
    script_smtp(Limit(99, OPAQUE))
    for _ in range(5):
        write(mail_harness, 3, "dead", "reminder")
        write(mail_harness, 1)
        mail_harness.lookups.details = activity()
        run(1)
    run(50)
    assert states(mail_harness) == {"sent": 5, "failed": 15}
    assert pause_of(mail_harness) is None


def test_greylisting_of_everybody_ends(mail_harness: MailHarness, smtp, run) -> None:
    write(mail_harness, 30, "later")
    run(120, 2)
    assert states(mail_harness) == {"sent": 30}


def test_code_and_new_message_are_tried_during_a_pause(
    mail_harness: MailHarness, script_smtp, run
) -> None:
    accepted = script_smtp(limit := Limit(0))
    write(mail_harness, 30)
    run(2400, 120)
    mail_harness.send()
    pause = pause_of(mail_harness)
    refused = limit.refused
    for _ in range(2):
        queue_sign_in_mail(mail_harness, mail_harness.person())
    run(1)
    assert limit.refused == refused + 2
    assert pause_of(mail_harness) == pause
    limit.messages = 99
    run(10)
    assert len(accepted) == 2
    write(mail_harness, 1)
    run(1)
    assert states(mail_harness) == {"sent": 33}


def test_pause_ends_when_the_clock_is_set_back(
    mail_harness: MailHarness, script_smtp, run, travel
) -> None:
    script_smtp(limit := Limit(0))
    write(mail_harness, 30)
    travel(hours=1)
    mail_harness.send()
    limit.messages = 99
    travel(hours=-1)
    mail_harness.send()
    assert states(mail_harness)["sent"] == 25


def test_unreachable_relay_is_a_pause(mail_harness: MailHarness) -> None:
    outages.mail_server().failed(ServerDown("refused"), "sender")
    assert pause_of(mail_harness) == Pause(reason="down")


def test_reply_keeps_no_part_of_an_address() -> None:
    reply = b"5.1.1 <asa.berg@hem.se>: Berg, asa.berg at hem.se unknown b+0f6b@party.example"
    assert redact(550, reply, "asa.berg@hem.se") == "550 5.1.1 at unknown"


@pytest.mark.parametrize("reply", [OPAQUE, b"550 Relaying denied"])
def test_single_refusals_add_up_to_a_pause_and_wait(
    mail_harness: MailHarness, script_smtp, run, reply: bytes
) -> None:
    accepted = script_smtp(limit := Limit(0, reply))
    for _ in range(6):
        write(mail_harness, 1)
        run(300, 60)
    assert states(mail_harness) == {"waiting": 6}
    assert pause_of(mail_harness).reason == "refusing"
    limit.messages = 99
    run(300, 60)
    assert states(mail_harness) == {"sent": 6}
    assert len(accepted) == 6


@pytest.mark.parametrize(
    ("reply", "state"), [(UNKNOWN, "bounced"), (OPAQUE, "failed"), (b"450 4.1.2 No", "waiting")]
)
def test_many_dead_addresses_stop_pausing_once_other_mail_passes(
    mail_harness: MailHarness, script_smtp, run, reply: bytes, state: str
) -> None:
    script_smtp(Limit(99, reply))
    write(mail_harness, 13, "dead")
    for _ in range(4):
        run(900, 60)
        write(mail_harness, 1)
    run(900, 60)
    assert states(mail_harness) == {"sent": 4, state: 13}
    assert pause_of(mail_harness) is None


def test_sending_again_to_bounced_addresses_is_no_pause(
    mail_harness: MailHarness, script_smtp, run
) -> None:
    script_smtp(Limit(99, UNKNOWN))
    write(mail_harness, 13, "dead")
    with mail_harness.database.transaction() as session:
        session.execute(update(Delivery).values(state="bounced", reason="no_such_address"))
        message = session.scalars(select(Message)).one()
    assert resend(mail_harness.database, mail_harness.lookups, message) == 13
    run(1)
    assert states(mail_harness) == {"bounced": 13}
    assert pause_of(mail_harness) is None


def test_refused_content_is_not_blamed_on_the_address(
    mail_harness: MailHarness, script_smtp, run
) -> None:
    script_smtp(Limit(0, b"554 Message rejected", b"."))
    write(mail_harness, 1)
    run(180, 60)
    assert states(mail_harness) == {"failed": 1}


@pytest.mark.parametrize("kind", ["joining", "signature_code", "subscription"])
def test_dead_addresses_in_public_forms_pause_nothing(
    mail_harness: MailHarness, script_smtp, run, kind: str
) -> None:
    script_smtp(Limit(99, UNKNOWN))
    write_as(mail_harness, 13, kind, "dead")
    run(1)
    assert pause_of(mail_harness) is None
    run(60, 20)
    assert states(mail_harness) == {"bounced": 13}
