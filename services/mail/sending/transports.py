"""The two *transports*, which take finished e-mails: an SMTP server, and a local Maildir.

The server's replies can contain addresses. Errors never quote them, and refusals are redacted.
"""

import smtplib
import ssl
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager, suppress
from functools import cache
from pathlib import Path
from typing import NamedTuple, Protocol
from uuid import UUID

from infra.config import Config
from infra.config.mail_settings import MailServer
from infra.core.concurrency import time_limit
from services.mail.sending import mailbox_files
from services.mail.sending.refusals import Refusal, redact

TIMEOUT_SECONDS = 60.0
ACCEPTED = 250
ACCEPTED_FOR_FORWARDING = 251
START_CONTENT = 354  # The reply to DATA that asks for the content.
LOGIN_REQUIRED = 530


class ServerDown(OSError):
    """The mail server is unavailable. The message was not sent."""


class ConnectionExhausted(ServerDown):
    """The mail server accepts no more messages on this connection, although it handled some."""


class Envelope(NamedTuple):
    sender: str
    recipient: str
    content: bytes
    person_id: UUID | None = None
    """The member or prospect, if known. The local mailbox needs it for erasing their mail."""


class Outcome(NamedTuple):
    """The result of sending one message, such as `failed`, and the reason for it, if any."""

    state: str
    reason: str | None = None


RELAYED = Outcome("sent")
KEPT_LOCALLY = Outcome("sent", "local_mailbox")
CONNECTION_LOST = Refusal("The connection was lost.")


class Transport(Protocol):
    def send(self, envelope: Envelope, begin: Callable[[], bool]) -> Outcome | Refusal | None:
        """Send a message, or raise ServerDown.

        Calls `begin` just before handing over the content, so that the caller can record the
        attempt. If `begin` returns False, nothing is sent and the result is None.
        """


def mailbox_path(settings: Config) -> Path | None:
    """Return the Maildir that gets all messages, or None if they go to a server."""
    is_local = settings.mail.smtp is None or settings.is_demo
    return settings.home / "mailbox" if is_local else None


def has_reached_recipient(outcome: Outcome, settings: Config) -> bool:
    """Whether a sent message can be read. Only the demo shows the local mailbox to its users."""
    return outcome == RELAYED or settings.is_demo


@contextmanager
def open_transport(settings: Config, timeout: float = TIMEOUT_SECONDS) -> Iterator[Transport]:
    """Connect and log in, or raise ServerDown. `timeout` is the seconds for each reply."""
    if path := mailbox_path(settings):
        yield Maildir(path)
    elif settings.mail.smtp is not None:
        with closing(Smtp(settings.mail.smtp, settings.mail.sender.domain, timeout)) as transport:
            yield transport


class Maildir:
    def __init__(self, path: Path) -> None:
        try:
            path.mkdir(mode=0o700, exist_ok=True)
            for folder in mailbox_files.FOLDERS:
                (path / folder).mkdir(mode=0o700, exist_ok=True)
        except OSError as error:
            raise ServerDown(f"The mailbox cannot be created: {error.strerror}") from None
        self._path = path

    def send(self, envelope: Envelope, begin: Callable[[], bool]) -> Outcome | Refusal | None:
        if not begin():
            return None
        try:
            content = envelope.content.replace(b"\r\n", b"\n")
            mailbox_files.store(self._path, content, envelope.person_id)
        except OSError:
            return Refusal("The mailbox cannot be written.")
        return KEPT_LOCALLY


class _Client(smtplib.SMTP):
    """Disconnects if a reply is not valid SMTP, or times out."""

    last_code = 0  # Tells how far a mail had come when the connection was lost.

    def getreply(self) -> tuple[int, bytes]:
        with time_limit(self.timeout, TimeoutError("timed out")):
            code, reply = super().getreply()
        if not 200 <= code < 600:
            self.close()
            raise smtplib.SMTPServerDisconnected("The server does not speak SMTP.")
        self.last_code = code
        return code, reply


class _TlsClient(_Client, smtplib.SMTP_SSL):
    pass


class Smtp:
    """One connection, over which each mail takes three commands, any of which can be refused.

    MAIL names the sender, RCPT names the recipient, and DATA hands over the content.
    """

    def __init__(self, server: MailServer, own_name: str, timeout: float) -> None:
        self._is_first_mail = True
        with _as_server_down():
            self._client = _connect(server, own_name, timeout)
        try:
            with _as_server_down():
                if server.scheme == "smtp":
                    self._client.starttls(context=_tls_context())
                self._client.ehlo_or_helo_if_needed()
                if server.user:
                    self._client.login(server.user, server.password)
        except ServerDown:
            self._client.close()
            raise

    def close(self) -> None:
        with suppress(OSError):
            self._client.quit()
        self._client.close()

    def send(self, envelope: Envelope, begin: Callable[[], bool]) -> Outcome | Refusal | None:
        if not envelope.recipient.isascii() and not self._client.has_extn("smtputf8"):
            return Outcome("failed", "unsupported_address")
        refusal = self._name_sender(envelope) or self._name_recipient(envelope)
        if refusal:
            return refusal
        if not begin():
            self._reset()
            return None
        return self._send_content(envelope)

    def _name_sender(self, envelope: Envelope) -> Refusal | None:
        """Send MAIL. Only for a connection's first mail is a failure a refusal of the sender.

        Servers limit the mails per connection. A later failure therefore raises
        ConnectionExhausted, and the mail is tried again over a new connection.
        """
        options = [] if envelope.recipient.isascii() else ["SMTPUTF8"]
        down = ServerDown if self._is_first_mail else ConnectionExhausted
        with _as_server_down(down):
            code, reply = self._client.mail(envelope.sender, options)
        if code == LOGIN_REQUIRED or (code != ACCEPTED and not self._is_first_mail):
            raise down(f"The server refused the sender with {code}.")
        self._is_first_mail = False
        if code != ACCEPTED:
            return Refusal(redact(code, reply, envelope.recipient), is_of_sender=True)
        return None

    def _name_recipient(self, envelope: Envelope) -> Refusal | None:
        try:
            code, reply = self._client.rcpt(envelope.recipient)
        except OSError:
            # A refusal defers this delivery. After ServerDown, it would be first in the queue
            # again, and an address that makes the server hang up would block all mail.
            return CONNECTION_LOST
        if code == LOGIN_REQUIRED:
            raise ServerDown(f"The server answered {code}.")
        if code not in (ACCEPTED, ACCEPTED_FOR_FORWARDING):
            self._reset()
            return Refusal(redact(code, reply, envelope.recipient))
        return None

    def _send_content(self, envelope: Envelope) -> Outcome | Refusal:
        try:
            code, reply = self._client.data(envelope.content)
        except smtplib.SMTPDataError as error:
            # The server did not ask for the content, so even a 250 is a refusal.
            self._reset()
            text = error.smtp_error if isinstance(error.smtp_error, bytes) else b""
            return Refusal(redact(error.smtp_code, text, envelope.recipient), is_of_content=True)
        except OSError:
            # If the server had asked for the content, it may have got it all and sent the mail.
            may_be_sent = self._client.last_code == START_CONTENT
            self._client.close()
            return Outcome("unknown", "interrupted") if may_be_sent else CONNECTION_LOST
        if code == ACCEPTED:
            return RELAYED
        if code < 400:  # Neither an acceptance nor a refusal, so the mail may have been sent.
            self._client.close()
            return Outcome("unknown", "interrupted")
        self._reset()
        return Refusal(redact(code, reply, envelope.recipient), is_of_content=True)

    def _reset(self) -> None:
        # A lost connection is ignored here, because the next mail's first command reports it.
        with suppress(OSError):
            self._client.rset()


def _connect(server: MailServer, own_name: str, timeout: float) -> _Client:
    if server.scheme == "smtps":
        return _TlsClient(
            server.host, server.port, own_name, timeout=timeout, context=_tls_context()
        )
    return _Client(server.host, server.port, own_name, timeout=timeout)


@cache
def _tls_context() -> ssl.SSLContext:
    return ssl.create_default_context()


@contextmanager
def _as_server_down(down: type[ServerDown] = ServerDown) -> Iterator[None]:
    try:
        yield
    except smtplib.SMTPAuthenticationError as error:
        raise down(f"The server refused the login with {error.smtp_code}.") from None
    except smtplib.SMTPResponseException as error:
        raise down(f"The server answered {error.smtp_code}.") from None
    except smtplib.SMTPNotSupportedError:
        raise down("The server offers no STARTTLS, or no login. Try another port.") from None
    except ssl.SSLCertVerificationError as error:
        raise down(f"The server's certificate is not trusted: {error.verify_message}") from None
    except ssl.SSLError:
        raise down("TLS failed. Port 465 usually needs smtps://, and others smtp://.") from None
    except ConnectionRefusedError:
        raise down("Nothing answers at the server's host and port.") from None
    except OSError as error:
        raise down(str(error) or type(error).__name__) from None
