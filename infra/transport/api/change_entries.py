"""Works out what the change log says about a request: who did what, in which unit, to which record.

The entry is an `Action`, which `begin_action` creates before the request is authorised. Its unit is
the first of these that is known:

1. the unit that the request names (`begin_action`)
2. the unit of the row that the URL names (`note_row`)
3. the unit of what the method returns (`note_result`)

Its record comes from the URL. If the URL has no variables, as in `POST /members`, the record is the
id of what the method returns, or else the id in the body.
"""

from collections.abc import Mapping, Sequence
from typing import Any

from infra.database import Created
from infra.database.change_log import Action
from infra.programme.tree import Tree
from infra.security.caller import Caller
from infra.transport.api.declaration import Route


def begin_action(
    operation: str, route: Route, caller: Caller, request: Mapping[str, Any], units: Sequence[str]
) -> Action | None:
    """Describe a request that names `units`. Returns None for a volunteer, who gets no entry."""
    is_volunteer = caller.session is not None  # The session of a link for door-knocking.
    if is_volunteer:
        return None
    return Action(
        operation,
        who=caller.name,
        who_unit=caller.unit,
        is_person=caller.person is not None,
        is_routine=route.change_log_retention == "short",
        unit=units[0] if units else request.get("code"),
        record=_record_in_url(route, request) or _id_of(request.get("body")),
    )


def note_row(action: Action, row: object, caller: Caller, tree: Tree) -> None:
    """Use the row's unit if the caller's token covers that unit, and otherwise the caller's."""
    if action.unit:
        return
    row_unit = getattr(row, "unit", None)
    if row_unit and caller.can_access(tree, row_unit):
        action.unit = row_unit
    else:
        action.unit = caller.unit


def note_result(action: Action, route: Route, result: object) -> None:
    record = result.value if isinstance(result, Created) else result
    if not action.unit:
        # If the record is itself a unit, it has a `code` instead of a `unit`.
        action.unit = getattr(record, "unit", getattr(record, "code", None))
    if not route.path_variables:
        action.record = _id_of(record) or action.record


def _record_in_url(route: Route, request: Mapping[str, Any]) -> str:
    """Join the values in the URL with slashes, leaving out any id after the first value.

    For example, a URL with an `activity_id` and a `member_id` gives only the activity. Together,
    the two ids could reveal that the member went to a union's meeting.
    """
    values = [
        str(request[variable])
        for index, variable in enumerate(route.path_variables)
        if index == 0 or not variable.endswith("_id")
    ]
    return "/".join(values)


def _id_of(record: object) -> str | None:
    key = getattr(record, "id", None) or getattr(record, "code", None)
    return str(key) if key else None
