from datetime import date
from uuid import UUID

from sqlalchemy import JSON, ColumnElement, ForeignKey, String, false, or_, true
from sqlalchemy.orm import Mapped, mapped_column

from infra.core.errors import Conflict
from infra.database.idempotent_create import Editable
from infra.domain.date_checks import check_not_before, check_not_future
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.vocabulary import ELECTED_OFFICE

UNIT_KINDS_OF_ROLE = {
    key: role.expected_in for key, role in PROGRAMME.roles.items() if role.expected_in
}
"""Maps each required role to the kinds of unit that should fill it."""


REQUIRED_ROLES = tuple(UNIT_KINDS_OF_ROLE)
"""The roles that units must fill, such as chair. A vacancy flags the unit as needing support."""


class Period:
    """Mixin for rows with a start date and an optional end date.

    If a member's departure or merge ended the row, `departure_or_merge_on` is the date of that
    departure or merge, so that undoing it can find the row and reopen it. In a mentorship, it can
    also be the date of a move.
    `original_ended_on` is an end that a departure, reported late, has replaced with an earlier one.
    """

    started_on: Mapped[date]
    ended_on: Mapped[date | None]
    departure_or_merge_on: Mapped[date | None]
    original_ended_on: Mapped[date | None]

    def end(self, on: date) -> bool:
        """End the period on the given day. Returns False if it already ended on that day."""
        if self.ended_on == on:
            return False
        if self.ended_on is not None:
            raise Conflict(
                "already_ended", "It has already ended, on another day. The first day stays."
            )
        check_not_future("ended_on", on)
        check_not_before("ended_on", on, self.started_on, "it started")
        self.ended_on = on
        return True


class HeldRole(Period, Editable):
    """A role, such as treasurer, or a volunteer task that a member holds in a unit.

    `single_role` is set for a position that only one member can hold at a time. `first` marks the
    member's first role. `grade` and `experience` say how the role went. If `is_start_known` is
    false, `started_on` is the day on which the role was imported. `veteran` marks an imported role
    that may be over six months old, so that nobody knows whether the member was trained for it.

    `elected` is copied from the programme at the appointment, so that all the role's events agree.
    `term_changes` has the days of `RoleTermChanged` in ISO format, and `is_expiry_published` is
    true while the latest of them is an expiry.

    `transferred_on` is the day of the member's transfer that ended the role, for undoing that.
    """

    __tablename__ = "held_role"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    member_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"))
    unit: Mapped[str] = mapped_column(String(64))
    role: Mapped[str] = mapped_column(String(40))
    title: Mapped[str | None] = mapped_column(String(80))
    sphere: Mapped[str | None] = mapped_column(String(10))
    area: Mapped[str | None] = mapped_column(String(80))
    question: Mapped[str | None] = mapped_column(String(80))
    task_id: Mapped[UUID | None]
    single_role: Mapped[str | None] = mapped_column(String(255))
    mandate_until: Mapped[date | None]
    elected: Mapped[bool | None]
    term_changes: Mapped[list[str] | None] = mapped_column(JSON(none_as_null=True))
    is_expiry_published: Mapped[bool] = mapped_column(server_default=false())
    first: Mapped[bool]
    days_since_joined: Mapped[int | None]
    grade: Mapped[int | None]
    experience: Mapped[str | None] = mapped_column(String(1000))
    voided: Mapped[bool] = mapped_column(server_default=false())
    revision: Mapped[int | None]
    is_start_known: Mapped[bool] = mapped_column(server_default=true())
    veteran: Mapped[bool | None]
    transferred_on: Mapped[date | None]

    @classmethod
    def elected_condition(cls) -> ColumnElement[bool]:
        """SQL condition: the role is filled by election, has not ended, and has a valid term."""
        valid_term_condition = or_(cls.mandate_until.is_(None), cls.mandate_until >= clock.today())
        by_election_condition = cls.elected.is_not(None) | (cls.role == ELECTED_OFFICE)
        return by_election_condition & cls.ended_on.is_(None) & valid_term_condition
