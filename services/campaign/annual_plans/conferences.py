"""Records and shows which units attended the party's yearly conference.

The conference is an activity of a special kind, of which the party has at most one each year. All
branches and districts are invited, and its attendance is recorded by unit instead of by member. An
annual plan can name the conference that belongs to it.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from datetime import date
from typing import Annotated
from uuid import UUID

from marshmallow.validate import Length
from sqlalchemy import String, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.errors import Conflict, NotFound, invalid
from infra.database import Base, insert_ignore
from infra.events import outbox
from infra.localisation import clock
from infra.programme.tree import Node, Tree
from infra.validation.fields import ChoiceField, UnitCode
from services.campaign.activities.models import STATUSES, Activity, ConferenceYear
from services.campaign.activities.publishing import publish_new_version
from services.campaign.activities.queries import get_activity
from services.campaign.annual_plans.models import AnnualPlan
from services.campaign.events import CampaignEvent

MAX_UNITS = 400
INVITED_KINDS = ("branch", "district")


class UnitPresent(Base):
    """A unit that attended a conference."""

    __tablename__ = "conference_attendance"

    activity_id: Mapped[UUID] = mapped_column(primary_key=True)
    unit: Mapped[str] = mapped_column(String(64), primary_key=True)


@dataclass(frozen=True, kw_only=True)
class ConferenceRequest:
    units: Annotated[list[UnitCode], Length(1, MAX_UNITS)]


@dataclass(frozen=True, kw_only=True)
class ConferenceAttendanceResponse(ConferenceRequest):
    activity_id: UUID
    held_on: date


@dataclass(frozen=True, kw_only=True)
class ConferenceResponse:
    """The party's conference in one year, with the units that were present and absent.

    `annual_plans` lists the ids of the annual plans that refer to the conference.
    """

    year: int
    activity_id: UUID
    held_on: date
    status: Annotated[str, ChoiceField(*STATUSES)]
    present: list[UnitCode]
    absent: list[UnitCode]
    annual_plans: list[UUID]


@dataclass(frozen=True, kw_only=True)
class ConferenceAttended(CampaignEvent, subject="activity/{activity_id}"):
    """A branch or a district attended the yearly conference. Published once per unit."""

    activity_id: UUID
    unit: UnitCode
    held_on: date


def attend_conference(
    session: Session, tree: Tree, activity_id: UUID, units: Sequence[str], *, by_party: bool
) -> Activity:
    """Record that units attended the party's yearly conference.

    `by_party` means that the caller has access to the whole party, as head office does. Head office
    can record attendance from the start of the conference's day, which marks the conference as
    held. Other callers must wait for its starting time, and mark it as held only after its end.
    """
    activity = get_activity(session, activity_id, lock=True)
    _check_can_be_attended(activity, by_party=by_party)
    _check_invited(tree, units, activity.held_on)
    # Only a party-wide token can mark the conference as held before it ends, because a held
    # conference can no longer be edited.
    if by_party or activity.ends_at <= clock.now():
        has_changed = activity.hold(activity.held_on)
        if has_changed:
            publish_new_version(session, activity)
    rows = [{"activity_id": activity_id, "unit": unit} for unit in units]
    new_units = insert_ignore(session, UnitPresent, rows, returning="unit")
    events = (
        ConferenceAttended(activity_id=activity_id, unit=unit, held_on=activity.held_on)
        for unit in sorted(new_units)
    )
    outbox.append(session, *events)
    return activity


def _check_can_be_attended(activity: Activity, *, by_party: bool) -> None:
    if not activity.rules.conference:
        raise NotFound("There is no such conference.")
    if activity.status == "cancelled":
        raise Conflict("activity_cancelled", "The conference was cancelled.")
    is_on_later_day = activity.held_on > clock.today()
    if is_on_later_day:
        raise Conflict(
            "activity_not_begun",
            "The conference is in the future. Record attendance when it has begun.",
        )
    starts_later_today = activity.starts_at > clock.now()
    if starts_later_today and not by_party:
        raise Conflict(
            "activity_not_begun", "The conference has not begun. Record attendance when it has."
        )


def _check_invited(tree: Tree, units: Sequence[str], day: date) -> None:
    for index, unit in enumerate(units):
        field = f"units.{index}"
        if tree.check_known(unit, field).kind not in INVITED_KINDS:
            raise invalid(field, "The unit is not a branch or a district.")
        tree.check_active_on(unit, day, field)


def _was_invited(node: Node, day: date) -> bool:
    """Return whether the unit is a branch or a district that had not been closed by `day`."""
    # `valid_from` is the day of the unit's latest change, which for a closed unit is its closing.
    was_closed = not node.open and node.valid_from <= day
    return node.kind in INVITED_KINDS and not was_closed


def conference_of_year(session: Session, tree: Tree, year: int, unit: str) -> ConferenceResponse:
    """Return the party's conference in `year`, and which units at or below `unit` attended."""
    # The year in the URL may be too large for the integer column.
    year = min(year, date.max.year)
    query = select(Activity).join(ConferenceYear, ConferenceYear.activity_id == Activity.id)
    activity = session.scalars(query.where(ConferenceYear.year == year)).one_or_none()
    if activity is None or not activity.rules.conference:
        raise NotFound("There is no conference in that year.")
    day = activity.held_on
    present = session.scalars(
        select(UnitPresent.unit).where(UnitPresent.activity_id == activity.id)
    ).all()
    invited = [node.code for node in tree if _was_invited(node, day)]
    annual_plans = select(AnnualPlan.id).where(AnnualPlan.conference_id == activity.id)
    return ConferenceResponse(
        year=year,
        activity_id=activity.id,
        held_on=day,
        status=activity.status,
        present=sorted(code for code in present if tree.within(code, unit)),
        absent=sorted(code for code in set(invited) - set(present) if tree.within(code, unit)),
        annual_plans=list(session.scalars(annual_plans.order_by(AnnualPlan.id))),
    )
