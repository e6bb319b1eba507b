"""Restricts volunteer tokens to the volunteer's own areas and reports."""

from datetime import date, datetime
from hashlib import sha256

from sqlalchemy.orm import Session

from infra.core.errors import Forbidden, invalid
from infra.database import advisory_lock_by_hash
from infra.localisation import clock
from infra.security.caller import Caller, LinkSession
from services.campaign.conversations.refusals import ReportRefused


def phone_session(caller: Caller) -> LinkSession | None:
    """Return the caller's session if the caller is a volunteer who signed in with a link."""
    return caller.session if is_volunteer(caller) else None


def canvass_start(caller: Caller, made_at: datetime | None = None) -> datetime | None:
    """Return the start of a phone's canvass, unless its report was made before that.

    A phone sends its queue before it joins another canvass, but cannot if it has lost its session.
    """
    link = phone_session(caller)
    start = link.canvass_started_at if link else None
    return None if start and made_at and made_at < start else start


def check_day(caller: Caller, field: str, day: date) -> None:
    """Raise Invalid if the caller is a volunteer whose sign-in link was not valid on `day`.

    `field` is the request field to name in the error.
    """
    if (link := phone_session(caller)) is None:
        return
    first = clock.day_of(link.opened_at)
    last = clock.day_of(link.until)
    if not first <= day <= last:
        message = f"Your link is for {first} to {last}. Ask an officer about other days."
        raise ReportRefused("outside_link", field, message)


def check_reference(caller: Caller, field: str, reference: str | None) -> None:
    """Raise Invalid if the caller is a volunteer and `reference` is someone else's id.

    `field` is the request field to name in the error.
    """
    if is_volunteer(caller) and reference not in (None, caller.subject):
        raise invalid(field, "Volunteers can only name themselves. Use your token's subject.")


def check_own(caller: Caller, reference: str | None) -> None:
    """Raise Forbidden if a volunteer is not `reference`, the owner of an area or a report."""
    if is_volunteer(caller) and reference != caller.subject:
        text = "The token is for your own areas and reports only."
        raise Forbidden(text, missing_scope="campaign:write")


def is_volunteer(caller: Caller) -> bool:
    """Return whether the token lacks `campaign:write`, even if an officer or a system holds it."""
    return "campaign:write" not in caller.scopes


def lock_phone(session: Session, subject: str) -> None:
    """Take a lock so that one phone's requests run one at a time. Take it before any other lock."""
    advisory_lock_by_hash(session, sha256(subject.encode()).digest()[:8])
