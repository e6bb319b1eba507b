"""Lets a member subscribe to their own activities and courses in a calendar app, by secret URL."""

from collections.abc import Collection
from dataclasses import dataclass
from datetime import datetime
from typing import Annotated
from uuid import UUID

from sqlalchemy import LargeBinary, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import clock
from infra.database import Base, Instant, upsert_all
from infra.domain.correspondence.occasions import (
    HISTORY_PERIOD,
    OccasionDetails,
    OwnActivities,
    OwnActivitiesRequest,
)
from infra.errors import NotFound
from infra.security.link_tokens import digest, new_token
from infra.validation.fields import Text
from services.campaign.activities.boards import boards_of_member, is_seen_from
from services.campaign.activities.mail_lookups import details_of
from services.campaign.activities.models import Activity, Signup
from services.campaign.known_members import has_left, resolve_member_ids

WRONG_LINK = "The calendar's URL no longer works. Create a new one on your own page."


@dataclass(frozen=True, kw_only=True)
class OwnCalendarRequest:
    pass


@dataclass(frozen=True, kw_only=True)
class OwnCalendar:
    """A member's calendar subscription. `made_at` is null if the member has none.

    `address` is the calendar's secret URL path, and is returned only when it is created.
    """

    made_at: datetime | None = None
    address: Annotated[str | None, Text(high=500)] = None


class MemberCalendar(Base):
    """The secret token in the URL of a member's calendar, stored as a hash. One per member."""

    __tablename__ = "member_calendar"

    member_id: Mapped[UUID] = mapped_column(primary_key=True)
    digest: Mapped[bytes] = mapped_column(LargeBinary)
    made_at: Mapped[datetime] = mapped_column(Instant)

    @classmethod
    def describe(cls, session: Session, member_id: UUID) -> OwnCalendar:
        query = select(cls.made_at).where(cls.member_id == member_id)
        return OwnCalendar(made_at=session.scalar(query))

    @classmethod
    def replace(cls, session: Session, member_id: UUID) -> OwnCalendar:
        token, now = new_token(), clock.now()
        row = {"member_id": member_id, "digest": digest(token), "made_at": now}
        upsert_all(session, cls, [row], "digest", "made_at")
        return OwnCalendar(made_at=now, address=f"/mail/me/calendar.ics?token={token}")

    @classmethod
    def owner(cls, session: Session, token: str) -> UUID | None:
        return session.scalar(select(cls.member_id).where(cls.digest == digest(token)))

    @classmethod
    def delete_all(cls, session: Session, member_ids: Collection[UUID]) -> None:
        session.execute(delete(cls).where(cls.member_id.in_(member_ids)))

    @classmethod
    def revoke(cls, session: Session, member_id: UUID, made_before: datetime) -> None:
        session.execute(delete(cls).where(cls.member_id == member_id, cls.made_at < made_before))


def list_own_activities(session: Session, member_id: UUID) -> list[OccasionDetails]:
    """Return the activities in which the member has a seat, oldest first."""
    query = (
        select(Activity)
        .join(Signup, Signup.activity_id == Activity.id)
        .where(Signup.member_id == member_id, Signup.status == "signed_up")
        .where(Activity.starts_at >= clock.now() - HISTORY_PERIOD)
        .where(is_seen_from(boards_of_member(session, member_id)))
        .order_by(Activity.starts_at, Activity.id)
    )
    return [details_of(each) for each in session.scalars(query)]


def open_calendar(session: Session, request: OwnActivitiesRequest) -> OwnActivities:
    """Return a member's calendar. Raises NotFound for an unknown token or a former member."""
    member_id = MemberCalendar.owner(session, request.token) if request.token else request.member_id
    if member_id is not None:
        member_id = resolve_member_ids(session, [member_id])[member_id]
    if member_id is None or has_left(session, member_id):
        raise NotFound(WRONG_LINK)
    return OwnActivities(member_id=member_id, items=list_own_activities(session, member_id))
