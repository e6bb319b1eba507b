"""Changes one date of a series of activities, and copies the change to the later dates.

A later date that was given its own value keeps it. For example, a circle meets in the library on 3,
10, 17 and 24 March, except that 17 March was moved to the school. Changing the place and the title
from 3 March on gives all four the new title, but 17 March stays at the school. The dates that get a
change are its *followers*: here 10 and 24 March for the place, and all three for the title.
"""

from collections import Counter, defaultdict
from collections.abc import Sequence
from datetime import date, datetime, timedelta
from typing import Any
from uuid import UUID

from sqlalchemy.orm import Session

from infra.core.errors import invalid
from infra.programme.tree import Tree
from infra.validation.schema import provided_fields
from services.campaign.activities.announcements import grouped_announcements
from services.campaign.activities.models import Activity
from services.campaign.activities.queries import lock_later_dates
from services.campaign.activities.schemas import LAST_INSTANT, ActivityChange
from services.campaign.activities.series_dates import (
    MAX_DATES,
    Hours,
    id_of_repetition,
    nth_day,
)
from services.campaign.activities.use_cases import change_activity

FieldGroup = tuple[str, ...]
TIMES = ("starts_at", "ends_at")
GROUPS = (TIMES, ("mode", "place", "link"), ("open", "closed_reason"))
"""Groups of interdependent fields. A change to a series updates a whole group or none of it.

Every other field, such as `title`, is a group by itself.
"""


def change_series(session: Session, tree: Tree, edited: Activity, request: ActivityChange) -> None:
    """Apply the request to `edited`, and then to the later dates that follow it."""
    later = lock_later_dates(session, edited)
    requested_groups = {_group_of(name) for name in provided_fields(request)}
    # The followers depend on the old values, so find them before anything changes.
    followers = {group: _find_followers(group, edited, later) for group in requested_groups}
    old_day = edited.held_on

    with grouped_announcements(session):  # Participants get one mail about all the dates.
        changed_groups = _change_first(session, tree, edited, request, requested_groups)
        new_days = _new_days(edited, old_day, followers.get(TIMES, []))
        for activity in later:
            followed_groups = [group for group in changed_groups if activity in followers[group]]
            day = new_days.get(activity.id, activity.held_on)
            change_activity(session, tree, activity, _copy_of(edited, followed_groups, day))


def _change_first(
    session: Session, tree: Tree, edited: Activity, request: ActivityChange, groups: set[FieldGroup]
) -> set[FieldGroup]:
    """Apply the request to `edited`, and return those of the `groups` whose values changed."""
    old_keys = {group: _comparison_key(group, edited) for group in groups}
    old_day = edited.held_on
    change_activity(session, tree, edited, request)
    changed = {group for group in groups if _comparison_key(group, edited) != old_keys[group]}
    # A move by a whole week keeps the weekday and the hours, so the comparison above misses it.
    if edited.held_on != old_day:
        changed.add(TIMES)
    return changed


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


def _copy_of(edited: Activity, groups: Sequence[FieldGroup], day: date) -> ActivityChange:
    """Return the change that gives a later date on `day` the edited date's values in `groups`."""
    values: dict[str, Any] = {}
    for group in groups:
        if group == TIMES:
            values |= _same_hours_on(edited, day)
        else:
            values |= {name: getattr(edited, name) for name in group}
    return ActivityChange(**values)


def _same_hours_on(edited: Activity, day: date) -> dict[str, datetime]:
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
        numbers[id_of_repetition(series_id, number)] = number
    return numbers


def _shift_of_later(old_day: date, new_day: date, later_day: date) -> timedelta:
    """Return how far to move a series' later activities, so that they get `new_day`'s weekday."""
    if old_day.weekday() == later_day.weekday():
        return new_day - old_day
    # The edited date was already on another weekday than the series, so move the later dates to the
    # nearest day with the new weekday. From Tuesday, Friday is 3 days on and Saturday 3 days back.
    days_forward = (new_day.weekday() - later_day.weekday()) % 7
    return timedelta(days=days_forward if days_forward <= 3 else days_forward - 7)
