"""Maintains local copies of who holds which role, from the membership service's events.

Events can arrive in any order.
"""

from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from sqlalchemy import JSON
from sqlalchemy.orm import Mapped, mapped_column

from infra.events.event import Event
from infra.programme.vocabulary import ELECTED_OFFICE
from infra.validation.fields import Text, UnitCode

VOIDED_EVENT = "membership.role_voided.v1"


@dataclass(frozen=True, kw_only=True)
class RoleData:
    role_id: UUID
    member_id: UUID
    unit: UnitCode
    role: Annotated[str, Text(1, 40)]
    revision: int = 0
    elected: bool = False


@dataclass(frozen=True, kw_only=True)
class StartedData(RoleData):
    started_on: date
    veteran: bool = False


@dataclass(frozen=True, kw_only=True)
class EndedData(RoleData):
    ended_on: date


@dataclass(frozen=True, kw_only=True)
class TermData(RoleData):
    term_changes: list[date]


def may_owe_training(data: RoleData) -> bool:
    """Whether a role event can affect who must be offered the course for elected officials.

    Only elected offices and roles marked `elected` count. A start event marked `veteran` is
    ignored: the role began long before its import, so nobody knows what its holder was offered.
    """
    is_elected = data.elected or data.role == ELECTED_OFFICE
    return is_elected and not (isinstance(data, StartedData) and data.veteran)


class RolePeriod:
    """Mixin that adds the start and end dates of a held role.

    `started_on` is None until the start event arrives. Voiding the role clears both dates and
    increases `revision`.
    """

    started_on: Mapped[date | None]
    ended_on: Mapped[date | None]
    revision: Mapped[int] = mapped_column(server_default="0")

    def apply(self, event: Event[RoleData]) -> bool:
        """Apply an event that starts, ends or voids the role, unless the event is outdated.

        Returns True if the event set the start date.
        """
        revision = event.data.revision
        if revision > self.revision:
            self.started_on = None
            self.ended_on = None
            self.revision = revision
        if revision < self.revision or event.type == VOIDED_EVENT:
            return False
        if isinstance(event.data, StartedData):
            self.started_on = event.data.started_on
        if isinstance(event.data, EndedData):
            self.ended_on = event.data.ended_on
        return isinstance(event.data, StartedData)


class ElectedPeriod(RolePeriod):
    """Mixin that also follows the days on which a role's term expired and was renewed.

    `term_changes` has those days in ISO format, as the event `role_term_changed` lists them.
    """

    term_changes: Mapped[list[str] | None] = mapped_column(JSON(none_as_null=True))

    @property
    def term_days(self) -> list[date]:
        return [date.fromisoformat(day) for day in self.term_changes or ()]

    @property
    def change_days(self) -> list[date]:
        """The days on which the result of `is_held` can change."""
        return [day for day in (self.started_on, self.ended_on, *self.term_days) if day]

    def is_held(self, day: date) -> bool:
        """Whether the role has started and not ended on `day`, and has a valid term."""
        has_started = self.started_on is not None and self.started_on <= day
        has_ended = self.ended_on is not None and self.ended_on <= day
        # Expiries and renewals alternate, beginning with an expiry.
        has_expired = sum(changed_on <= day for changed_on in self.term_days) % 2 == 1
        return has_started and not has_ended and not has_expired

    def apply(self, event: Event[RoleData]) -> bool:
        if not isinstance(event.data, TermData):
            return super().apply(event)
        # Each event lists all changes so far, so the longest list is the latest. Revisions do not
        # matter here, because correcting the role's dates leaves the list unchanged.
        if len(event.data.term_changes) > len(self.term_days):
            self.term_changes = [str(day) for day in event.data.term_changes]
        return False
