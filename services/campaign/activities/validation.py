"""Checks a new or changed activity, and raises Invalid for the first fault.

`activity.rules` are the programme's rules for the activity's kind. For example, `rules.at_doors` is
true for door-knocking, and `rules.is_closed` for a kind that is only for members.
"""

from collections.abc import Set
from datetime import datetime, timedelta

from sqlalchemy.orm import Session

from infra.core.errors import invalid
from infra.domain.takedowns import check_not_reserved
from infra.localisation import clock
from infra.programme.tree import ROOT, Tree
from services.campaign.activities.kinds import check_kind
from services.campaign.activities.leaders import check_leader
from services.campaign.activities.listed_areas import lock_and_check_areas
from services.campaign.activities.models import Activity
from services.campaign.campaigns.campaigns import check_campaign

MAX_DAYS = timedelta(days=14)


def check_new_activity(session: Session, tree: Tree, activity: Activity) -> None:
    check_kind(session, activity.kind)
    _check_basics(session, tree, activity)
    _check_openness(activity)
    _check_kind_has_areas(activity)
    _check_campaign(session, tree, activity)
    check_leader(session, tree, activity)


def check_changed_activity(
    session: Session, tree: Tree, changed: Activity, names: Set[str]
) -> None:
    """Validate a changed activity. `names` are the fields that the request changes.

    Some checks skip unchanged fields, whose values may have been allowed under earlier rules.
    """
    _check_basics(session, tree, changed)
    if names & {"open", "closed_reason"}:
        _check_openness(changed)
    if "areas" in names:
        _check_kind_has_areas(changed)
    if "campaign_id" in names:
        _check_campaign(session, tree, changed)
    if "leader_id" in names:
        check_leader(session, tree, changed)


def _check_basics(session: Session, tree: Tree, activity: Activity) -> None:
    check_not_reserved("title", activity.title)
    check_times(activity.starts_at, activity.ends_at)
    check_place_and_link(activity)
    if activity.rules.conference and activity.unit != ROOT:
        raise invalid("unit", "Only the whole party has a conference.")
    tree.check_active_on(activity.unit, activity.held_on)
    if activity.areas:
        lock_and_check_areas(session, tree, activity)


def check_times(starts_at: datetime, ends_at: datetime) -> None:
    if ends_at <= starts_at:
        raise invalid("ends_at", "The activity ends before it starts. Use a later end.")
    # Compare calendar days, because a daylight saving change adds or removes an hour.
    if clock.day_of(ends_at) - clock.day_of(starts_at) > MAX_DAYS:
        raise invalid(
            "ends_at", f"The activity lasts more than {MAX_DAYS.days} days. Divide it into several."
        )


def check_place_and_link(activity: Activity) -> None:
    is_physical = activity.mode == "physical"
    if is_physical and activity.link is not None:
        raise invalid("link", "A physical activity has no link. Leave it out.")
    if not is_physical and activity.link is None:
        raise invalid("link", "A remote or hybrid activity needs a link.")
    if activity.mode == "remote" and activity.place is not None:
        raise invalid("place", "A remote activity has no place. Leave it out.")


def _check_openness(activity: Activity) -> None:
    is_for_members = activity.rules.is_closed or activity.board_only
    if activity.open and is_for_members:
        raise invalid("open", "This kind of activity is for members only. Leave `open` out.")
    if activity.open and activity.closed_reason is not None:
        raise invalid("closed_reason", "The activity is open. Leave the reason out.")
    if not (activity.open or is_for_members or activity.closed_reason):
        raise invalid("closed_reason", "An activity that is not open needs a reason.")


def _check_kind_has_areas(activity: Activity) -> None:
    if activity.areas and not activity.rules.at_doors:
        raise invalid("areas", "Only door-knocking activities have areas.")


def _check_campaign(session: Session, tree: Tree, activity: Activity) -> None:
    if activity.campaign_id is None:
        return
    if not activity.rules.at_doors:
        raise invalid("campaign_id", "Only door-knocking activities count in a campaign.")
    check_campaign(session, tree, activity.campaign_id, activity.unit)
