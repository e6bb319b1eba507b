"""Works out what a series' dates would be, had one edit never been made.

A date's *state* is JSON with all that an edit can alter. The later edits are replayed on the states
from before the edit, so that each reaches the dates that it would have reached. For example, 10
March alone is moved to the park, and the series then to the school, which skips that date. Without
the first edit, 10 March is at the school.

Other work, such as a leader's answer, is not stored as an edit. It shows as a difference between
the replayed state and the real one, and it stands.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import date, datetime
from typing import Any
from uuid import UUID

import orjson
from sqlalchemy import select
from sqlalchemy.orm import Session

from services.campaign.activities.edits.models import ActivityEdit
from services.campaign.activities.models import Activity, Signup
from services.campaign.activities.queries import later_dates_of
from services.campaign.activities.schemas import ChangedDetails
from services.campaign.activities.series_changes import GROUPS, FieldGroup, spread_change
from services.campaign.activities.use_cases import set_values

State = dict[str, Any]
"""The `FIELDS`, and two keys for sign-ups: `remote` (a flag by id), and `waiting` (their ids)."""
States = dict[str, State]
"""The states of a series' dates, by id."""

LEADER = ("leader_id", "leader_answer", "leader_is_public", "leader_notice_version", "is_hosted")
STATUS = ("status", "cancel_reason")
SINGLE_FIELDS = (
    "title", "description", "capacity", "entry_id", "partners", "other_partners", "areas",
    "campaign_id",
)  # fmt: skip
PARTS = (*GROUPS, *((name,) for name in SINGLE_FIELDS), LEADER, STATUS)
"""The groups of fields that an undo returns whole or not at all."""
FIELDS = (*(name for part in PARTS for name in part), "own_fields")
FIXED_FIELDS = (
    "id",
    "unit",
    "kind",
    "template_id",
    "board_only",
    "series_id",
    "series_every",
    "series_number",
)
"""The other fields that an edit reads."""

PARSERS: Mapping[str, Callable[[str], object]] = {
    "starts_at": datetime.fromisoformat,
    "ends_at": datetime.fromisoformat,
    "held_on": date.fromisoformat,
    "leader_id": UUID,
    "entry_id": UUID,
    "campaign_id": UUID,
}


def as_json(values: Mapping[str, Any]) -> dict[str, Any]:
    json: dict[str, Any] = orjson.loads(orjson.dumps(values))
    return json


def from_json(json: Mapping[str, Any]) -> dict[str, Any]:
    return {
        name: PARSERS[name](value) if value and name in PARSERS else value
        for name, value in json.items()
    }


def read_states(session: Session, dates: Sequence[Activity]) -> States:
    states = {
        str(occasion.id): _fields_of(occasion) | {"remote": {}, "waiting": []} for occasion in dates
    }
    query = select(Signup).where(Signup.activity_id.in_([occasion.id for occasion in dates]))
    for signup in session.scalars(query.order_by(Signup.number)):
        state = states[str(signup.activity_id)]
        state["remote"][str(signup.id)] = signup.remote
        if signup.status == "waiting":
            state["waiting"].append(str(signup.id))
    return states


def _fields_of(activity: Activity) -> State:
    return as_json({name: getattr(activity, name) for name in FIELDS})


def copy_in_state(activity: Activity, state: State) -> Activity:
    """Return an unsaved copy of the activity, with the state's fields."""
    columns = {name: getattr(activity, name) for name in FIXED_FIELDS}
    return Activity(**columns | from_json({name: state[name] for name in FIELDS}))


def replay(dates: Sequence[Activity], states: States, edit: ActivityEdit) -> States:
    """Return the states that the edit leads to."""
    copies = {
        key: copy_in_state(occasion, states[key]) for occasion in dates if (key := str(occasion.id))
    }
    edited = copies[str(edit.activity_id)]
    only_this = edit.request["only_this"]
    later = [] if only_this else later_dates_of(list(copies.values()), edited)
    if reason := edit.request.get("reason"):
        for cancelled in (edited, *later):
            if cancelled.status == "planned":
                cancelled.cancel(reason)
    else:
        change = ChangedDetails(**from_json(edit.request["changes"]))
        if only_this:
            edited.add_own_fields(set_values(edited, change))
        else:
            spread_change(edited, later, change, set_values)
    replayed = {key: states[key] | _fields_of(copy) for key, copy in copies.items()}
    for state in replayed.values():
        if state["mode"] != "hybrid":
            state["remote"] = dict.fromkeys(state["remote"], state["mode"] == "remote")
    return replayed


def value_of(state: State, part: FieldGroup) -> list[Any]:
    """Return a part's values, and which of its fields are the date's own."""
    return [*(state[name] for name in part), sorted(set(state["own_fields"]) & set(part))]


def with_part(state: State, source: State, part: FieldGroup) -> State:
    own = set(state["own_fields"]) - set(part) | set(source["own_fields"]) & set(part)
    return state | {name: source[name] for name in part} | {"own_fields": sorted(own)}


def differing_parts(one: State, other: State) -> list[FieldGroup]:
    """Return the parts whose values differ, whether or not they are the date's own."""
    return [part for part in PARTS if any(one[name] != other[name] for name in part)]


def _without_edit(real: State, with_edit: State, without_edit: State) -> State:
    """Take the edit's effect out of a real state, except where other work has replaced it."""
    merged = real
    for part in PARTS:
        is_untouched = value_of(real, part) == value_of(with_edit, part)
        if is_untouched or (part == LEADER and _has_lost_new_leader(real, with_edit, without_edit)):
            merged = with_part(merged, without_edit, part)
    remote = {
        key: without_edit["remote"].get(key, value)
        if with_edit["remote"].get(key) == value
        else value
        for key, value in real["remote"].items()
    }
    return merged | {"remote": remote}


def _has_lost_new_leader(real: State, with_edit: State, without_edit: State) -> bool:
    """Whether the edit replaced the leader with somebody who has since declined or left."""
    was_replaced = with_edit["leader_id"] != without_edit["leader_id"]
    has_declined = (real["leader_id"], real["leader_answer"]) == (
        with_edit["leader_id"],
        "declined",
    )
    return was_replaced and (has_declined or real["leader_id"] is None)


def leave_out(
    dates: Sequence[Activity], real: States, undone: ActivityEdit, later: Iterable[ActivityEdit]
) -> States:
    """Return the states without the edit `undone`, and take it out of the later edits' states."""

    def merge(states: States) -> States:
        return {key: _without_edit(states[key], with_edit[key], without[key]) for key in states}

    without = undone.states_before
    with_edit = replay(dates, without, undone)
    for edit in later:
        stored = edit.states_before
        edit.states_before = merge(stored)
        edit.leader_ids = sorted({*edit.leader_ids, *undone.leader_ids})
        with_edit = replay(dates, stored, edit)
        without = replay(dates, edit.states_before, edit)
    return merge(real)
