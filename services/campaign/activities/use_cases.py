"""Plans, changes, cancels and restores activities.

`activity.rules` are the programme's rules for the activity's kind. To announce a change is to
publish the event from which the mail service tells the people concerned.
"""

from collections.abc import Set
from datetime import UTC, date, datetime, timedelta
from typing import Any
from uuid import UUID

from sqlalchemy import String, cast, delete, exists, select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, invalid
from infra.database import Created, insert_ignore
from infra.database.idempotent_create import compared_fields, create_one, digest
from infra.domain.takedowns import check_not_removed, check_not_reserved
from infra.events import outbox
from infra.events.versions import next_version
from infra.localisation import clock
from infra.programme.tree import ROOT, Tree
from infra.validation.schema import from_attributes, provided_fields
from services.campaign.activities.announcements import announce
from services.campaign.activities.events import (
    ActivityCancelled,
    ActivityHeld,
    ActivityMoved,
    ActivityPlanned,
)
from services.campaign.activities.kinds import check_kind
from services.campaign.activities.leaders import announce_request, check_leader
from services.campaign.activities.models import Activity, ConferenceYear
from services.campaign.activities.schemas import ActivityChange, ActivityRequest
from services.campaign.activities.signups.use_cases import (
    count_taken_seats,
    store_participants,
    update_signups,
)
from services.campaign.areas.models import Area
from services.campaign.campaigns.campaigns import check_campaign
from services.campaign.known_members import lock_merges

MAX_DAYS = timedelta(days=14)
REQUEST_FIELDS = compared_fields(ActivityRequest)
PUBLISHED_FIELDS = {"mode", "open", "held_on"}
"""A change to one of these fields publishes ActivityPlanned again."""
MOVING_FIELDS = {"starts_at", "ends_at", "place", "link", "mode"}
"""A change to one of these fields is announced as ActivityMoved."""


def plan_activity(
    session: Session,
    tree: Tree,
    request: ActivityRequest,
    series_id: UUID | None = None,
    series_every: str | None = None,
) -> Created[Activity]:
    """Plan an activity. The activity is public by default, unless its kind is for members only."""
    activity = Activity(**_columns(request), status="planned", members=0, guests=0, version=1)
    if request.open is None:
        activity.open = not activity.rules.is_closed
    if request.leader_id:
        lock_merges(session)  # `check_leader` needs this lock.
    activity.reset_leader_answer()
    activity.board_only = activity.rules.board_only
    activity.held_on = clock.day_of(request.starts_at)
    activity.series_id = series_id
    activity.series_every = series_every
    activity.digest = digest(request, series_id, series_every)
    created = create_one(
        session,
        activity,
        check=lambda: _check_new_activity(session, tree, activity),
        is_replay=lambda stored: stored.digest == activity.digest,
    )
    if created.is_new:
        append_event(session, created.value)
        announce_request(session, created.value)
    return created


def change_activity(
    session: Session, tree: Tree, activity: Activity, request: ActivityChange
) -> None:
    """Update a planned activity. The caller must hold the activity's row lock.

    Participants keep their seats, so a capacity below their number raises Conflict.
    """
    # Apply the request to an unsaved copy first, so that the result can be checked as a whole.
    changed = Activity(**{name: getattr(activity, name) for name in REQUEST_FIELDS})
    for name, value in _columns(request).items():
        setattr(changed, name, value)
    changed.held_on = clock.day_of(changed.starts_at)
    changes = {}
    for name in (*REQUEST_FIELDS, "held_on"):
        if getattr(changed, name) != getattr(activity, name):
            changes[name] = getattr(changed, name)
    if not changes:
        return
    check_not_removed(activity.title)
    activity.check_planned()
    changed.board_only = activity.board_only
    _check_change(session, tree, changed, changes.keys())
    for name, value in changes.items():
        setattr(activity, name, value)
    new_capacity = changes.get("capacity")  # None if it is unchanged, or the limit is removed.
    if new_capacity and new_capacity < count_taken_seats(session, activity):
        raise Conflict("too_many_enrolled", "More people have a seat. Cancel some sign-ups first.")
    if "leader_id" in changes:
        activity.reset_leader_answer()
        announce_request(session, activity)
    update_signups(session, activity)
    if changes.keys() & PUBLISHED_FIELDS:
        publish_activity(session, activity)
    else:
        activity.version = next_version(session, activity.version)
    if changes.keys() & MOVING_FIELDS:
        announce(
            session, activity, ActivityMoved(activity_id=activity.id, version=activity.version)
        )


def _columns(request: ActivityChange | ActivityRequest) -> dict[str, Any]:
    columns = dict(provided_fields(request))
    for name in {"starts_at", "ends_at"} & columns.keys():
        columns[name] = columns[name].astimezone(UTC)
    if "areas" in columns:
        columns["areas"] = [str(area_id) for area_id in columns["areas"]]
    return columns


def _check_new_activity(session: Session, tree: Tree, activity: Activity) -> None:
    check_kind(session, activity.kind)
    _check_activity(session, tree, activity)
    _check_openness(activity)
    _check_kind_has_areas(activity)
    _check_campaign(session, tree, activity)
    check_leader(session, tree, activity)


def _check_change(session: Session, tree: Tree, changed: Activity, names: Set[str]) -> None:
    """Validate a changed activity. `names` are the fields that the request changes.

    Some checks skip unchanged fields, whose values may have been allowed under earlier rules.
    """
    _check_activity(session, tree, changed)
    if names & {"open", "closed_reason"}:
        _check_openness(changed)
    if "areas" in names:
        _check_kind_has_areas(changed)
    if "campaign_id" in names:
        _check_campaign(session, tree, changed)
    if "leader_id" in names:
        check_leader(session, tree, changed)


def _check_campaign(session: Session, tree: Tree, activity: Activity) -> None:
    if activity.campaign_id is None:
        return
    if not activity.rules.at_doors:
        raise invalid("campaign_id", "Only door-knocking activities count in a campaign.")
    check_campaign(session, tree, activity.campaign_id, activity.unit)


def _check_activity(session: Session, tree: Tree, activity: Activity) -> None:
    check_not_reserved("title", activity.title)
    check_times(activity.starts_at, activity.ends_at)
    _check_place_and_link(activity)
    if activity.rules.conference and activity.unit != ROOT:
        raise invalid("unit", "Only the whole party has a conference.")
    tree.check_active_on(activity.unit, activity.held_on)
    if activity.areas:
        _check_areas(session, tree, activity)


def check_times(starts_at: datetime, ends_at: datetime) -> None:
    if ends_at <= starts_at:
        raise invalid("ends_at", "The activity ends before it starts. Use a later end.")
    # Compare calendar days, because a daylight saving change adds or removes an hour.
    if clock.day_of(ends_at) - clock.day_of(starts_at) > MAX_DAYS:
        raise invalid(
            "ends_at", f"The activity lasts more than {MAX_DAYS.days} days. Divide it into several."
        )


def _check_openness(activity: Activity) -> None:
    is_for_members = activity.rules.is_closed or activity.board_only
    if activity.open and is_for_members:
        raise invalid("open", "This kind of activity is for members only. Leave `open` out.")
    if activity.open and activity.closed_reason is not None:
        raise invalid("closed_reason", "The activity is open. Leave the reason out.")
    if not (activity.open or is_for_members or activity.closed_reason):
        raise invalid("closed_reason", "An activity that is not open needs a reason.")


def _check_place_and_link(activity: Activity) -> None:
    is_physical = activity.mode == "physical"
    if is_physical and activity.link is not None:
        raise invalid("link", "A physical activity has no link. Leave it out.")
    if not is_physical and activity.link is None:
        raise invalid("link", "A remote or hybrid activity needs a link.")
    if activity.mode == "remote" and activity.place is not None:
        raise invalid("place", "A remote activity has no place. Leave it out.")


def _check_kind_has_areas(activity: Activity) -> None:
    if activity.areas and not activity.rules.at_doors:
        raise invalid("areas", "Only door-knocking activities have areas.")


def _check_areas(session: Session, tree: Tree, activity: Activity) -> None:
    query = select(Area.id).where(
        Area.id.in_([UUID(area_id) for area_id in activity.areas]),
        Area.unit.in_(tree.subtree(activity.unit)),
    )
    # The lock keeps the areas from being deleted before the activity is stored.
    query = query.order_by(Area.id).with_for_update(read=True, key_share=True)
    if len(session.scalars(query).all()) < len(activity.areas):
        raise invalid("areas", "The unit, with those below it, has no such area. Check the ids.")


def cancel_activity(session: Session, activity: Activity, reason: str) -> None:
    if activity.cancel_reason == reason:
        return
    activity.check_planned()
    activity.status = "cancelled"
    activity.cancel_reason = reason
    if activity.is_hosted:
        # The host controls the online meeting, and may be expelled before the activity is restored,
        # so a restored activity needs a new link.
        activity.link = None
    store_participants(session, activity)
    publish_activity(session, activity)


def restore_activity(session: Session, activity: Activity, link: str | None = None) -> None:
    """Undo an activity's cancellation, if it is cancelled. Its sign-ups are kept."""
    if activity.status == "cancelled":
        check_not_removed(activity.title)
        activity.link = link or activity.link
        _check_place_and_link(activity)
        activity.status = "planned"
        activity.cancel_reason = None
        publish_activity(session, activity)
        announce(
            session, activity, ActivityMoved(activity_id=activity.id, version=activity.version)
        )


def publish_activity(session: Session, activity: Activity, *, corrected: bool = False) -> None:
    """Raise the activity's version and publish an event with its current state.

    The caller must have locked the activity. Set `corrected` when changing recorded attendance.
    """
    activity.version = next_version(session, activity.version)
    append_event(session, activity, corrected=corrected)


def append_event(session: Session, activity: Activity, *, corrected: bool = False) -> None:
    """Publish the activity's current state. For a conference, also reserve or release its year."""
    if activity.rules.conference:
        held_on = None if activity.status == "cancelled" else activity.held_on
        reserve_conference_year(session, activity.id, held_on)
    if activity.status == "cancelled":
        event = from_attributes(
            ActivityCancelled, activity, activity_id=activity.id, activity_ids=None
        )
        announce(session, activity, event)
    elif activity.status == "held":
        # The event leaves `corrected` out unless it is true, and None is what leaves a field out.
        held = from_attributes(
            ActivityHeld, activity, activity_id=activity.id, corrected=corrected or None
        )
        outbox.append(session, held)
    else:
        outbox.append(session, from_attributes(ActivityPlanned, activity, activity_id=activity.id))


def unlist_area(session: Session, area_id: UUID) -> None:
    """Remove an area from the `areas` of held and cancelled activities. The area must be locked.

    Raises Conflict if a planned activity lists the area.
    """
    lists_area_condition = cast(Activity.areas, String).contains(str(area_id))
    query = select(Activity).where(lists_area_condition, Activity.status != "planned")
    for activity in session.scalars(query.order_by(Activity.id).with_for_update()).all():
        activity.areas = [listed_id for listed_id in activity.areas if listed_id != str(area_id)]
    if session.scalar(select(exists().where(lists_area_condition, Activity.status == "planned"))):
        raise Conflict(
            "area_in_use", "An activity lists the area. Remove the area from the activity first."
        )


def reserve_conference_year(session: Session, activity_id: UUID, held_on: date | None) -> None:
    """Reserve the year of `held_on` for a conference, and release any year that it had before.

    If `held_on` is None, no new year is reserved. Raises Conflict if another conference has
    reserved the year.
    """
    query = select(ConferenceYear.year).where(ConferenceYear.activity_id == activity_id)
    reserved_year = session.scalar(query)
    year = None if held_on is None else held_on.year
    if reserved_year == year:
        return
    if reserved_year is not None:
        session.execute(delete(ConferenceYear).where(ConferenceYear.activity_id == activity_id))
    row = {"year": year, "activity_id": activity_id}
    if year is not None and not insert_ignore(session, ConferenceYear, [row], returning="year"):
        raise Conflict(
            "conference_exists",
            f"There is another conference in {year}. Change or cancel that one.",
        )
