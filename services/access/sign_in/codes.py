"""Sign-in with a mailed code."""

import secrets
from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import datetime, timedelta
from typing import Annotated
from uuid import UUID, uuid4

from marshmallow.validate import Regexp
from sqlalchemy import JSON, LargeBinary, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import clock
from infra.config import Config
from infra.correspondence.languages import DEFAULT_LANGUAGE, Language
from infra.correspondence.sign_in import AddressOwners, SecretMessage
from infra.database import Base, Instant
from infra.errors import TooManyRequests
from infra.security.mailed_codes import (
    MAX_ATTEMPTS,
    WRONG_GUESSES,
    TypedCode,
    digits_of,
    format_code,
)
from infra.security.url_keys import digest, new_key
from infra.validation.fields import Text
from services.access.sessions.browsers import Cookie
from services.access.sessions.limits import Limit, client_address


class SignInCode(Base):
    """A mailed code. It works only in the browser that asked for it.

    `browser` is the hash of that browser's cookie. `digest` is the hash of cookie and code,
    so the database alone does not give away the code. `owners` maps the id of each member with the
    address to their `address_id`, and is empty for an unknown address.
    """

    __tablename__ = "sign_in_code"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    browser: Mapped[bytes] = mapped_column(LargeBinary)
    digest: Mapped[bytes] = mapped_column(LargeBinary)
    owners: Mapped[dict[str, str]] = mapped_column(JSON)
    attempts: Mapped[int]
    expires_at: Mapped[datetime] = mapped_column(Instant)


@dataclass(frozen=True, kw_only=True)
class CodeRequest:
    email: Annotated[
        str,
        Text(high=254, metadata={"example": "anna@example.se"}),
        Regexp(r"[^@\s]+@[^@\s]+\Z", error="Write an e-mail address, such as anna@example.se."),
    ]
    language: Language = DEFAULT_LANGUAGE


@dataclass(frozen=True, kw_only=True)
class VerifyRequest:
    """`member_id` chooses among the members who share the address."""

    code: TypedCode
    member_id: UUID | None = None


@dataclass(frozen=True, kw_only=True)
class NamedMember:
    member_id: UUID
    name: str


@dataclass(frozen=True, kw_only=True)
class VerifyResponse:
    """Unless `is_signed_in`, send the code again with the id of one of the `people`."""

    is_signed_in: bool
    people: list[NamedMember]


COOKIE = Cookie("samtal_code")

LIFETIME = timedelta(minutes=15)
"""Mail scanners can delay a message by ten minutes."""

CLIENT_LIMIT = Limit("codes of a client", 60, timedelta(minutes=10))
"""A whole meeting can share one network address."""

CLIENT_LIMITS_PER_ADDRESS = (
    Limit("codes of a client for an address in an hour", 5, timedelta(hours=1)),
    Limit("codes of a client for an address in a day", 10, timedelta(days=1)),
)

ADDRESS_LIMIT = Limit("codes of an address", 10, timedelta(hours=1))
"""One client cannot fill it, and it is free again an hour after an attack."""


def count_request(session: Session, settings: Config, address: AddressOwners) -> AddressOwners:
    """Return the address, as an unknown one if it has had its codes.

    Only the client's own requests raise TooManyRequests, or that would tell when a member asked.
    """
    for limit in CLIENT_LIMITS_PER_ADDRESS:
        limit.count(session, settings, f"{client_address()} {address.mark}")
    try:
        ADDRESS_LIMIT.count(session, settings, address.mark)
    except TooManyRequests:
        return replace(address, email=None, owners=[])
    return address


def create_code(
    session: Session, cookie: str, address: AddressOwners, language: Language = DEFAULT_LANGUAGE
) -> tuple[str, SecretMessage]:
    """Return the browser's cookie, and the message with a new code.

    The browser's earlier codes keep working, since their mail may be late.
    """
    cookie = cookie if _open_codes(session, cookie) else new_key()
    code, expires_at = format_code(secrets.token_bytes()), clock.now() + LIFETIME
    stored = SignInCode(
        id=uuid4(),
        browser=digest(cookie),
        digest=digest(cookie + digits_of(code)),
        owners={str(each.member_id): str(each.address_id) for each in address.owners},
        attempts=0,
        expires_at=expires_at,
    )
    session.add(stored)
    return cookie, SecretMessage(
        id=stored.id,
        kind="sign_in_code",
        email=address.email,
        language=language,
        secret=code,
        expires_at=expires_at,
    )


def try_code(session: Session, cookie: str, code: str) -> tuple[SignInCode | None, int]:
    """Return the matching code, or None and how many attempts are left. Commit in both cases.

    Every other code of the browser loses an attempt, since the guess was tried on it too.
    """
    codes, match = _open_codes(session, cookie), None
    for each in codes:
        if each.owners and secrets.compare_digest(each.digest, digest(cookie + digits_of(code))):
            match = each
        else:
            each.attempts += 1
    if match is None:
        WRONG_GUESSES.inc(len(codes))
    return match, max((MAX_ATTEMPTS - each.attempts for each in codes), default=0)


def _open_codes(session: Session, cookie: str) -> Sequence[SignInCode]:
    query = select(SignInCode).where(
        SignInCode.browser == digest(cookie),
        SignInCode.attempts < MAX_ATTEMPTS,
        SignInCode.expires_at > clock.now(),
    )
    return session.scalars(query.order_by(SignInCode.id).with_for_update()).all()
