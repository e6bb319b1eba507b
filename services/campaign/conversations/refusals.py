"""The causes for which a report is refused, which the volunteer's page explains."""

from typing import Literal

from infra.core.errors import Invalid

Cause = Literal[
    "area_changed",
    "campaign_ended",
    "daily_limit",
    "door_counted",
    "other",
    "outside_link",
    "taken_back",
    "unit_closed",
]


class ReportRefused(Invalid):
    """An Invalid error for one field, which also knows its cause.

    The field does not tell the cause. For example, `visited_at` is blamed both if the area had been
    taken back and if its campaign had ended.
    """

    def __init__(self, cause: Cause, field: str, message: str) -> None:
        super().__init__(message, {field: [message]})
        self.cause = cause
