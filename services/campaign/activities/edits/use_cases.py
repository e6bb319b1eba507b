"""Changes or cancels dates of a series, stores the edit for its undo, and says what it did."""

from collections.abc import Iterator, Sequence
from typing import Any

from sqlalchemy.orm import Session

from infra.localisation import clock
from infra.programme.tree import Tree
from infra.validation.schema import from_attributes, load, provided_fields
from services.campaign.activities.edits.models import ActivityEdit, edits_of_series, store_edit
from services.campaign.activities.edits.schemas import (
    EditResult,
    SeriesCancelRequest,
    SeriesChange,
    SkippedDate,
)
from services.campaign.activities.edits.states import States, as_json, differing_parts, read_states
from services.campaign.activities.mail_lookups.queries import participants_of
from services.campaign.activities.models import Activity
from services.campaign.activities.queries import lock_series
from services.campaign.activities.schemas import ChangedDetails
from services.campaign.activities.series import cancel_series
from services.campaign.activities.series_changes import (
    PLANNED_ONLY_GROUPS,
    change_series,
    follows_series,
)
from services.campaign.activities.use_cases import MOVING_FIELDS, cancel_activity, change_activity

ANNOUNCED_FIELDS = {*MOVING_FIELDS, "status"}


def make_edit(
    session: Session, tree: Tree, activity: Activity, request: SeriesChange | SeriesCancelRequest
) -> EditResult:
    """Change or cancel the activity, and its later dates unless `only_this`. It is idempotent."""
    dates = lock_series(session, activity)
    edits = edits_of_series(session, activity)
    key = (request.edit_id, activity.id)
    same_edit = [edit for edit in edits if (edit.edit_id, edit.activity_id) == key]
    sent = _as_stored(request)
    if same_edit and same_edit[-1].request["sent"] == sent["sent"]:
        return load(EditResult, same_edit[-1].result)

    before = read_states(session, dates)
    _apply(session, tree, activity, request)
    after = read_states(session, dates)

    if {"starts_at", "ends_at"} & sent.get("changes", {}).keys():
        # A new end means nothing without its start, if the edit is replayed on another day.
        sent["changes"] |= {
            name: after[str(activity.id)][name] for name in ("starts_at", "ends_at")
        }
    first_before = next((edit.states_before for edit in same_edit if not edit.undo_result), before)
    result = _describe(session, activity, dates, first_before, after, only_this=request.only_this)
    if after == before:
        return result
    leader_ids = {state["leader_id"] for state in (*before.values(), *after.values())}
    edit = ActivityEdit(
        series_id=activity.series_id or activity.id,
        number=edits[-1].number + 1 if edits else 1,
        edit_id=request.edit_id,
        activity_id=activity.id,
        made_at=clock.now(),
        request=sent,
        states_before=before,
        leader_ids=sorted(leader_ids - {None}),
        result=as_json(vars(result)),
    )
    store_edit(session, edit, edits)
    return result


def _as_stored(request: SeriesChange | SeriesCancelRequest) -> dict[str, Any]:
    """Return what a replay needs, and under `sent` the values that a repetition has too."""
    stored: dict[str, Any] = {"only_this": request.only_this}
    if isinstance(request, SeriesCancelRequest):
        stored["reason"] = request.reason
    else:
        stored["changes"] = provided_fields(from_attributes(ChangedDetails, request))
    return as_json(stored | {"sent": stored})


def _apply(
    session: Session, tree: Tree, activity: Activity, request: SeriesChange | SeriesCancelRequest
) -> None:
    if isinstance(request, SeriesCancelRequest):
        cancel = cancel_activity if request.only_this else cancel_series
        cancel(session, activity, request.reason)
    else:
        change = change_activity if request.only_this else change_series
        change(session, tree, activity, from_attributes(ChangedDetails, request))


def _describe(
    session: Session,
    edited: Activity,
    dates: Sequence[Activity],
    before: States,
    after: States,
    *,
    only_this: bool,
) -> EditResult:
    def differs(activity: Activity, names: set[str]) -> bool:
        key = str(activity.id)
        return any(before[key][name] != after[key][name] for name in names)

    own_dates = [occasion for occasion in dates if occasion.unit == edited.unit]
    changed = [
        occasion
        for occasion in own_dates
        if before[str(occasion.id)]["status"] != "cancelled"
        if differing_parts(before[str(occasion.id)], after[str(occasion.id)])
    ]
    coming = [occasion for occasion in changed if occasion.ends_at > clock.now()]
    announced = [occasion for occasion in coming if differs(occasion, ANNOUNCED_FIELDS)]
    participants = (participants_of(session, occasion) for occasion in announced)
    return EditResult(
        days=sorted(occasion.held_on for occasion in changed),
        skipped=[] if only_this else list(_find_skipped(edited, dates, before, after)),
        is_announced=bool(announced),
        tells_participants=any(people.seated or people.waiting for people in participants),
    )


def _find_skipped(
    edited: Activity, dates: Sequence[Activity], before: States, after: States
) -> Iterator[SkippedDate]:
    """Yield the later dates that lack a part of the edit. `dates` are in their earlier order."""
    edited_before = before[str(edited.id)]
    edited_after = after[str(edited.id)]
    parts = differing_parts(edited_before, edited_after)
    names = {name for part in parts for name in part}
    is_for_planned_only = "status" in names or any((name,) in PLANNED_ONLY_GROUPS for name in names)
    for later in dates[dates.index(edited) + 1 :]:
        earlier = before[str(later.id)]
        if not parts or earlier["cancel_reason"] == "mistake":
            continue
        if later.unit != edited.unit:
            yield SkippedDate(day=later.held_on, reason="other_unit")
        elif earlier["status"] != "planned" and (is_for_planned_only or not follows_series(later)):
            yield SkippedDate(day=later.held_on, reason=earlier["status"])
        elif names.intersection(later.own_fields):
            yield SkippedDate(day=later.held_on, reason="own")
