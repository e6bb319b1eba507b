from datetime import date, datetime, timedelta
from uuid import UUID

from sqlalchemy import JSON, String
from sqlalchemy.orm import Mapped, mapped_column

from infra import clock
from infra.database import Base, BigKey, Instant
from infra.database.idempotent_create import Replayable
from infra.errors import Conflict

VOID_REASONS = ("mistake", "duplicate", "withdrawn")
UNNAMED = ""
"""The volunteer of a report without `logged_by`."""

REQUEST_FIELDS = ("unit", "arena", "held_on", "count", "campaign_id", "topics", "workplace")


class Conversation(Replayable):
    """A report of `count` conversations in one unit on one day. It never says with whom.

    `logged_by` is an opaque reference to the volunteer. `logger_changed` is set when the volunteer
    was merged or erased, so that the reference differs from the request's. `corrects` is the id of
    the voided report that this one replaces. Conversations that a visit or a tally reported name it
    in `door_report_id`, and count in the `round` of the area `area_id`.

    `topics` only identify a replay: nothing shows them, and they are empty in an area. The topics
    are counted under `topic_group`, as `TopicCount`.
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
    logged_at: Mapped[datetime] = mapped_column(Instant)
    voided_at: Mapped[datetime | None] = mapped_column(Instant)
    void_reason: Mapped[str | None] = mapped_column(String(20))
    corrects: Mapped[UUID | None]
    logger_changed: Mapped[bool | None]
    area_id: Mapped[UUID | None]
    round: Mapped[int | None]
    door_report_id: Mapped[UUID | None]
    topic_group: Mapped[UUID | None]

    @property
    def online(self) -> bool:
        return self.arena == "online"

    def is_replay(self, report: object) -> bool:
        """Whether `report` created this one."""
        # A phone goes on sending the volunteer's old reference.
        names = REQUEST_FIELDS if self.logger_changed else (*REQUEST_FIELDS, "logged_by")
        return all(getattr(self, name) == getattr(report, name) for name in names)

    def void(self, reason: str | None) -> bool:
        """Returns whether the report was valid until now."""
        if self.voided_at is None:
            self.voided_at = clock.now()
            self.void_reason = reason
            return True
        if self.void_reason != reason:
            raise Conflict(
                "The conversation was voided before, for another reason. The first reason stays."
            )
        return False


class Participation(Base):
    """The conversations of one volunteer in one unit in a campaign.

    With a row per volunteer, reports that arrive together do not wait for each other's lock.
    """

    __tablename__ = "participation"

    campaign_id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)
    volunteer: Mapped[str] = mapped_column(String(64), primary_key=True)
    conversations: Mapped[int]


class TopicCount(Base):
    """The conversations of a group of reports that touched a topic.

    The reports of one assignment and day that arrive on one day are a group, so no row says which
    door had which topic. Each report without an area is a group of its own.
    """

    __tablename__ = "group_topic"

    topic_group: Mapped[UUID] = mapped_column(primary_key=True)
    topic: Mapped[str] = mapped_column(String(50), primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    month: Mapped[date]
    logged_on: Mapped[date]
    conversations: Mapped[int]


class LateReport(Base):
    """A change in the past week that begins on `week`. Inserting a row needs no lock."""

    __tablename__ = "late_report"

    id: Mapped[int] = mapped_column(BigKey, primary_key=True)
    week: Mapped[date]


def monday_of(day: date) -> date:
    return day - timedelta(days=day.weekday())
