"""A real mail server on loopback. It runs in a process of its own, since it uses asyncio.

The start of a recipient's address chooses what the server does:

- `nobody`: refuses it for good, as an unknown user.
- `blocked`: refuses it for good, by policy.
- `later`: refuses it for now, the first time.
- `hang`: stores the message, and never replies.
- `cut`: stores the message, and closes the connection. `cutonce` does so only the first time.
"""

import asyncio
import email
import email.policy
import json
import socket
import ssl
import subprocess
import sys
from dataclasses import dataclass, field
from datetime import UTC, datetime
from email.message import EmailMessage
from ipaddress import ip_address
from pathlib import Path
from typing import Any, NamedTuple

from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

USER = "samtal"
PASSWORD = "p@ss word"
LOGIN = "samtal:p%40ss%20word"
ACCEPTED = "250 Queued"


class Received(NamedTuple):
    """A message with its envelope."""

    sender: str
    recipient: str
    raw: bytes

    @property
    def email(self) -> EmailMessage:
        return email.message_from_bytes(self.raw, policy=email.policy.default)

    @property
    def subject(self) -> str:
        return str(self.email["Subject"])

    @property
    def text(self) -> str:
        return self.email.get_body(("plain",)).get_content().replace("\r\n", "\n")

    @property
    def calendar(self) -> str | None:
        """The calendar file, with its lines unfolded."""
        files = [attachment.get_content() for attachment in self.email.iter_attachments()]
        return files[0].replace("\r\n ", "") if files else None


@dataclass
class SmtpServer:
    """`tls` is None, `starttls` or `smtps`. With TLS the server needs a login.

    It can be stopped and started again on the same port, and keeps what it has received.
    """

    folder: Path
    port: int
    tls: str | None = None
    utf8: bool = True
    host: str = "127.0.0.1"
    process: subprocess.Popen[bytes] | None = None
    _received: list[Received] = field(default_factory=list)
    _offset: int = 0

    @property
    def certificate(self) -> Path:
        return self.folder / "certificate.pem"

    @property
    def env(self) -> dict[str, str]:
        """The settings with which Samtal sends to this server."""
        scheme = {
            None: "smtp+plain://",
            "starttls": f"smtp://{LOGIN}@",
            "smtps": f"smtps://{LOGIN}@",
        }
        return {
            "SAMTAL_SMTP_URL": f"{scheme[self.tls]}{self.host}:{self.port}",
            "SAMTAL_MAIL_FROM": "Exempelpartiet <hej@party.example>",
            "SAMTAL_PUBLIC_URL": "https://samtal.party.example",
            **({"SSL_CERT_FILE": str(self.certificate)} if self.tls else {}),
        }

    def start(self) -> "SmtpServer":
        self.folder.mkdir(parents=True, exist_ok=True)
        (self.folder / "received").touch()
        if self.tls and not self.certificate.exists():
            create_certificate(self.folder, self.host)
        options = json.dumps([str(self.folder), self.port, self.tls, self.utf8, self.host])
        # With -P, the modules beside this file do not hide the standard library's.
        command = [sys.executable, "-P", __file__, options]
        self.process = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        assert self.process.stdout.readline() == b"ready\n"
        return self

    def stop(self) -> None:
        if self.process is not None:
            self.process.kill()
            self.process.communicate()
            self.process = None

    def received(self, recipient: str | None = None) -> list[Received]:
        """Return the accepted messages, oldest first."""
        with (self.folder / "received").open("rb") as lines:
            lines.seek(self._offset)
            for line in lines:
                if line.endswith(b"\n"):
                    sender, to, content = json.loads(line)
                    self._received.append(Received(sender, to, content.encode("latin-1")))
                    self._offset += len(line)
        return [mail for mail in self._received if recipient in (None, mail.recipient)]

    def __enter__(self) -> "SmtpServer":
        return self.start()

    def __exit__(self, *_: object) -> None:
        self.stop()


def create_certificate(folder: Path, host: str = "127.0.0.1") -> None:
    """Write `key.pem` and a self-signed `certificate.pem`, which is valid on any test's clock."""
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name.from_rfc4514_string("CN=mail")
    addresses = x509.SubjectAlternativeName([x509.IPAddress(ip_address(host))])
    certificate = (
        x509.CertificateBuilder()
        .subject_name(name)
        .issuer_name(name)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(datetime(2000, 1, 1, tzinfo=UTC))
        .not_valid_after(datetime(2999, 1, 1, tzinfo=UTC))
        .add_extension(addresses, critical=False)
        .sign(key, SHA256())
    )
    private = key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
    (folder / "key.pem").write_bytes(private)
    (folder / "certificate.pem").write_bytes(certificate.public_bytes(Encoding.PEM))


class Handler:
    def __init__(self, folder: Path) -> None:
        self._file = (folder / "received").open("ab", buffering=0)
        self._deferred: set[str] = set()
        self._cut_once: set[str] = set()

    async def handle_RCPT(self, _server, _session, envelope, address: str, _options) -> str:  # noqa: N802
        if address.startswith("nobody"):
            return f"550 5.1.1 <{address}>: User unknown"
        if address.startswith("blocked"):
            return f"554 5.7.1 <{address}>: Relay access denied"
        if address.startswith("later") and address not in self._deferred:
            self._deferred.add(address)
            return f"451 4.7.1 <{address}>: Greylisted"
        envelope.rcpt_tos.append(address)
        return "250 OK"

    async def handle_DATA(self, server, _session, envelope) -> str:  # noqa: N802
        (recipient,) = envelope.rcpt_tos
        line = [envelope.mail_from, recipient, envelope.content.decode("latin-1")]
        self._file.write(json.dumps(line).encode() + b"\n")
        if recipient.startswith("hang"):
            await asyncio.Event().wait()
        if recipient.startswith("cut") and recipient not in self._cut_once:
            if recipient.startswith("cutonce"):
                self._cut_once.add(recipient)
            server.transport.abort()
        return ACCEPTED


async def _serve(folder: Path, port: int, tls: str | None, utf8: bool, host: str) -> None:
    from aiosmtpd.smtp import SMTP, AuthResult  # noqa: PLC0415

    def authenticate(*arguments: Any) -> AuthResult:
        is_known = tuple(arguments[-1]) == (USER.encode(), PASSWORD.encode())
        return AuthResult(success=is_known, handled=False)

    context = None
    options = {"enable_SMTPUTF8": utf8, "hostname": "mail"}
    if tls:
        context = ssl.create_default_context(ssl.Purpose.CLIENT_AUTH)
        context.load_cert_chain(folder / "certificate.pem", folder / "key.pem")
        options |= {"authenticator": authenticate, "auth_required": True}
        options |= {"tls_context": context} if tls == "starttls" else {"auth_require_tls": False}
    handler = Handler(folder)
    loop = asyncio.get_running_loop()
    await loop.create_server(
        lambda: SMTP(handler, **options),
        sock=socket.create_server((host, port)),
        ssl=context if tls == "smtps" else None,
    )
    print("ready", flush=True)
    # The server ends with the process that started it.
    await loop.run_in_executor(None, sys.stdin.read)


if __name__ == "__main__":
    import logging
    import warnings

    logging.disable()
    warnings.simplefilter("ignore")
    path, *rest = json.loads(sys.argv[1])
    asyncio.run(_serve(Path(path), *rest))
