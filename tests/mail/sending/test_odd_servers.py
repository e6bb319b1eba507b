"""The sender against mail servers that misbehave."""

import smtplib
import time
from contextlib import suppress

import pytest
from eventlet.green import socket as green_socket

from services.mail.sending import transports
from services.mail.sending.probe import SmtpRelayProbe
from tests.mail.harness import MailHarness
from tests.mail.sending.odd_server import Conversation

SENT = ("sent", None)
DEFERRED = ("waiting", "deferred")


@pytest.mark.parametrize("reply", [b"", b"421 Too many messages", b"452 Too many messages"])
def test_message_limit_per_connection_is_not_an_outage(
    mail_harness: MailHarness, script_smtp, reply: bytes
) -> None:
    accepted = script_smtp(lambda talk, _: reply if talk.accepted == 2 else None)
    people = [mail_harness.person() for _ in range(5)]
    mail_harness.write()
    assert mail_harness.send()
    assert {mail_harness.state_of(person) for person in people} == {SENT}
    assert len(accepted) == 5


@pytest.mark.parametrize(
    ("command", "reply"),
    [
        (b"RCPT", b"421 Try later"),
        (b"RCPT", b""),
        (b"RCPT", b"Nonsense\r\n250 OK"),
        (b"RCPT", b"999 Nonsense"),
        (b"DATA", b""),
        (b"DATA", b"250 OK"),
        (b"DATA", b"452 Disk full"),
        (b"DATA", b"554 No"),
    ],
)
def test_failing_recipient_does_not_block_others(
    mail_harness: MailHarness, script_smtp, command: bytes, reply: bytes
) -> None:
    accepted = script_smtp(
        lambda talk, at: reply if at == command and b"odd" in talk.recipient else None
    )
    odd = mail_harness.person("odd")
    mail_harness.write()
    mail_harness.lookups.people.clear()
    other = mail_harness.person()
    mail_harness.write()
    mail_harness.lookups.people[odd.person_id] = odd
    for _ in range(2):
        mail_harness.send()
    assert mail_harness.state_of(odd) == DEFERRED
    assert mail_harness.state_of(other) == SENT
    assert len(accepted) == 1


def test_endless_reply_times_out(
    mail_harness: MailHarness, script_smtp, monkeypatch: pytest.MonkeyPatch
) -> None:
    def drip(talk: Conversation, _: bytes) -> bytes:
        with suppress(OSError):
            for _ in range(500):
                talk.wfile.write(b"250-Wait\r\n")
                time.sleep(0.01)
        return b"250 OK"

    script_smtp(drip)
    monkeypatch.setattr(smtplib, "socket", green_socket)
    with (
        pytest.raises(transports.ServerDown),
        transports.open_transport(mail_harness.settings, 0.2),
    ):
        pass


@pytest.mark.parametrize(
    ("refused", "reply", "is_refused"),
    [
        (b"RCPT", None, False),
        (b"RCPT", b"550 5.1.1 User unknown", False),
        (b"RCPT", b"550 5.4.5 Daily user sending quota exceeded", True),
        (b"RCPT", b"450 4.7.1 Slow down", True),
        (b"MAIL", b"554 5.7.1 Account suspended", True),
        (b"MAIL", b"", True),
    ],
)
def test_probe_finds_a_refusing_relay_and_sends_nothing(
    mail_harness: MailHarness, script_smtp, refused: bytes, reply: bytes | None, is_refused: bool
) -> None:
    commands = []
    probe = SmtpRelayProbe()

    def interfere(_: Conversation, command: bytes) -> bytes | None:
        commands.append(command)
        return reply if command == refused else None

    script_smtp(interfere)
    assert [probe.is_refused(mail_harness.settings) for _ in range(2)] == [is_refused] * 2
    assert commands.count(b"MAIL") == 1
    assert commands.count(b"DATA") == 0
