"""The tables of a consultation, and the rules for its status and for whom it asks.

`status` follows the clock. Every few seconds, a job catches up with it, and publishes the events:

    status     when                                 what is stored
    draft      `is_draft`                           `opens_at` and `closes_at` are placeholders
    planned    before `opens_at`                    the real `opens_at` and `closes_at`
    open       from `opens_at`                      the job sets `opened_at`, `units_at_opening`
    closed     from `closes_at`                     the job counts, and sets `closed_at`, `results`
    withdrawn  instead of being counted             `withdrawal_reason`

For a moment, a consultation can therefore be closed, but not yet counted.

The columns `answer_due_on`, `answer_text` and `answered_on` concern the board's answer to the
result. The members' own answers are in `ballots.py`.
"""

from datetime import UTC, date, datetime, timedelta
from typing import Any
from uuid import UUID

from sqlalchemy import JSON, TEXT, ForeignKey, String, false
from sqlalchemy.orm import Mapped, mapped_column, relationship

from infra.core.errors import Conflict, invalid
from infra.database import Base, UtcDateTime
from infra.database.idempotent_create import Replayable
from infra.localisation import clock
from infra.programme.tree import Tree
from services.campaign.consultations.schemas import BoardAnswer, Kind, Origin

MAX_DURATION = timedelta(days=366)
MAX_EXTENSION = timedelta(days=30)
DRAFT_LIFETIME = timedelta(days=180)
MIN_ANSWERS = 7
"""How many statements a ballot must answer, unless the consultation has fewer."""

Results = list[int | None]
"""The number of ballots, followed by the count for each option, such as [5, 3, 2].

The counts are None if fewer than five members answered. A consultation with statements has only
the first number. Read it with `Consultation.ballot_count` and `Consultation.option_counts`.
"""


class Statement(Replayable):
    """A short statement in a consultation, with which members agree or disagree.

    `origin` is `board`, `member`, `meeting` or `doors`. It never names a person. `digest` is the
    hash of the first wording, if an officer's request added the statement. It recognises a retry.
    """

    __tablename__ = "consultation_statement"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    consultation_id: Mapped[UUID] = mapped_column(ForeignKey("consultation.id"))
    position: Mapped[int]
    text: Mapped[str] = mapped_column(String(300))
    origin: Mapped[Origin] = mapped_column(String(20))
    origin_unit: Mapped[str | None] = mapped_column(String(64))
    origin_on: Mapped[date | None]
    digest: Mapped[bytes | None]


class Consultation(Replayable):
    """A question to members, with either `options` to choose from or `statements` to react to.

    `unit` is the unit that asks the question. Members of `units`, and of the units below them, can
    answer. The opening lists them all in `units_at_opening`, unless the whole party is asked.

    Closing early moves `closes_at`. So does an extension, which keeps the earlier time in
    `extended_from`.
    """

    __tablename__ = "consultation"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    question: Mapped[str] = mapped_column(String(500))
    options: Mapped[list[str]] = mapped_column(JSON)
    units: Mapped[list[str]] = mapped_column(JSON)
    # The codes of `units` and of all units below them at the opening, so that moving a unit later
    # does not change who may answer. None before the opening, and if the whole party is asked.
    units_at_opening: Mapped[list[str] | None] = mapped_column(JSON(none_as_null=True))
    opens_at: Mapped[datetime] = mapped_column(UtcDateTime)
    closes_at: Mapped[datetime] = mapped_column(UtcDateTime)
    extended_from: Mapped[datetime | None] = mapped_column(UtcDateTime)
    edited_on: Mapped[date | None]
    # A hash of the request that created the consultation, by which a retry is recognised.
    digest: Mapped[bytes | None]
    opened_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    closed_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    results: Mapped[Results | None] = mapped_column(JSON(none_as_null=True), deferred=True)
    withdrawal_reason: Mapped[str | None] = mapped_column(String(200))
    is_draft: Mapped[bool] = mapped_column(default=False, server_default=false())
    statement_result: Mapped[dict[str, Any] | None] = mapped_column(
        JSON(none_as_null=True), deferred=True
    )
    answer_due_on: Mapped[date | None]
    answer_text: Mapped[str | None] = mapped_column(TEXT)
    answered_on: Mapped[date | None]
    statements: Mapped[list[Statement]] = relationship(
        order_by=Statement.position, cascade="all, delete-orphan"
    )

    @property
    def kind(self) -> Kind:
        return "options" if self.options else "statements"

    @property
    def ballot_count(self) -> int | None:
        """How many members answered, or None until the ballots have been counted."""
        return self.results[0] if self.results else None

    @property
    def option_counts(self) -> list[int | None]:
        """How many members chose each option. Each is None until it has been published."""
        return self.results[1:] if self.results else [None] * len(self.options)

    @property
    def min_answers(self) -> int:
        """How many statements a ballot must answer."""
        return min(MIN_ANSWERS, len(self.statements))

    @property
    def board_answer(self) -> BoardAnswer | None:
        if self.answer_text is None or self.answered_on is None:
            return None
        return BoardAnswer(text=self.answer_text, answered_on=self.answered_on)

    @property
    def status(self) -> str:
        now = clock.now()
        if self.withdrawal_reason is not None:
            return "withdrawn"
        if self.is_draft:
            return "draft"
        if self.closed_at is not None or self.closes_at <= now:
            return "closed"
        return "open" if self.opens_at <= now else "planned"

    @property
    def opening(self) -> datetime:
        """The instant that decides who may answer.

        It is normally `opens_at`. If an officer schedules the consultation at 14:00 with an
        `opens_at` of 09:00, it opens at once, and `opened_at` is 14:00.
        """
        return self.opened_at or self.opens_at

    def admits(self, confirmed_at: datetime | None) -> bool:
        """Return whether a member was confirmed by the opening, which is required to answer."""
        return confirmed_at is not None and confirmed_at <= self.opening

    def require_draft(self) -> None:
        if self.status != "draft":
            raise Conflict(
                "consultation_not_draft",
                f"The consultation is {self.status}. Only a draft can be changed.",
            )

    def mark_edited(self) -> None:
        """Postpone the draft's deletion, which comes DRAFT_LIFETIME after the last edit."""
        self.edited_on = clock.today()

    def extend(self, closes_at: datetime) -> None:
        """Postpone the close. A repeated request does nothing."""
        if self.status != "open":
            raise Conflict("consultation_not_open", "Only an open consultation can be extended.")
        if self.extended_from is not None:
            if closes_at == self.closes_at:
                return
            raise Conflict("already_recorded", "A consultation can be extended only once.")
        # The members' links last only for MAX_DURATION.
        if not self.closes_at < closes_at <= self.opens_at + MAX_DURATION:
            raise invalid("closes_at", "Use a time after the close, within a year of the opening.")
        if clock.day_of(closes_at) > clock.day_of(self.closes_at) + MAX_EXTENSION:
            raise invalid("closes_at", f"Extend by at most {MAX_EXTENSION.days} days.")
        self.extended_from = self.closes_at
        self.closes_at = closes_at.astimezone(UTC)

    def withdraw(self, reason: str) -> bool:
        """Withdraw the consultation. Return False if this repeats an earlier withdrawal.

        This is possible until the results are published, even if the closing time has passed.
        """
        if self.closed_at is not None:
            raise Conflict(
                "consultation_not_open", "The consultation is closed. Its results are published."
            )
        if self.withdrawal_reason not in (None, reason):
            raise Conflict(
                "already_recorded",
                "The consultation was withdrawn for another reason. The first reason stays.",
            )
        is_new = self.withdrawal_reason is None
        self.withdrawal_reason = reason
        return is_new

    def asks(self, tree: Tree, unit: str | None) -> bool:
        """Return whether members of the unit may answer this consultation."""
        if self.units_at_opening is not None:
            return unit in self.units_at_opening
        return unit is not None and any(tree.within(unit, asked) for asked in self.units)

    def concerns(self, tree: Tree, unit: str) -> bool:
        """Return whether the consultation is relevant to the given unit.

        It is relevant to the unit that asks the question and to the units that are asked. It is
        also relevant to all their ancestors and descendants. A draft is relevant only to the unit
        that asks and its ancestors.
        """
        if self.is_draft:
            return tree.within(self.unit, unit)
        if self.asks(tree, unit):
            return True
        units = {self.unit, *self.units}
        return any(tree.within(own_unit, unit) or tree.within(unit, own_unit) for own_unit in units)


class AskedUnit(Base):
    """A unit whose members a consultation asks. Copied from its `units`, for use in queries."""

    __tablename__ = "consultation_unit"

    consultation_id: Mapped[UUID] = mapped_column(ForeignKey("consultation.id"), primary_key=True)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
