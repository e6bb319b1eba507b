"""Summarises the units' calendars, for the weekly overview that mail sends to officers.

An activity is *upcoming* while it is planned and has not ended, and *past* otherwise. Cancelled
activities and board meetings are left out.
"""

from datetime import date

from sqlalchemy import ColumnElement, func, select
from sqlalchemy.orm import Session

from infra.contracts.weeks import AnnualMeeting, Calendar, Calendars, Group, yearly_steps_end_on
from infra.database.queries import subtree_condition
from infra.domain.organisation.units import Unit
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from infra.programme.tree import Tree
from services.campaign.activities.models import Activity

ELECTING_KINDS = {key for key, kind in PROGRAMME.activity_kinds.items() if kind.elects}
IN_OVERVIEW_CONDITION = (Activity.status != "cancelled") & ~Activity.board_only


def calendars_of(session: Session, tree: Tree, unit: str) -> Calendars:
    """Return the day of the latest and the next activity in the unit and in each unit below it.

    For the unit itself, also return its annual meeting and the activities that await a report.
    """
    upcoming_condition = (Activity.status == "planned") & (Activity.ends_at > clock.now())
    next_days = _next_days(session, tree, unit, upcoming_condition)
    last_days = _last_days(session, tree, unit, ~upcoming_condition)
    return Calendars(
        items=[
            Calendar(unit=code, last_on=last_days.get(code), next_on=next_days.get(code))
            for code in sorted(last_days.keys() | next_days.keys())
        ],
        unreported=_count_unreported(session, unit, ~upcoming_condition),
        annual_meeting=find_annual_meeting(session, unit, clock.today()),
    )


def _next_days(
    session: Session, tree: Tree, unit: str, upcoming_condition: ColumnElement[bool]
) -> dict[str, date]:
    query = select(Activity.unit, func.min(Activity.held_on)).where(
        subtree_condition(Activity.unit, tree, unit), IN_OVERVIEW_CONDITION, upcoming_condition
    )
    return dict(session.execute(query.group_by(Activity.unit)).all())


def _last_days(
    session: Session, tree: Tree, unit: str, past_condition: ColumnElement[bool]
) -> dict[str, date]:
    # One lookup for each unit, because grouping would read every activity that was ever held.
    past_days = select(Activity.held_on).where(
        Activity.unit == Unit.code, IN_OVERVIEW_CONDITION, past_condition
    )
    last_day = past_days.order_by(Activity.held_on.desc()).limit(1).scalar_subquery()
    query = select(Unit.code, last_day).where(subtree_condition(Unit.code, tree, unit))
    return {code: day for code, day in session.execute(query) if day}


def _count_unreported(
    session: Session, unit: str, past_condition: ColumnElement[bool]
) -> Group | None:
    """Count the unit's past activities without recorded attendance, and find the earliest day."""
    query = select(func.count(), func.min(Activity.held_on)).where(
        Activity.unit == unit, Activity.status == "planned", IN_OVERVIEW_CONDITION, past_condition
    )
    count, first_on = session.execute(query).one()
    return Group(count=count, first_on=first_on) if count else None


def find_annual_meeting(session: Session, unit: str, today: date) -> AnnualMeeting | None:
    """Return the unit's first uncancelled annual meeting from January to April of this year."""
    end_of_april = yearly_steps_end_on(today)
    query = select(Activity).where(
        Activity.unit == unit,
        Activity.kind.in_(ELECTING_KINDS),
        Activity.status != "cancelled",
        Activity.held_on.between(date(today.year, 1, 1), end_of_april),
    )
    meeting = session.scalar(query.order_by(Activity.starts_at, Activity.id).limit(1))
    if meeting is not None:
        return AnnualMeeting(id=meeting.id, day=meeting.held_on, is_held=meeting.status == "held")
    return None
