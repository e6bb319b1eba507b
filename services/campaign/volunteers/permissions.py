"""Volunteers have tokens for their own areas and reports alone."""

from datetime import date

from infra import clock
from infra.errors import Forbidden, invalid
from infra.security.auth import Caller, LinkSession


def phone_session(caller: Caller) -> LinkSession | None:
    """The caller's session, if the caller is a phone on a volunteer's link."""
    return caller.session if is_volunteer(caller) else None


def check_day(caller: Caller, field: str, day: date) -> None:
    """Invalid, naming `field`, if a phone did not have its link on that day."""
    if (link := phone_session(caller)) is None:
        return
    first, last = clock.day_of(link.opened_at), clock.day_of(link.until)
    if not first <= day <= last:
        message = f"Your link is for {first} to {last}. Ask an officer about other days."
        raise invalid(field, message)


def check_reference(caller: Caller, field: str, reference: str | None) -> None:
    """Invalid, naming `field`, if a volunteer names somebody else."""
    if is_volunteer(caller) and reference not in (None, caller.subject):
        raise invalid(field, "Volunteers can only name themselves. Use your token's subject.")


def check_own(caller: Caller, reference: str | None) -> None:
    """Forbidden if a volunteer changes what has the reference of somebody else."""
    if is_volunteer(caller) and reference != caller.subject:
        raise Forbidden("The token is for your own areas and reports only.")


def is_volunteer(caller: Caller) -> bool:
    return "campaign:write" not in caller.scopes
