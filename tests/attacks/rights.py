"""Lists from which units each route may be called, and recognises a refusal."""

from collections.abc import Callable

from tests.contract.api import Operation
from tests.contract.client import Answer
from tests.contract.seeded_data import SeededData

FROM_ANY_UNIT = {
    "POST /mailings/preview",
    "GET /imports/sample.csv",
    "GET /units",
    "GET /units/{code}",
    "GET /unit-tree",
    "GET /unit-tree/{code}",
    "GET /vocabulary",
    "GET /activity-kinds",
    "GET /activities/series/days",  # It computes dates, and reads nothing.
    "GET /topics",
    "GET /leader-offers",
    "GET /courses/{course_id}",
    "GET /sessions/{session_id}",
    "GET /sessions/{session_id}/calendar.ics",
    "GET /activities/open",
    "GET /areas/held",
    "GET /board-answers/latest",
    "GET /canvass-campaign",
    "GET /activities/{activity_id}",
    "GET /goals",
    "GET /commitments/open",
    "GET /goals.csv",
    "GET /goals.xlsx",
    "GET /goals/{key}",
    "GET /goals/{key}/breakdown",
    "GET /goals/{key}/series",
    "GET /goals/{key}/series.csv",
    "GET /goals/{key}/waves",
    "GET /member-counts",
    "GET /panel-results",
    "GET /annual-report",
    "GET /targets",
    "GET /years",
    "GET /freshness",
    "GET /transport",
}
"""Routes that accept a token for any unit, such as those for units and goals."""

FROM_THE_ROOT = {
    "GET /events",
    "GET /events.jsonl",
    "GET /rebuild",
    "POST /rebuild",
    "GET /joining/rule",
    "PATCH /joining/rule",
    "GET /privacy-notice/source",
    "PATCH /privacy-notice/source",
    "POST /vocabulary",
    "PUT /harassment-text",
    "POST /activity-kinds",
    "POST /topics",
    "PATCH /topics",
    "PATCH /guides/{word}",
    "GET /introduction",
    "PATCH /introduction",
    "GET /panel/waves",
    "POST /panel/waves",
    "GET /panel/waves/{wave_id}",
    "POST /panel/waves/{wave_id}/invitations",
    "POST /panel/waves/{wave_id}/close",
    "GET /dead-letters",
    "GET /jobs",
    "GET /failing-routes",
    "GET /outages",
    "GET /dead-letters/{dead_letter_id}",
    "POST /dead-letters/retry",
    "POST /dead-letters/discard",
    "GET /sign-in/provider",
    "GET /single-sign-on-matching",
    "POST /invitations/setup",
    "PATCH /organisation",
    "GET /connections",
    "POST /connections",
    "PATCH /connections/{name}",
    "POST /connections/{name}/secret",
    "DELETE /connections/{name}",
    "GET /webhooks",
    "GET /webhooks/{connection}",
    "POST /webhooks/{connection}/retry",
    "POST /connections/{name}/webhook",
    "PUT /connections/{name}/webhook",
    "DELETE /connections/{name}/webhook",
    "POST /connections/{name}/webhook/replay",
    "POST /connections/{name}/webhook/secret",
    "POST /connections/{name}/webhook/test",
    "GET /status",
    "PUT /status",
    "mail GET /templates",
    "PATCH /templates/{kind}",
    "DELETE /templates/{kind}",
    "POST /templates/{kind}/preview",
}
"""Routes that need a party-wide token. The service is named if another has the same path."""

HIDES_MEMBERS = {
    "campaign POST /activities/{activity_id}/signups": "unknown_member",
    "training GET /members/{member_id}/courses": "not_found",
    "training POST /completions/batch": "unknown_member",
    "training POST /members/{member_id}/offers/withdraw": "not_found",
    "training POST /offers": "training_not_owed",
    "training POST /offers/batch": "training_not_owed",
    "training POST /sessions/{session_id}/completions": "unknown_member",
    "training POST /sessions/{session_id}/report": "unknown_member",
    "training POST /sessions/{session_id}/enrolments": "unknown_member",
    "training POST /sessions/{session_id}/enrolments/{member_id}/withdraw": "not_found",
}
"""Routes that refuse a member of another unit with the same code as an id that does not exist."""


def place(op: Operation) -> str:
    """Return the route's method and path, without the service name."""
    return f"{op.method} {op.path}"


def is_party_wide(op: Operation) -> bool:
    return place(op) in FROM_THE_ROOT or str(op) in FROM_THE_ROOT


def asked(seeded: SeededData, op: Operation) -> Callable[[str], Answer]:
    """Return a function that sends the same valid request with any given token."""
    path, body = seeded.unsent(op)
    return lambda token: seeded.api.send(op, path, body, seeded.query(op), token)


def is_out_of_reach(op: Operation, answer: Answer) -> bool:
    """Access answers about a holder in another unit as it does about a member without a role."""
    if str(op) == "access POST /invitations":
        return answer.status_code == 422 and "holds no role in your units" in answer.text
    if str(op) in HIDES_MEMBERS:
        items = answer.json().get("results", [answer.json()])
        return refused(answer) or {item.get("type") for item in items} == {HIDES_MEMBERS[str(op)]}
    return refused(answer)


def refused(answer: Answer) -> bool:
    """Return whether permission was denied. For a batch, it must be denied for every item."""
    if answer.status_code != 200 or "rejected" not in answer.json():
        return answer.status_code == 403 and "errors" not in answer.json()
    results = answer.json()["results"]
    return bool(results) and all(set(r.get("errors", {})) == {"unit"} for r in results)
