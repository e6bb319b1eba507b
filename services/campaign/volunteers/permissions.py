"""Volunteers have tokens for their own areas and reports alone."""

from datetime import date

from infra import clock
from infra.errors import Forbidden, invalid
from infra.security.auth import Caller


def check_day(caller: Caller, field: str, day: date) -> None:
    """Invalid, naming `field`, if the caller's session had ended by that day."""
    if caller.before is not None and day > clock.day_of(caller.before):
        raise invalid(field, "Your access had ended by that day. Ask for a new link.")


def check_session(caller: Caller) -> None:
    """Forbidden if the caller's session has ended: only earlier reports are accepted."""
    if caller.before is not None:
        raise Forbidden("Your access has ended. Ask for a new link.")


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
