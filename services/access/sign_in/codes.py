"""Sign-in with a mailed code.

A request creates a SignInCode row for an e-mail address. The code itself is not stored, but is
computed from the row's id and a secret key, both when it is mailed and when it is checked.

The rate limits count per client, which is an IP address, and per e-mail address. `AddressOwners` is
membership's answer about an e-mail address: its blind index, and the members who have it.
"""

from dataclasses import dataclass
from datetime import timedelta
from functools import partial
from typing import Annotated
from uuid import UUID, uuid4

from sqlalchemy import LargeBinary, String
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.config import Config
from infra.contracts.languages import DEFAULT_LANGUAGE, Language
from infra.contracts.sign_in import AddressOwners, SecretMessage
from infra.domain.mailed_codes import LIFETIME, MailedCode, TypedCode, clean_address, try_code
from infra.localisation import clock
from infra.security.link_tokens import digest
from infra.validation.text_fields import PatternText
from services.access.sessions.browsers import Cookie
from services.access.sessions.limits import Limit, client_address, keyed_hash


class SignInCode(MailedCode):
    """A mailed sign-in code, with hashes of the e-mail address and of the browser's cookie."""

    __tablename__ = "sign_in_code"

    address: Mapped[str] = mapped_column(String(64))
    browser: Mapped[bytes] = mapped_column(LargeBinary)


Address = Annotated[
    str,
    PatternText(
        r"[^@\s]+@[^@\s]+\Z",
        "Write an e-mail address, such as anna@example.se.",
        254,
        clean_address,
        metadata={"example": "anna@example.se"},
    ),
]


@dataclass(frozen=True, kw_only=True)
class CodeRequest:
    email: Address
    language: Language = DEFAULT_LANGUAGE


@dataclass(frozen=True, kw_only=True)
class VerifyRequest:
    """A typed sign-in code. `member_id` chooses among members who share the e-mail address."""

    email: Address
    code: TypedCode
    member_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class NamedMember:
    member_id: UUID
    name: str


@dataclass(frozen=True, kw_only=True)
class VerifyResponse:
    """The result of entering a sign-in code.

    If `is_signed_in` is false, several `people` share the e-mail address. Send the code again with
    the id of one of them.
    """

    is_signed_in: bool
    people: list[NamedMember]


COOKIE = Cookie("samtal_code")

CLIENT_LIMIT = Limit("codes of a client", 60, timedelta(minutes=10))
"""How many sign-in codes one IP address may request. It is high, as a meeting may share Wi-Fi.

The routes count this limit and GUESS_LIMIT themselves, before they call any other service.
"""

DAILY_CLIENT_LIMIT = Limit("codes of a client in a day", 500, timedelta(days=1))

GUESS_LIMIT = Limit("typed codes of a client", 300, timedelta(minutes=10))

CLIENT_LIMITS_PER_ADDRESS = (
    Limit("codes of a client for an address in an hour", 5, timedelta(hours=1)),
    Limit("codes of a client for an address in a day", 10, timedelta(days=1)),
)

ADDRESS_LIMIT = Limit("codes of an address", 10, timedelta(hours=1))
"""The hourly limit on sign-in codes to one e-mail address, from all IP addresses together."""


def count_request(session: Session, settings: Config, mailbox: AddressOwners) -> None:
    """Count a request for a sign-in code against the other limits, even for a non-member."""
    ip_address = client_address()
    DAILY_CLIENT_LIMIT.count(session, settings, ip_address)
    for limit in CLIENT_LIMITS_PER_ADDRESS:
        limit.count(session, settings, f"{ip_address} {mailbox.blind_index}")
    ADDRESS_LIMIT.count(session, settings, mailbox.blind_index)


def create_code(
    session: Session,
    settings: Config,
    cookie: str,
    mailbox: AddressOwners,
    language: Language = DEFAULT_LANGUAGE,
) -> SecretMessage:
    """Store a request from the browser with `cookie`, and return the message with its code."""
    row = SignInCode(
        id=uuid4(), sent_at=clock.now(), address=mailbox.blind_index, browser=digest(cookie)
    )
    session.add(row)
    hash_with_key = partial(keyed_hash, settings)
    return SecretMessage(
        id=row.id,
        kind="sign_in_code",
        email=mailbox.email,
        language=language,
        secret=row.code(hash_with_key),
        expires_at=row.sent_at + LIFETIME,
    )


def try_sign_in_code(
    session: Session, settings: Config, cookie: str, mailbox: AddressOwners, typed: str
) -> SignInCode | None:
    """Return the e-mail address's pending code that equals `typed`, or count a wrong guess.

    A code allows five attempts. Any browser may make the first four, but the fifth needs the
    `cookie` of the browser that asked for the code. Otherwise a stranger who knows Anna's e-mail
    address could keep her from signing in, by typing five wrong codes.
    """
    address_condition = SignInCode.address == mailbox.blind_index
    same_browser_condition = SignInCode.browser == digest(cookie)
    hash_with_key = partial(keyed_hash, settings)
    return try_code(
        session,
        SignInCode,
        typed,
        hash_with_key,
        where=address_condition,
        own_condition=same_browser_condition,
    )
