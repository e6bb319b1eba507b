from contextlib import AbstractContextManager
from datetime import date, datetime
from uuid import UUID

from sqlalchemy import JSON, String
from sqlalchemy.orm import Mapped, mapped_column

from infra.core.error_codes import ConflictCode
from infra.core.errors import Conflict
from infra.database import Base, UtcDateTime
from infra.database.idempotent_create import Replayable, matches_request
from infra.domain.revisions import Revisable
from infra.localisation import clock

VOID_REASONS = ("mistake", "duplicate", "withdrawn")
UNNAMED = ""
"""The value that stands in for the volunteer when a conversation report has no `logged_by`."""


class Conversation(Replayable, Revisable):
    """A report of one or more conversations with anonymous voters, in one unit on one day.

    `logged_by` is a `PersonReference` to the volunteer. `logger_changed` is set if a member merge
    or erasure changed that reference. `corrects` is the id of the voided report that this one
    replaces, and that report has this one's id in `corrected_by`.

    For door-knocking, `door_report_id` is the door visit, or the day's totals for an area, that the
    report was created from. `area_id` and `round` are copied from there.

    `topics` is used only to recognise retried requests. It is never shown, and is empty for reports
    from an area. Topic statistics are stored in the `TopicCount` rows with this `topic_group`.
    """

    __tablename__ = "conversation"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    arena: Mapped[str] = mapped_column(String(20))
    held_on: Mapped[date]
    count: Mapped[int]
    campaign_id: Mapped[UUID | None]
    topics: Mapped[list[str]] = mapped_column(JSON)
    logged_by: Mapped[str | None] = mapped_column(String(64))
    workplace: Mapped[str | None] = mapped_column(String(200))
    logged_at: Mapped[datetime] = mapped_column(UtcDateTime)
    voided_at: Mapped[datetime | None] = mapped_column(UtcDateTime)
    void_reason: Mapped[str | None] = mapped_column(String(20))
    corrects: Mapped[UUID | None]
    corrected_by: Mapped[UUID | None]
    logger_changed: Mapped[bool | None]
    # The member who was named in the report, while they are merged into `logged_by`.
    recorded_for: Mapped[UUID | None]
    area_id: Mapped[UUID | None]
    round: Mapped[int | None]
    door_report_id: Mapped[UUID | None]
    topic_group: Mapped[UUID | None]
    # Identifies the canvass in which a phone made the report.
    canvass_started_at: Mapped[datetime | None] = mapped_column(UtcDateTime)

    @property
    def online(self) -> bool:
        return self.arena == "online"

    def is_replay(self, report: object) -> bool:
        """Return whether `report` is a replay of the request that created this row."""
        # Ignore `logged_by` if a merge or an erasure changed it, because the phone still sends the
        # old value.
        return matches_request(self, report, without=["logged_by"] if self.logger_changed else [])

    def void(self, reason: str | None) -> bool:
        """Void the report. Return False if it was already voided.

        Raises Conflict if it was voided for a different reason.
        """
        if self.voided_at is None:
            self.voided_at = clock.now()
            self.void_reason = reason
            return True
        if self.void_reason != reason:
            raise self._replaced_error("already_recorded") or Conflict(
                "already_recorded",
                "The conversation was voided before, for another reason. The first reason stays.",
            )
        return False

    def guard_revision(self, revision: str | None) -> AbstractContextManager[None]:
        """Like any record's guard, but the refusal of a corrected report names its replacement."""
        is_stale = revision not in (None, self.revision)
        if is_stale and (conflict := self._replaced_error("stale_revision")):
            raise conflict
        return super().guard_revision(revision)

    def check_not_voided(self) -> None:
        """Raise Conflict if the report no longer counts, and name its replacement if it has one."""
        if self.voided_at is not None:
            raise self._replaced_error("conversation_voided") or Conflict(
                "conversation_voided",
                "The report was voided, so it cannot be corrected. Somebody may have reported its "
                "conversations again, so check the day's reports before you log them.",
            )

    def check_not_replaced(self) -> None:
        """Raise Conflict if the report was corrected, since its replacement still counts."""
        if conflict := self._replaced_error("already_recorded"):
            raise conflict

    def _replaced_error(self, code: ConflictCode) -> Conflict | None:
        if self.corrected_by is None:
            return None
        conflict = Conflict(
            code,
            "The report has been replaced by the one in `corrected_by`. Read that report, and "
            "correct or void it if it is wrong. A new report would count the conversations twice.",
        )
        conflict.more["corrected_by"] = self.corrected_by
        return conflict


class Participation(Base):
    """The number of conversations per campaign, unit and volunteer.

    Each volunteer has a separate row, so concurrent reports do not wait for the same row lock.
    """

    __tablename__ = "participation"

    campaign_id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    volunteer: Mapped[str] = mapped_column(String(64), primary_key=True)
    conversations: Mapped[int]


class TopicCount(Base):
    """The number of conversations about one topic in a group of reports.

    Reports are grouped by area assignment, conversation date and logging date. Grouping hides which
    topic was raised at which door. A report without an area forms its own group.
    """

    __tablename__ = "topic_count"

    topic_group: Mapped[UUID] = mapped_column(primary_key=True)
    topic: Mapped[str] = mapped_column(String(50), primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    month: Mapped[date]
    logged_on: Mapped[date]
    conversations: Mapped[int]
