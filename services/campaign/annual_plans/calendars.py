"""Calendar feeds of units, which calendar apps can subscribe to."""

from collections.abc import Collection, Iterator
from dataclasses import dataclass, field
from datetime import date, datetime, timedelta
from typing import Annotated
from uuid import UUID

from sqlalchemy import LargeBinary, String, select, update
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.contracts.occasions import public_path_of
from infra.core.errors import Unauthorized
from infra.core.ids import new_id
from infra.database import UtcDateTime
from infra.database.idempotent_create import Replayable, create_one
from infra.database.paging import Page, page
from infra.database.queries import subtree_condition
from infra.formats.ical import Occasion, period
from infra.localisation import clock
from infra.localisation.texts import TEXTS
from infra.programme.tree import Tree
from infra.security.link_tokens import digest, new_token
from infra.validation.fields import NewId, Text, UnitCode
from infra.validation.query_strings import UnitPageQuery
from services.campaign.activities.models import Activity
from services.campaign.annual_plans.adaptations import adaptations_for_unit, apply_adaptations
from services.campaign.annual_plans.models import AnnualPlan, AnnualPlanAdaptation, AnnualPlanEntry

HISTORY_DAYS = 365
MAX_ENTRIES = 500
"""The maximum number of activities in a calendar. The oldest are left out.

The same limit applies separately to annual plan entries.
"""
WORDS = TEXTS["calendars"]


class CalendarToken(Replayable):
    """The secret token in the URL of a unit's calendar feed, stored as a hash.

    The token is in the URL because calendar apps cannot send an access token. `creator` is the
    member who created the token, or None if another system did.
    """

    __tablename__ = "calendar_token"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64))
    digest: Mapped[bytes] = mapped_column(LargeBinary)
    creator: Mapped[UUID | None]
    made_at: Mapped[datetime] = mapped_column(UtcDateTime)
    revoked_at: Mapped[datetime | None] = mapped_column(UtcDateTime)

    def revoke(self) -> None:
        self.revoked_at = self.revoked_at or clock.now()


@dataclass(frozen=True, kw_only=True)
class CalendarQuery:
    token: Annotated[str | None, Text(20, 100)] = None


@dataclass(frozen=True, kw_only=True)
class CalendarTokenRequest:
    id: NewId = field(default_factory=new_id)


@dataclass(frozen=True, kw_only=True)
class CalendarTokenResponse(CalendarTokenRequest):
    """A calendar feed's token. `creator` is the member who created it, or null if a system did."""

    unit: UnitCode
    creator: UUID | None
    made_at: datetime
    revoked_at: datetime | None


@dataclass(frozen=True, kw_only=True)
class CalendarTokenMade(CalendarTokenResponse):
    """A newly created token for a calendar feed. `address` is the feed's secret URL path.

    The token is revealed only once, so `address` is null if the request is a retry.
    """

    address: Annotated[str | None, Text(max_length=500)]


def create_token(
    session: Session, tree: Tree, unit: str, token_id: UUID, creator: UUID | None = None
) -> tuple[CalendarToken, str | None]:
    """Create a calendar token. Return the stored row and the plaintext token.

    Only the token's hash is stored, so a repeated request gets None instead of the plaintext.
    """
    tree.check_active_on(unit, clock.today(), "code")
    token = new_token()
    created = create_one(
        session,
        CalendarToken(
            id=token_id, unit=unit, digest=digest(token), creator=creator, made_at=clock.now()
        ),
        is_replay=lambda stored: stored.unit == unit,
    )
    return created.value, token if created.is_new else None


def replace_creators(session: Session, member_ids: Collection[UUID], creator: UUID | None) -> None:
    """Revoke the calendar tokens of erased or merged members, and set their new `creator`."""
    theirs = update(CalendarToken).where(CalendarToken.creator.in_(member_ids))
    session.execute(theirs.where(CalendarToken.revoked_at.is_(None)).values(revoked_at=clock.now()))
    session.execute(theirs.values(creator=creator))


def revoke_tokens_of(
    session: Session, tree: Tree, creator: UUID, made_before: datetime, kept_units: Collection[str]
) -> None:
    """Revoke a member's earlier calendar tokens, except for units in or below `kept_units`."""
    theirs = select(CalendarToken).filter_by(creator=creator)
    for token in session.scalars(theirs.where(CalendarToken.made_at < made_before)):
        if not any(tree.within(token.unit, unit) for unit in kept_units):
            token.revoke()


def check_token(session: Session, token: str, unit: str) -> None:
    """Raise Unauthorized unless the token from the URL is valid for this unit's calendar."""
    query = select(CalendarToken.unit).where(
        CalendarToken.digest == digest(token), CalendarToken.revoked_at.is_(None)
    )
    if session.scalar(query) != unit:
        raise Unauthorized("The link token is not valid for this calendar.")


def list_tokens(session: Session, tree: Tree, query: UnitPageQuery) -> Page[CalendarToken]:
    """Return the calendar tokens of a unit and its descendants, newest first."""
    statement = select(CalendarToken).where(subtree_condition(CalendarToken.unit, tree, query.unit))
    return page(session, statement, (CalendarToken.made_at, CalendarToken.id), query)


def calendar_entries(
    session: Session, tree: Tree, unit: str, site: str | None = None
) -> tuple[Occasion, ...]:
    """Return the unit's annual plan entries, followed by its public activities.

    Entries and activities of the unit's ancestors are included. `site` is the URL of the website.
    """
    since = clock.today() - timedelta(days=HISTORY_DAYS)
    entries = [
        entry for entry in _annual_plan_entries(session, tree, unit, since) if entry.ends > since
    ]
    return (*entries, *_activities(session, tree, unit, since, site))


def _annual_plan_entries(
    session: Session, tree: Tree, unit: str, since: date
) -> Iterator[Occasion]:
    query = (
        select(AnnualPlanEntry)
        .join(AnnualPlan, AnnualPlan.id == AnnualPlanEntry.plan_id)
        .where(AnnualPlan.unit.in_(tree.path(unit)), AnnualPlan.published_at.is_not(None))
        .where(AnnualPlan.ends_on >= since)
        .order_by(AnnualPlanEntry.from_on.desc(), AnnualPlanEntry.id.desc())
    )
    entries = [entry for entry in session.scalars(query) if entry.applies_to(tree, unit)]
    if len(entries) > MAX_ENTRIES:
        yield _omission_notice(
            f"omitted-{unit}@annual-plan.samtal",
            WORDS["plan_is_full"],
            entries[MAX_ENTRIES].from_on,
        )
    entries = entries[:MAX_ENTRIES]
    adaptations = adaptations_for_unit(session, tree, entries, unit)
    for entry in reversed(entries):
        yield _annual_plan_entry(entry, adaptations[entry.id], unit)


def _omission_notice(uid: str, title: str, day: date) -> Occasion:
    return Occasion(f"{day}-{uid}", title, day, day + timedelta(days=1), 0, False, None)


def _annual_plan_entry(
    entry: AnnualPlanEntry, adaptations: list[AnnualPlanAdaptation], unit: str
) -> Occasion:
    adapted = apply_adaptations(entry, adaptations)
    is_withdrawn = entry.withdrawn_at is not None
    return Occasion(
        uid=f"{entry.id}-{unit}@annual-plan.samtal",
        title=adapted.title,
        starts=adapted.from_on,
        # In iCalendar, the end date of an all-day event is exclusive.
        ends=adapted.to_on + timedelta(days=1),
        # Calendar apps only pick up a change if the sequence number has increased.
        sequence=sum(adaptation.version for adaptation in adaptations) + is_withdrawn,
        cancelled=adapted.dropped or is_withdrawn,
        about=entry.phase,
    )


def _activities(
    session: Session, tree: Tree, unit: str, since: date, site: str | None
) -> Iterator[Occasion]:
    first = clock.local_midnight(since)
    query = (
        select(Activity)
        .where(Activity.unit.in_(tree.path(unit)), Activity.open, Activity.starts_at >= first)
        .order_by(Activity.starts_at.desc(), Activity.id.desc())
        .limit(MAX_ENTRIES + 1)
    )
    activities = session.scalars(query).all()
    if len(activities) > MAX_ENTRIES:
        yield _omission_notice(
            f"omitted-{unit}@activity.samtal", WORDS["activities_are_full"], activities[-1].held_on
        )
    for activity in reversed(activities[:MAX_ENTRIES]):
        starts, ends = period(activity.starts_at, activity.ends_at)
        yield Occasion(
            uid=activity.calendar_uid,
            title=activity.title,
            starts=starts,
            ends=ends,
            sequence=activity.version,
            cancelled=activity.status == "cancelled",
            about=_how_to_take_part(tree, activity, site),
            place=activity.place,
        )


def _how_to_take_part(tree: Tree, activity: Activity, site: str | None) -> str:
    """Describe how to attend an activity. The meeting link is omitted, as calendars get shared."""
    node = tree.get(activity.unit)
    paragraphs = [
        node.name if node else None,
        WORDS["activity_modes"].get(activity.mode),
        activity.description,
        site and f"{WORDS['sign_up']}: {site}{public_path_of(tree, activity.unit, activity.id)}",
    ]
    return "\n\n".join(filter(None, paragraphs))
