"""Changes one date of a series of activities, and copies the change to the later dates.

A *series* is an activity that repeats, and each of its *dates* is an `Activity`. A date's *own
fields* are those that were changed on it alone, and a change to the series leaves them as they are.

For example, a circle meets in the library on 3, 10, 17 and 24 March, except that 17 March was moved
to the school. Changing the place and the title from 3 March on gives all four the new title, but
17 March stays at the school.
"""

from collections.abc import Callable, Iterable
from datetime import date, datetime
from typing import Any

from sqlalchemy.orm import Session

from infra.core.errors import invalid
from infra.domain.takedowns import is_removed
from infra.events.versions import next_version
from infra.programme.tree import Tree
from services.campaign.activities.announcements import grouped_announcements
from services.campaign.activities.models import Activity
from services.campaign.activities.queries import later_dates_of, lock_series
from services.campaign.activities.schemas import LAST_INSTANT, ChangedDetails
from services.campaign.activities.series_dates import Hours, nth_day
from services.campaign.activities.signups.use_cases import adjust_signups_to_activity
from services.campaign.activities.use_cases import apply_change, set_values

FieldGroup = tuple[str, ...]
TIMES = ("starts_at", "ends_at", "held_on")
GROUPS = (TIMES, ("mode", "place", "link"), ("open", "closed_reason"))
"""Groups of interdependent fields. A change to a series updates a whole group or none of it.

Every other field, such as `title`, is a group by itself.
"""


PLANNED_ONLY_GROUPS: set[FieldGroup] = {("leader_id",), ("capacity",)}
"""A cancelled date keeps these, because a change of them must ask or move people."""


def follows_series(later: Activity) -> bool:
    """Return whether the date takes its series' changes. A cancelled one may yet be restored."""
    if later.status == "cancelled":
        return not (later.is_hosted or later.cancel_reason == "mistake" or is_removed(later.title))
    return later.status == "planned"


def change_series(session: Session, tree: Tree, edited: Activity, request: ChangedDetails) -> None:
    """Apply the request to `edited`, and copy what it changed to the later dates."""

    def apply(activity: Activity, change: ChangedDetails) -> list[str]:
        if activity is edited or activity.status == "planned":
            return apply_change(session, tree, activity, change)
        if changed_fields := set_values(activity, change):  # Nobody needs news of a cancelled date.
            activity.version = next_version(session, activity.version)
            adjust_signups_to_activity(session, activity)
        return changed_fields

    later_dates = later_dates_of(lock_series(session, edited), edited)
    with grouped_announcements(session):  # Participants get one mail about all the dates.
        spread_change(edited, later_dates, request, apply)


def spread_change(
    edited: Activity,
    later_dates: Iterable[Activity],
    request: ChangedDetails,
    apply: Callable[[Activity, ChangedDetails], list[str]],
) -> None:
    """Give each date its share of the change. `apply` returns the fields that it has changed."""
    changed_fields = apply(edited, request)
    changed_groups = _groups_of(changed_fields)
    has_new_day = "held_on" in changed_fields
    for later in filter(follows_series, later_dates):
        followed_groups = changed_groups - _groups_of(later.own_fields)
        if later.status == "cancelled":
            followed_groups -= PLANNED_ONLY_GROUPS
        day = _day_following(edited, later) if has_new_day else later.held_on
        apply(later, _copy_of(edited, followed_groups, day))

    # The values that were copied are now the series' values, and no longer the edited date's own.
    copied_fields = {name for group in changed_groups for name in group}
    if not has_new_day:
        copied_fields.discard("held_on")  # New hours alone leave every date on its day.
    edited.own_fields = sorted(set(edited.own_fields) - copied_fields)


def _groups_of(names: Iterable[str]) -> set[FieldGroup]:
    return {_group_of(name) for name in names}


def _group_of(name: str) -> FieldGroup:
    for group in GROUPS:
        if name in group:
            return group
    return (name,)


def _copy_of(edited: Activity, groups: set[FieldGroup], day: date) -> ChangedDetails:
    """Return the change that gives a later date on `day` the edited date's values in `groups`."""
    values: dict[str, Any] = {}
    for group in groups:
        if group == TIMES:
            values |= _same_hours_on(edited, day)
        else:
            values |= {name: getattr(edited, name) for name in group}
    return ChangedDetails(**values)


def _same_hours_on(edited: Activity, day: date) -> dict[str, datetime]:
    times = Hours.between(edited.starts_at, edited.ends_at).on(day)
    if times["ends_at"] > LAST_INSTANT:
        raise invalid("starts_at", "The series would go on after 2099. Use an earlier day.")
    return times


def _day_following(edited: Activity, later: Activity) -> date:
    """Return the day of a later date, in a series that is laid out again from `edited`'s new day.

    For example, if date 1 of a weekly series is now on Thursday 5 March, date 3 gets 19 March. In a
    monthly series, date 3 gets the first Thursday of May.
    """
    repetitions = later.series_number - edited.series_number
    # If `edited` was once moved ahead of a date with a lower number, that date keeps its day.
    if repetitions < 0 or edited.series_every is None:
        return later.held_on
    return nth_day(edited.held_on, edited.series_every, repetitions)
