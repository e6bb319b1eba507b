"""The address with which a calendar app follows a member's own meetings and courses."""

from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from typing import Annotated, Any
from uuid import UUID

from sqlalchemy import LargeBinary, delete, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra import clock
from infra.correspondence.occasions import OccasionDetails, OwnOccasions, OwnOccasionsRequest
from infra.database import Base, Instant, upsert_all
from infra.errors import Problem, Unavailable
from infra.formats import ical
from infra.observability import outages
from infra.security.url_keys import digest, new_key
from infra.texts import TEXTS
from infra.validation.fields import Text
from infra.validation.schema import dump, schema_of
from services.campaign.meetings.boards import boards_of_member, is_seen_from
from services.campaign.meetings.mail_lookups import details_of
from services.campaign.meetings.models import Activity, Signup

WRONG_KEY = "The address no longer works. Create a new one on your own page."
HISTORY_PERIOD = timedelta(days=365)


@dataclass(frozen=True, kw_only=True)
class OwnCalendarQuery:
    """The calendar's key, for callers without a token."""

    key: Annotated[str | None, Text(20, 100)] = None


@dataclass(frozen=True, kw_only=True)
class OwnCalendarRequest:
    pass


@dataclass(frozen=True, kw_only=True)
class OwnCalendar:
    """`made_at` is null if the member has no address.

    `address` is the path at the gateway, with the secret key. It is returned only on creation.
    """

    made_at: datetime | None = None
    address: Annotated[str | None, Text(high=500)] = None


class MemberCalendar(Base):
    """A member's only calendar key, which is stored as a hash."""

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
        key, now = new_key(), clock.now()
        row = {"member_id": member_id, "digest": digest(key), "made_at": now}
        upsert_all(session, cls, [row], "digest", "made_at")
        return OwnCalendar(made_at=now, address=f"/campaign/me/calendar.ics?key={key}")

    @classmethod
    def owner(cls, session: Session, key: str) -> UUID | None:
        return session.scalar(select(cls.member_id).where(cls.digest == digest(key)))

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


def fetch_own_courses(
    call_training: Callable[..., Any], token: str, member_id: UUID
) -> list[OccasionDetails]:
    """Raises Unavailable, since a calendar app would delete the entries that are left out."""
    request = OwnOccasionsRequest(member_id=member_id, since=clock.today() - HISTORY_PERIOD)
    body, outage = dump(OwnOccasionsRequest, request), outages.calls("campaign", "training")
    try:
        reply = call_training("internal_list_own_occasions", token, body=body)
    except Problem as error:
        outage.failed(error)
        raise Unavailable("training does not answer. Try again in a few seconds.") from None
    outage.succeeded()
    courses: OwnOccasions = schema_of(OwnOccasions, ignore_unknown=True).load(reply)
    return courses.items


def render_own_calendar(occasions: Iterable[OccasionDetails]) -> bytes:
    entries = tuple(_calendar_entry(each, each.starts_on) for each in occasions if each.starts_on)
    return ical.render("own", TEXTS["calendars"]["own"], clock.today(), entries)


def _calendar_entry(occasion: OccasionDetails, day: date) -> ical.Occasion:
    starts, ends = day, day + timedelta(days=1)
    if occasion.starts_at and occasion.ends_at:
        starts, ends = ical.period(occasion.starts_at, occasion.ends_at)
    return ical.Occasion(
        uid=occasion.uid,
        title=occasion.title,
        starts=starts,
        ends=ends,
        sequence=occasion.version,
        cancelled=occasion.is_cancelled,
        about="\n\n".join(filter(None, [occasion.link, occasion.description])) or None,
        place=occasion.place,
    )
