"""Validates dates in requests. Each check raises Invalid with the field's name."""

from datetime import date

from infra.core.errors import invalid
from infra.localisation import clock


def check_not_future(field: str, day: date | None) -> None:
    if day is not None and day > clock.today():
        raise invalid(field, "The day is in the future. Use today's date or an earlier one.")


def check_not_before(field: str, day: date | None, first: date, event: str) -> None:
    """Raise Invalid if `day` is earlier than the earliest allowed date, `first`.

    `event` completes the error message "The day is before ...". An example is "the member joined".
    """
    if day is not None and day < first:
        raise invalid(field, f"The day is before {event}. Use a later day.")
