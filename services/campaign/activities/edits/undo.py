"""Undoes an edit: gives each date, and its sign-ups, the state that it would have had without it.

Later work stands, and the response names each part that therefore stays.
"""

from collections.abc import Sequence
from typing import Literal
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.errors import Conflict, Invalid
from infra.events.versions import next_version
from infra.programme.tree import Tree
from infra.validation.schema import load
from services.campaign.activities.announcements import grouped_announcements
from services.campaign.activities.edits.models import ActivityEdit, edits_of_series
from services.campaign.activities.edits.schemas import KeptPart, UndoResult
from services.campaign.activities.edits.states import (
    FIELDS,
    PARTS,
    STATUS,
    State,
    as_json,
    copy_in_state,
    differing_parts,
    leave_out,
    read_states,
    replay,
    with_part,
)
from services.campaign.activities.leaders import ask_leader
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.queries import lock_series
from services.campaign.activities.series_changes import FieldGroup
from services.campaign.activities.signups.seats import (
    announce_signup,
    count_taken_seats,
    holder_may_see,
    select_active_signups,
)
from services.campaign.activities.signups.use_cases import adjust_signups_to_activity
from services.campaign.activities.use_cases import publish_change, restore_activity
from services.campaign.activities.validation import check_changed_activity
from services.campaign.known_members import find_current_member

PART_NAMES: dict[str, Literal["time", "place", "seats", "leader", "status"]] = {
    "starts_at": "time",
    "mode": "place",
    "capacity": "seats",
    "leader_id": "leader",
    "status": "status",
}
"""What the response calls a part, by its first field."""


def undo_edit(session: Session, tree: Tree, activity: Activity, edit_id: UUID) -> UndoResult:
    """Undo the requests that edited the activity under this id. It is idempotent."""
    dates = lock_series(session, activity)
    edits = edits_of_series(session, activity)
    own = [edit for edit in edits if (edit.edit_id, edit.activity_id) == (edit_id, activity.id)]
    if not own:
        raise Conflict("edit_too_old", "The edit can no longer be undone. Change the activity.")
    if own[-1].undo_result:
        return load(UndoResult, own[-1].undo_result)

    undone = [edit for edit in own if not edit.undo_result]
    standing = [edit for edit in edits if not edit.undo_result and edit not in undone]
    before = undone[0].states_before
    real = wanted = read_states(session, dates)
    altered = _altered_parts(dates, undone)
    for edit in reversed(undone):
        wanted = leave_out(dates, wanted, edit, (e for e in standing if e.number > edit.number))

    with grouped_announcements(session):
        for occasion in dates:
            key = str(occasion.id)
            if occasion.unit == activity.unit and occasion.status != "held":
                _return_date(
                    session, tree, occasion, real[key], wanted[key], before[key]["waiting"]
                )

    after = read_states(session, dates)
    kept = {
        KeptPart(day=occasion.held_on, part=PART_NAMES.get(part[0], "details"))
        for occasion in dates
        for part in altered[str(occasion.id)]
        if _has_stayed(part, *(states[str(occasion.id)] for states in (before, real, after)))
    }
    result = UndoResult(kept=sorted(kept, key=lambda part: (part.day, part.part)))
    for edit in undone:
        edit.undo_result = as_json(vars(result))
    return result


def _altered_parts(
    dates: Sequence[Activity], edits: Sequence[ActivityEdit]
) -> dict[str, set[FieldGroup]]:
    altered: dict[str, set[FieldGroup]] = {str(occasion.id): set() for occasion in dates}
    for edit in edits:
        for key, state in replay(dates, edit.states_before, edit).items():
            altered[key].update(differing_parts(edit.states_before[key], state))
    return altered


def _has_stayed(part: FieldGroup, before_edit: State, before_undo: State, now: State) -> bool:
    is_returned = part not in differing_parts(before_edit, now)
    return not is_returned and part not in differing_parts(before_undo, now)


def _return_date(
    session: Session, tree: Tree, activity: Activity, real: State, wanted: State, waited: list[str]
) -> None:
    """Give a date what it may have of the `wanted` state. `waited` had no seat before the edit."""
    if wanted == real:
        return
    state = real
    for part in PARTS:
        candidate = with_part(state, wanted, part)
        if part != STATUS and _is_valid(session, tree, copy_in_state(activity, candidate), part):
            state = candidate
    copy = copy_in_state(activity, state)
    for name in FIELDS:
        setattr(activity, name, getattr(copy, name))
    if state["leader_id"] != real["leader_id"]:
        _check_returned_leader(session, activity)
    has_lost_host = activity.is_hosted and activity.leader_id is None
    if has_lost_host and activity.status == "cancelled":
        activity.link = None  # The online meeting is theirs.
    _return_signups(session, activity, real, wanted, waited)

    changed = {name for name in FIELDS if state[name] != real[name]} - {"own_fields"}
    if wanted["status"] == "planned" and activity.status == "cancelled" and not has_lost_host:
        restore_activity(session, activity)
    elif changed and activity.status == "planned":
        publish_change(session, activity, changed)
    elif changed:  # Nobody needs news of a cancelled date.
        activity.version = next_version(session, activity.version)


def _is_valid(session: Session, tree: Tree, copy: Activity, part: FieldGroup) -> bool:
    """Whether a date may have this part back. For example, an area may have been deleted since."""
    if part[0] not in ("starts_at", "mode", "open", "areas", "campaign_id"):
        return True
    if copy.status == "cancelled" and copy.is_hosted and part[0] != "mode":
        return True  # It lacks its link, which would fail every check.
    try:
        check_changed_activity(session, tree, copy, set(part))
    except (Conflict, Invalid):
        return False
    return True


def _check_returned_leader(session: Session, activity: Activity) -> None:
    """Do to a returned leader what their departure or merge would have done to the activity."""
    if activity.leader_id is None:
        return
    member = find_current_member(session, activity.leader_id)
    if member is None or member.id != activity.leader_id:
        activity.leader_id = member.id if member else None
        activity.reset_leader_answer()
        ask_leader(session, activity)


def _return_signups(
    session: Session, activity: Activity, real: State, wanted: State, waited: list[str]
) -> None:
    """Return who takes part remotely, and take back the seats that the edit's capacity gave."""
    for signup in session.scalars(select(Signup).filter_by(activity_id=activity.id)):
        if activity.mode == "hybrid":
            signup.remote = wanted["remote"][str(signup.id)]
        else:
            signup.remote = activity.mode == "remote"
    if activity.capacity is not None and activity.capacity != real["capacity"]:
        excess = count_taken_seats(session, activity) - activity.capacity
        seated = select_active_signups(activity).filter_by(status="signed_up")
        latest_first = session.scalars(seated.order_by(Signup.number.desc()))
        promoted = [signup for signup in latest_first if str(signup.id) in waited]
        is_lowered = real["capacity"] is None or activity.capacity < real["capacity"]
        if is_lowered and excess > len(promoted):  # Somebody has taken a seat since.
            activity.capacity = real["capacity"]
        elif is_lowered:
            for signup in promoted[: max(excess, 0)]:
                signup.status = "waiting"
                if holder_may_see(session, activity, signup):
                    announce_signup(session, activity, signup)
    adjust_signups_to_activity(session, activity)
