"""The settings for sending mail. docs/operating/mail.md explains them."""

import re
from dataclasses import dataclass, field
from datetime import timedelta
from email.headerregistry import Address
from email.utils import parseaddr
from typing import NamedTuple
from urllib.parse import unquote, urlsplit

from environs import Env

from infra.core.errors import ConfigError
from infra.programme.current import PROGRAMME
from infra.validation.origins import PROTECTED_ORIGIN

SMTP_PORTS = {"smtp": 587, "smtps": 465, "smtp+plain": 25}
DEFAULT_NAME = PROGRAMME.root.name
IMAP_PORTS = {"imaps": 993}
ASCII_ADDRESS = re.compile(r"[\w+-]+(\.[\w+-]+)*@[\w-]+(\.[\w-]+)*", re.ASCII)
DEFAULT_RATE = 100
MAX_RATE = 10_000
RATE = re.compile(r"([0-9]{1,9})(?:/(s|min|h|d))?")
PERIODS = {"min": timedelta(minutes=1), "h": timedelta(hours=1), "d": timedelta(days=1)}


class Quota(NamedTuple):
    messages: int
    period: timedelta


@dataclass(frozen=True)
class MailServer:
    """The connection settings of an SMTP or IMAP server. `folder` is the IMAP mailbox."""

    scheme: str
    host: str
    port: int
    user: str | None
    password: str = field(repr=False)
    folder: str


@dataclass(frozen=True)
class MailSettings:
    """The settings for sending mail. Without `smtp`, messages go to a local Maildir.

    `rate` is messages per second per process, and 0 pauses sending. All replicas share `quota`.
    """

    smtp: MailServer | None
    sender: Address
    rate: int
    quota: Quota | None
    bounce_address: Address | None
    bounce_mailbox: MailServer | None
    operator: Address | None = None
    """The e-mail address that gets the alerts of `samtal watch`."""

    @property
    def party(self) -> str:
        """The default party name in outgoing mail, used until the party has saved its own name."""
        return self.sender.display_name or DEFAULT_NAME


def read_mail_settings(env: Env, smtp_url: str | None, bounce_url: str | None) -> MailSettings:
    """Read the mail settings. Raises ConfigError if they are invalid or incomplete."""
    sender = _read_address(env, "SAMTAL_MAIL_FROM")
    bounce_address = _read_address(env, "SAMTAL_BOUNCE_ADDRESS")
    if smtp_url and sender is None:
        raise ConfigError(
            "SAMTAL_SMTP_URL needs SAMTAL_MAIL_FROM. Write it as Name <hello@party.example>"
        )
    if smtp_url and not re.fullmatch(PROTECTED_ORIGIN + "/?", env.str("SAMTAL_PUBLIC_URL", "")):
        raise ConfigError(
            "SAMTAL_SMTP_URL needs a SAMTAL_PUBLIC_URL that begins with https://, for the "
            "links in messages. Write it as https://samtal.party.example, or http://localhost:8000"
        )
    if bool(bounce_url) != (bounce_address is not None):
        raise ConfigError(
            "SAMTAL_BOUNCE_URL and SAMTAL_BOUNCE_ADDRESS go together: set both, or neither"
        )
    rate, quota = _read_rate(env)
    return MailSettings(
        smtp=_parse_server("SAMTAL_SMTP_URL", smtp_url, SMTP_PORTS),
        sender=sender or Address(DEFAULT_NAME, "samtal", "localhost"),
        rate=rate,
        quota=quota,
        bounce_address=bounce_address,
        bounce_mailbox=_parse_server("SAMTAL_BOUNCE_URL", bounce_url, IMAP_PORTS),
        operator=_read_address(env, "SAMTAL_OPERATOR_EMAIL"),
    )


def _read_rate(env: Env) -> tuple[int, Quota | None]:
    """Read a rate per second, such as `20` or `20/s`, or else a quota, such as `500/h`.

    Zero messages, as in `0/h`, gives the rate 0, which pauses sending.
    """
    match = RATE.fullmatch(env.str("SAMTAL_MAIL_RATE", str(DEFAULT_RATE)).strip())
    if match:
        messages = int(match[1])
        period = PERIODS.get(match[2])
        if messages and period:
            return DEFAULT_RATE, Quota(messages, period)
        if messages <= MAX_RATE:
            return messages, None
    raise ConfigError(
        f"SAMTAL_MAIL_RATE is not a rate. Write whole messages a second, up to {MAX_RATE}, "
        "or a quota such as 30/min, 500/h or 2000/d."
    )


def _read_address(env: Env, name: str) -> Address | None:
    text = env.str(name, "").strip()
    if not text:
        return None
    display_name, address = parseaddr(text)
    if not text.isprintable() or not ASCII_ADDRESS.fullmatch(address):
        raise ConfigError(
            f"{name} is not one address in ASCII. Write it as Name <hello@party.example>, "
            "with double quotes around a name that has a comma."
        )
    return Address(display_name, addr_spec=address)


def _parse_server(name: str, url: str | None, ports: dict[str, int]) -> MailServer | None:
    if not url:
        return None
    remedy = (
        f"Write {name} as {next(iter(ports))}://user:password@host:port, with special characters "
        f"in the password percent-encoded. The schemes are {', '.join(ports)}."
    )
    try:
        parts = urlsplit(url)
        default_port = ports[parts.scheme]
        port = parts.port or default_port
    except (ValueError, KeyError):
        # The error's own text can quote the password.
        raise ConfigError(remedy) from None
    user = unquote(parts.username or "")
    password = unquote(parts.password or "")
    if not parts.hostname or parts.query or parts.fragment:
        raise ConfigError(remedy)
    if not (user + password).isascii():
        raise ConfigError(f"The user and password of {name} must be in ASCII.")
    if user and parts.scheme == "smtp+plain":
        raise ConfigError(f"{name} would send its password unencrypted. Use smtp:// or smtps://")
    folder = unquote(parts.path.lstrip("/"))
    return MailServer(parts.scheme, parts.hostname, port, user or None, password, folder)
