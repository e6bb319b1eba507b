"""Series of repeating activities. Each date is a separate activity, at the same local time."""

from collections import Counter
from collections.abc import Callable, Container, Sequence
from dataclasses import dataclass, replace
from datetime import UTC, date, datetime, time, timedelta
from functools import partial
from typing import Annotated, Any, Literal, NamedTuple, Self
from uuid import UUID, uuid5

from sqlalchemy import func, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, invalid
from infra.database import Created
from infra.database.idempotent_create import ID_IN_USE
from infra.domain.pictures import delete_picture
from infra.domain.takedowns import REMOVED
from infra.events.versions import next_version
from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.fields import StrictInt
from infra.validation.schema import from_attributes, provided_fields
from services.campaign.activities.announcements import grouped_announcements
from services.campaign.activities.models import Activity
from services.campaign.activities.queries import lock_later_dates, lock_series
from services.campaign.activities.schemas import LAST_INSTANT, ActivityChange, ActivityRequest
from services.campaign.activities.use_cases import cancel_activity, change_activity, plan_activity

MAX_DATES = 53

Interval = Literal["week", "two_weeks", "month"]
WEEK = timedelta(weeks=1)
TIMES = ("starts_at", "ends_at")
GROUPS = (TIMES, ("mode", "place", "link"), ("open", "closed_reason"))
"""Groups of interdependent fields. A change to a series updates a whole group or none of it."""


@dataclass(frozen=True, kw_only=True)
class SeriesRequest(ActivityRequest):
    """A request to plan a series: its first activity, how often it repeats, and the total `count`.

    All activities have the same weekday and local times, regardless of daylight saving time. A
    monthly series repeats in the same week of the month, such as on the second Tuesday. A series
    that starts in a fifth week uses each month's last week.
    """

    every: Interval
    count: Annotated[int, StrictInt(2, MAX_DATES)]


class Hours(NamedTuple):
    """An activity's local start time, and its length in wall-clock time."""

    start: time
    length: timedelta

    @classmethod
    def between(cls, starts_at: datetime, ends_at: datetime) -> Self:
        start, end = (instant.astimezone(clock.TIME_ZONE) for instant in (starts_at, ends_at))
        # The clock goes back when summer time ends, so a short activity can end "before" it starts.
        length = end - start if end > start else ends_at.astimezone(UTC) - starts_at.astimezone(UTC)
        return cls(start.time(), length)

    def on(self, day: date) -> dict[str, datetime]:
        """Return the start and end on `day`. Times that daylight saving skips are moved forward."""
        local = datetime.combine(day, self.start, clock.TIME_ZONE)
        start = local.astimezone(UTC)
        end = (local + self.length).astimezone(UTC)
        return {"starts_at": start, "ends_at": end if end > start else start + self.length}


def nth_day(first: date, every: Interval, number: int) -> date:
    """Return the date of repetition `number` of a series, where `first` is repetition 0."""
    if every != "month":
        return first + number * WEEK * (1 if every == "week" else 2)
    month = clock.add_months(first.replace(day=1), number)
    day = month + timedelta(days=(first.weekday() - month.weekday()) % 7)
    day += (first.day - 1) // 7 * WEEK
    return day if day.month == month.month else day - WEEK


def plan_series(session: Session, tree: Tree, request: SeriesRequest) -> Created[Activity]:
    """Plan all activities in a series, and return the first, whose id is also the series' id."""
    first = from_attributes(ActivityRequest, request)
    created = plan_activity(session, tree, first, request.id, request.every)
    dates = select(func.count()).where(Activity.series_id == request.id)
    if not created.is_new and session.scalar(dates) != request.count:
        raise Conflict("id_in_use", ID_IN_USE)
    hours = Hours.between(first.starts_at, first.ends_at)
    first_day = clock.day_of(first.starts_at)
    for number in range(1, request.count):
        times: dict[str, Any] = hours.on(nth_day(first_day, request.every, number))
        if times["ends_at"] > LAST_INSTANT:
            raise invalid("count", "The series goes on after 2099. Use fewer dates.")
        later = replace(first, id=uuid5(request.id, str(number)), **times)
        plan_activity(session, tree, later, request.id, request.every)
    return created


def change_series(session: Session, tree: Tree, first: Activity, request: ActivityChange) -> None:
    """Change an activity and the later activities in its series.

    If a later activity has a value that differs from most of the series, it was edited individually
    and keeps that value. For example, an activity that was moved is not moved again.
    """
    later = lock_later_dates(session, first)
    groups = {_group_of(name) for name in dict(provided_fields(request))}
    followers = {group: _followers(first, later, partial(_values, group)) for group in groups}
    before = {group: _values(group, first) for group in groups}
    old_day = first.held_on
    with grouped_announcements(session):
        change_activity(session, tree, first, request)
        changed = [
            field_group
            for field_group in groups
            if _values(field_group, first) != before[field_group]
        ]
        if first.held_on != old_day and TIMES not in changed:
            changed.append(TIMES)
        days = _new_days(first, old_day, followers.get(TIMES, []))
        for activity in later:
            values: dict[str, Any] = {}
            for group in changed:
                if activity in followers[group]:
                    values |= _new_values(group, first, days.get(activity.id, activity.held_on))
            change_activity(session, tree, activity, replace(ActivityChange(), **values))


def _new_days(first: Activity, old_day: date, later: Sequence[Activity]) -> dict[UUID, date]:
    """Map each later activity in a series to its new day, after `first` moved from `old_day`."""
    if first.held_on == old_day or first.series_id is None or not later:
        return {}
    shift = _shift_of_later(old_day, first.held_on, later[0].held_on)
    days = {activity.id: activity.held_on + shift for activity in later}
    if first.series_every == "month":
        numbers = {uuid5(first.series_id, str(number)): number for number in range(1, MAX_DATES)}
        for activity in later:
            months = numbers.get(activity.id, 0) - numbers.get(first.id, 0)
            if months > 0:
                days[activity.id] = nth_day(first.held_on, "month", months)
    return days


def _shift_of_later(old_day: date, new_day: date, later_day: date) -> timedelta:
    """Return how far to move a series' later activities, so that they get `new_day`'s weekday."""
    if old_day.weekday() == later_day.weekday():
        return new_day - old_day
    # The changed date was already on another weekday than the series, so shift the later dates to
    # the nearest day with the new weekday.
    return timedelta(days=(new_day.weekday() - later_day.weekday() + 3) % 7 - 3)


def _group_of(name: str) -> tuple[str, ...]:
    return next((group for group in GROUPS if name in group), (name,))


def _values(group: tuple[str, ...], activity: Activity) -> str:
    """Return the activity's values for the fields in `group`, as a key for comparing activities."""
    if group == TIMES:
        hours = Hours.between(activity.starts_at, activity.ends_at)
        return repr((activity.held_on.weekday(), hours.start.isoformat(), hours.length))
    return repr([getattr(activity, name) for name in group])


def _followers(
    first: Activity, later: Sequence[Activity], values_of: Callable[[Activity], str]
) -> list[Activity]:
    """Return the `later` activities that nobody edited: their `values_of` is the most common."""
    [(usual, _)] = Counter(map(values_of, (first, *later))).most_common(1)
    return [activity for activity in later if values_of(activity) == usual]


def _new_values(group: tuple[str, ...], first: Activity, day: date) -> dict[str, Any]:
    if group != TIMES:
        return {name: getattr(first, name) for name in group}
    times = Hours.between(first.starts_at, first.ends_at).on(day)
    if times["ends_at"] > LAST_INSTANT:
        raise invalid("starts_at", "The series would go on after 2099. Use an earlier day.")
    return times


def cancel_series(session: Session, first: Activity, reason: str) -> None:
    """Cancel an activity, and the later activities in its series that are still planned."""
    with grouped_announcements(session):
        for activity in (first, *lock_later_dates(session, first)):
            cancel_activity(session, activity, reason)


def take_down_series(session: Session, activity: Activity, units: Container[str]) -> None:
    """Overwrite the texts of an activity and its other dates in `units`, and delete the picture.

    Coming dates are cancelled, which stops waiting invitations and updates participants' calendars.
    """
    dates = [
        series_date for series_date in lock_series(session, activity) if series_date.unit in units
    ]
    with grouped_announcements(session):
        for series_date in dates:
            series_date.title = REMOVED
            series_date.closed_reason = series_date.closed_reason and REMOVED
            series_date.description = None
            series_date.place = None
            series_date.link = None
            series_date.other_partners = []
            if session.is_modified(series_date):
                series_date.version = next_version(session, series_date.version)
            if series_date.status == "planned" and series_date.starts_at > clock.now():
                cancel_activity(session, series_date, "other")
    delete_picture(session, activity.picture_owner)
