"""Series of repeating activities. Each date is a separate activity, at the same local time.

No row describes the series as a whole. Its dates share a `series_id`, which is the id of the first
date. An officer can change or cancel one date, or that date together with all later dates.
"""

from collections import Counter, defaultdict
from collections.abc import Container, Sequence
from dataclasses import dataclass, replace
from datetime import UTC, date, datetime, time, timedelta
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
FieldGroup = tuple[str, ...]
TIMES = ("starts_at", "ends_at")
GROUPS = (TIMES, ("mode", "place", "link"), ("open", "closed_reason"))
"""Groups of interdependent fields. A change to a series updates a whole group or none of it.

Every other field, such as `title`, is a group by itself.
"""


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
        start = starts_at.astimezone(clock.TIME_ZONE)
        end = ends_at.astimezone(clock.TIME_ZONE)
        # Python compares and subtracts two times in the same zone as a wall clock shows them.
        if end > start:
            return cls(start.time(), end - start)
        # When summer time ends, the clock goes back an hour, so a half-hour activity can run from
        # 02:45 to 02:15. Use the time that really passes instead.
        return cls(start.time(), ends_at.astimezone(UTC) - starts_at.astimezone(UTC))

    def on(self, day: date) -> dict[str, datetime]:
        """Return the start and end on `day`. Times that daylight saving skips are moved forward."""
        local = datetime.combine(day, self.start, clock.TIME_ZONE)
        start = local.astimezone(UTC)
        end = (local + self.length).astimezone(UTC)
        return {"starts_at": start, "ends_at": end if end > start else start + self.length}


def nth_day(first: date, every: Interval, number: int) -> date:
    """Return the date of repetition `number` of a series, where `first` is repetition 0."""
    if every == "week":
        return first + number * WEEK
    if every == "two_weeks":
        return first + 2 * number * WEEK
    # If `first` is the second Tuesday of its month, find the first Tuesday and add one week.
    month_start = clock.add_months(first.replace(day=1), number)
    days_to_weekday = (first.weekday() - month_start.weekday()) % 7
    weeks_into_month = (first.day - 1) // 7
    day = month_start + timedelta(days=days_to_weekday, weeks=weeks_into_month)
    # A month without a fifth Tuesday gets its fourth.
    return day if day.month == month_start.month else day - WEEK


def _id_of_repetition(series_id: UUID, number: int) -> UUID:
    """Derive a later date's id, so that a retried request gives every date the same id again."""
    return uuid5(series_id, str(number))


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
        later = replace(first, id=_id_of_repetition(request.id, number), **times)
        plan_activity(session, tree, later, request.id, request.every)
    return created


def change_series(session: Session, tree: Tree, edited: Activity, request: ActivityChange) -> None:
    """Change an activity, and copy the change to the later dates of its series.

    A later date that was given its own value keeps it. For example, a circle meets in the library
    on 3, 10, 17 and 24 March, except that 17 March was moved to the school. Changing the place and
    the title from 3 March on gives all four the new title, but 17 March stays at the school.
    """
    later = lock_later_dates(session, edited)
    requested_groups = {_group_of(name) for name in provided_fields(request)}
    # These three must be read before `edited` changes.
    followers = {group: _find_followers(group, edited, later) for group in requested_groups}
    old_keys = {group: _comparison_key(group, edited) for group in requested_groups}
    old_day = edited.held_on

    with grouped_announcements(session):
        change_activity(session, tree, edited, request)
        changed_groups = {
            group for group in requested_groups if _comparison_key(group, edited) != old_keys[group]
        }
        if edited.held_on != old_day:
            # The key has only the weekday and hours, so it does not show a move by whole weeks.
            changed_groups.add(TIMES)
        new_days = _new_days(edited, old_day, followers.get(TIMES, []))
        for activity in later:
            day = new_days.get(activity.id, activity.held_on)
            values: dict[str, Any] = {}
            for group in changed_groups:
                if activity in followers[group]:
                    values |= _values_to_copy(group, edited, day)
            change_activity(session, tree, activity, replace(ActivityChange(), **values))


def _group_of(name: str) -> FieldGroup:
    for group in GROUPS:
        if name in group:
            return group
    return (name,)


def _comparison_key(group: FieldGroup, activity: Activity) -> str:
    """Return a key that is equal for two dates if they agree in the group's fields.

    For TIMES, they agree if they have the same weekday and hours. The key is text, because some
    fields hold lists, which a Counter cannot count.
    """
    if group == TIMES:
        hours = Hours.between(activity.starts_at, activity.ends_at)
        return repr((activity.held_on.weekday(), hours.start.isoformat(), hours.length))
    return repr([getattr(activity, name) for name in group])


def _find_followers(
    group: FieldGroup, edited: Activity, later: Sequence[Activity]
) -> list[Activity]:
    """Return the later dates that follow a change of the group, as they have the usual values.

    Nothing records which dates were changed individually, so the values that most dates have are
    taken to be the series' own.
    """
    counts = Counter(_comparison_key(group, activity) for activity in (edited, *later))
    [(usual_key, _)] = counts.most_common(1)
    return [activity for activity in later if _comparison_key(group, activity) == usual_key]


def _values_to_copy(group: FieldGroup, edited: Activity, day: date) -> dict[str, Any]:
    """Return the edited activity's values in the group, for a later date that falls on `day`."""
    if group != TIMES:
        return {name: getattr(edited, name) for name in group}
    times = Hours.between(edited.starts_at, edited.ends_at).on(day)
    if times["ends_at"] > LAST_INSTANT:
        raise invalid("starts_at", "The series would go on after 2099. Use an earlier day.")
    return times


def _new_days(edited: Activity, old_day: date, later: Sequence[Activity]) -> dict[UUID, date]:
    """Map each later date's id to its new day, after `edited` has moved from `old_day`.

    The dates of a weekly series all move equally far. A monthly series is laid out again: if
    `edited` is now on a third Thursday, the later dates get the third Thursday of their months.
    """
    if edited.held_on == old_day or edited.series_id is None or not later:
        return {}
    shift = _shift_of_later(old_day, edited.held_on, later[0].held_on)
    days = {activity.id: activity.held_on + shift for activity in later}
    if edited.series_every == "month":
        numbers = _repetition_numbers(edited.series_id)
        for activity in later:
            months_after_edited = numbers[activity.id] - numbers[edited.id]
            # If dates were moved past each other, a later date can have a lower number.
            if months_after_edited > 0:
                days[activity.id] = nth_day(edited.held_on, "month", months_after_edited)
    return days


def _repetition_numbers(series_id: UUID) -> defaultdict[UUID, int]:
    """Map the id of each date to its number in the series, which is not stored.

    The first date has no derived id, and gets the default number, 0.
    """
    numbers: defaultdict[UUID, int] = defaultdict(int)
    for number in range(1, MAX_DATES):
        numbers[_id_of_repetition(series_id, number)] = number
    return numbers


def _shift_of_later(old_day: date, new_day: date, later_day: date) -> timedelta:
    """Return how far to move a series' later activities, so that they get `new_day`'s weekday."""
    if old_day.weekday() == later_day.weekday():
        return new_day - old_day
    # The edited date was already on another weekday than the series, so move the later dates to the
    # nearest day with the new weekday. From Tuesday, Friday is 3 days on and Saturday 3 days back.
    days_forward = (new_day.weekday() - later_day.weekday()) % 7
    return timedelta(days=days_forward if days_forward <= 3 else days_forward - 7)


def cancel_series(session: Session, first: Activity, reason: str) -> None:
    """Cancel an activity, and the later activities in its series that are still planned."""
    with grouped_announcements(session):
        for activity in (first, *lock_later_dates(session, first)):
            cancel_activity(session, activity, reason)


def take_down_series(session: Session, activity: Activity, units: Container[str]) -> None:
    """Overwrite the texts of an activity and its other dates in `units`, and delete the picture.

    Officers take an activity down when its content must not stay published, and `units` are the
    units in which they may do so. Coming dates are cancelled, which stops waiting invitations
    and updates participants' calendars.
    """
    dates = [
        series_date for series_date in lock_series(session, activity) if series_date.unit in units
    ]
    with grouped_announcements(session):
        for series_date in dates:
            series_date.title = REMOVED
            if series_date.closed_reason:
                series_date.closed_reason = REMOVED
            series_date.description = None
            series_date.place = None
            series_date.link = None
            series_date.other_partners = []
            if session.is_modified(series_date):
                series_date.version = next_version(session, series_date.version)
            if series_date.status == "planned" and series_date.starts_at > clock.now():
                cancel_activity(session, series_date, "other")
    delete_picture(session, activity.picture_owner)
