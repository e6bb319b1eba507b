from datetime import date
from uuid import UUID

from sqlalchemy import JSON, ColumnElement, ForeignKey, LargeBinary, String, Text, false, or_
from sqlalchemy.orm import Mapped, mapped_column

from infra import context
from infra.database import Base, BigKey
from infra.errors import Conflict, Forbidden, invalid
from infra.organisation.tree import Tree
from infra.validation.date_checks import check_not_before, check_not_future
from services.membership.checks import check_open_unit

STATUSES = ("member", "left", "erased", "merged")
HOME_KINDS = ("branch", "association", "club")
"""The kinds of unit that members belong to."""


class Member(Base):
    """A current or former member, with their latest membership. See also `field_rules.py`.

    `joined_unit` is the unit they joined on `joined_on`. `unit` is their current unit, and
    `moved_on` is the day of their latest transfer. `previous_left_on` is the end of the previous
    membership.

    `personal` holds the encrypted fields, and is empty once the member is erased. `digest` is a
    hash of the registration request. Columns ending in `_mark` are blind indexes. Only the member's
    own unit can see a `protected` member's personal data.

    If a unit-scoped token set the member's identifying details, `identified_by` is that token's
    unit. `registered_by` is the subject of the token that registered the member.

    `revision` increases with each correction. Memberships that ended on or before
    `unpublished_until` were imported from another register, and have no published events.
    `imported_on` is the day when an import created the record.
    """

    __tablename__ = "member"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    joined_unit: Mapped[str] = mapped_column(String(64))
    status: Mapped[str] = mapped_column(String(10))
    joined_on: Mapped[date]
    source: Mapped[str] = mapped_column(String(20))
    recruited_by: Mapped[str | None] = mapped_column(String(64))
    identified_by: Mapped[str | None] = mapped_column(String(64))
    registered_by: Mapped[str | None] = mapped_column(Text)
    prospect_id: Mapped[UUID | None]
    moved_on: Mapped[date | None]
    left_on: Mapped[date | None]
    leave_reason: Mapped[str | None] = mapped_column(String(20))
    previous_left_on: Mapped[date | None]
    paid_until: Mapped[date | None]
    merged_into: Mapped[UUID | None]
    revision: Mapped[int | None]
    unpublished_until: Mapped[date | None]
    imported_on: Mapped[date | None]
    interests: Mapped[list[str]] = mapped_column(JSON)
    competences: Mapped[list[str]] = mapped_column(JSON)
    protected: Mapped[bool] = mapped_column(server_default=false())
    personal: Mapped[bytes] = mapped_column(LargeBinary)
    digest: Mapped[bytes | None] = mapped_column(LargeBinary)
    personal_number_mark: Mapped[bytes | None] = mapped_column(LargeBinary, deferred=True)
    name_email_mark: Mapped[bytes | None] = mapped_column(LargeBinary, deferred=True)
    name_phone_mark: Mapped[bytes | None] = mapped_column(LargeBinary, deferred=True)
    email_mark: Mapped[bytes | None] = mapped_column(LargeBinary, deferred=True)
    phone_mark: Mapped[bytes | None] = mapped_column(LargeBinary, deferred=True)
    name_birth_mark: Mapped[bytes | None] = mapped_column(LargeBinary, deferred=True)
    member_number_mark: Mapped[bytes | None] = mapped_column(LargeBinary, deferred=True)

    @classmethod
    def is_current(cls) -> ColumnElement[bool]:
        """SQL condition: the status is "member", written so that SQLite avoids the status index."""
        return cls.status.not_in([status for status in STATUSES if status != "member"])

    @classmethod
    def is_visible(cls) -> ColumnElement[bool]:
        """Build a filter for members whose identity the caller may see."""
        return or_(~cls.protected, cls.unit == context.current().unit)

    @property
    def is_hidden(self) -> bool:
        """Whether the member's identity is hidden from the caller.

        Always False in jobs and commands, which have no caller.
        """
        return self.protected and context.current().unit not in (None, self.unit)

    def check_visible(self) -> None:
        if self.is_hidden:
            raise Forbidden("Only the member's own unit can do this to a protected identity.")

    def is_published(self, left_on: date | None) -> bool:
        """Whether events were published for the membership that ended on `left_on`, or is open."""
        return left_on is None or self.unpublished_until is None or left_on > self.unpublished_until

    @property
    def reason(self) -> str | None:
        """The reason for leaving. Responses use this name for `leave_reason`."""
        return self.leave_reason

    def leave(self, left_on: date, reason: str) -> bool:
        """End the membership. Return False if it already ended with this date and reason."""
        if self.status != "member":
            if (self.left_on, self.leave_reason) != (left_on, reason):
                raise Conflict(
                    "The member left on another day or for another reason. Send a correction."
                )
            return False
        self.check_leave_day(left_on)
        self.status, self.left_on, self.leave_reason = "left", left_on, reason
        return True

    def move(self, tree: Tree, unit: str, on: date) -> None:
        if self.status != "member":
            raise Conflict("Former members cannot be transferred.")
        if self.unit == unit:
            raise Conflict("The member already belongs to this unit.")
        self._check_day("on", on)
        check_open_unit(tree, unit, HOME_KINDS)
        self.unit, self.moved_on = unit, on

    def rejoin(self, tree: Tree, unit: str, joined_on: date, source: str) -> None:
        """Start a new membership for a former member.

        The reason for leaving is not checked, because readmission is a human decision.
        """
        if self.status != "left" or self.left_on is None:
            raise Conflict("Only former members can rejoin.")
        check_not_future("joined_on", joined_on)
        check_not_before("joined_on", joined_on, self.left_on, "the member left")
        check_open_unit(tree, unit, HOME_KINDS)
        self.status, self.previous_left_on = "member", self.left_on
        self.unit = self.joined_unit = unit
        self.joined_on, self.source = joined_on, source
        self.moved_on = self.left_on = self.leave_reason = self.paid_until = None

    def check_home(self, tree: Tree) -> None:
        """Raise Conflict if the member's unit is closed. Call this before restoring a member."""
        if not tree.check_known(self.unit).open:
            raise Conflict("The member's unit has closed. Reopen the unit first.")

    def check_leave_day(self, left_on: date) -> None:
        self._check_day("left_on", left_on)
        if left_on == self.previous_left_on:
            raise invalid("left_on", "The previous membership ended on this day. Use a later one.")

    def _check_day(self, field: str, day: date) -> None:
        check_not_future(field, day)
        check_not_before(field, day, self.joined_on, "the member joined")
        if self.moved_on is not None:
            check_not_before(field, day, self.moved_on, "the member's last transfer")


class PastMembership(Base):
    """An earlier membership of a member who rejoined. `number` starts at 1."""

    __tablename__ = "past_membership"

    member_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"), primary_key=True)
    number: Mapped[int] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    source: Mapped[str] = mapped_column(String(20))
    joined_on: Mapped[date]
    left_unit: Mapped[str] = mapped_column(String(64))
    left_on: Mapped[date]
    reason: Mapped[str] = mapped_column(String(20))


class Transfer(Base):
    """A member's move to another unit. Moves on the same day are ordered by id."""

    __tablename__ = "transfer"

    id: Mapped[int] = mapped_column(BigKey, primary_key=True, autoincrement=True)
    member_id: Mapped[UUID] = mapped_column(ForeignKey("member.id"))
    from_unit: Mapped[str] = mapped_column(String(64))
    to_unit: Mapped[str] = mapped_column(String(64))
    on: Mapped[date]
