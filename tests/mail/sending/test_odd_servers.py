"""The sender against mail servers that misbehave."""

import smtplib
import socketserver
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import suppress

import pytest
from eventlet.green import socket as green_socket

from services.mail.sending import smtp
from tests.mail.office import Office, with_smtp

SENT, DEFERRED = ("sent", None), ("waiting", "deferred")


class Conversation(socketserver.StreamRequestHandler):
    """One connection. The server's `interfere` can replace the reply to a command."""

    def handle(self) -> None:
        self.accepted, self.recipient = 0, b""
        self.wfile.write(b"220 Hej\r\n")
        for line in self.rfile:
            command = line[:4].upper()
            if command == b"RCPT":
                self.recipient = line
            reply = self.server.interfere(self, command)
            if reply == b"":
                return
            if reply is None and command == b"DATA":
                self.wfile.write(b"354 Go on\r\n")
                while self.rfile.readline() not in (b".\r\n", b""):
                    pass
                self.accepted += 1
                self.server.recipients.append(self.recipient)
            self.wfile.write((reply or b"250 OK") + b"\r\n")


Interference = Callable[[Conversation, bytes], bytes | None]
"""Returns a reply, an empty one to hang up, or None for the usual one."""


@pytest.fixture
def serve(office: Office) -> Iterator[Callable[[Interference], list[bytes]]]:
    """Send the office's mail to an odd server, and return the recipients that it accepts."""
    with socketserver.TCPServer(("127.0.0.1", 0), Conversation) as server:
        threading.Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        url = f"smtp+plain://127.0.0.1:{server.server_address[1]}"
        office.settings = with_smtp(office.settings, url)

        def start(interfere: Interference) -> list[bytes]:
            server.interfere, server.recipients = interfere, []
            return server.recipients

        yield start
        server.shutdown()


@pytest.mark.parametrize("reply", [b"", b"421 Too many messages", b"452 Too many messages"])
def test_message_limit_per_connection_is_not_an_outage(office: Office, serve, reply: bytes) -> None:
    accepted = serve(lambda talk, _: reply if talk.accepted == 2 else None)
    people = [office.person() for _ in range(5)]
    office.write()
    assert office.send()
    assert {office.state_of(each) for each in people} == {SENT}
    assert len(accepted) == 5


@pytest.mark.parametrize(
    ("command", "reply", "state"),
    [
        (b"RCPT", b"421 Try later", DEFERRED),
        (b"RCPT", b"", DEFERRED),
        (b"RCPT", b"Nonsense\r\n250 OK", DEFERRED),
        (b"RCPT", b"999 Nonsense", DEFERRED),
        (b"DATA", b"", DEFERRED),
        (b"DATA", b"250 OK", DEFERRED),
        (b"DATA", b"452 Disk full", DEFERRED),
        (b"DATA", b"554 No", ("failed", "refused")),
    ],
)
def test_failing_recipient_does_not_block_others(
    office: Office, serve, command: bytes, reply: bytes, state: tuple[str, str]
) -> None:
    accepted = serve(lambda talk, at: reply if at == command and b"odd" in talk.recipient else None)
    odd = office.person("odd")
    office.write()
    office.others.people.clear()
    other = office.person()
    office.write()
    office.others.people[odd.person_id] = odd
    for _ in range(2):
        office.send()
    assert (office.state_of(odd), office.state_of(other), len(accepted)) == (state, SENT, 1)


def test_endless_reply_times_out(office: Office, serve, monkeypatch: pytest.MonkeyPatch) -> None:
    def drip(talk: Conversation, _: bytes) -> bytes:
        with suppress(OSError):
            for _ in range(500):
                talk.wfile.write(b"250-Wait\r\n")
                time.sleep(0.01)
        return b"250 OK"

    serve(drip)
    monkeypatch.setattr(smtplib, "socket", green_socket)
    with pytest.raises(smtp.ServerDown), smtp.open_transport(office.settings, 0.2):
        pass
