"""Responses match the OpenAPI documents, and repeated requests are idempotent."""

import re
from datetime import timedelta
from typing import Any
from uuid import uuid4

import pytest
from jsonschema import Draft202012Validator, FormatChecker

from infra.config import SERVICES
from tests.attacks.test_rights import is_party_wide
from tests.contract.api import WHY, Api, Operation
from tests.contract.client import Answer
from tests.contract.conftest import IN_BOTH_MODES, Unchanged
from tests.contract.given import NOT_THERE, RECENT, TODAY, Given
from tests.support.process import answer_token

FORMATS = FormatChecker(formats=("date", "uuid"))
INSTANT = re.compile(r"\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2}(\.\d+)?Z")

IMPORT_STEPS = ("parts", "read", "preview", "apply", "cancel")

OTHERS: dict[str, dict[str, Any]] = {
    "membership POST /units": {"name": "Ett annat"},
    "membership POST /vocabulary": {"label": "Ett annat ord"},
    "membership POST /members": {"name": "Någon annan"},
    "membership POST /imports": {"name": "andra.csv"},
    "membership POST /me/harassment-reports": {"text": "Något annat."},
    "membership POST /prospects": {"source": "union"},
    "membership POST /prospects/{prospect_id}/asks": {"by": "v-2"},
    "membership POST /members/{member_id}/calls": {"answer": "later"},
    "membership POST /panel/waves": {"name": "Hösten"},
    "membership POST /panel/waves/{wave_id}/invitations": {"size": 2},
    "membership POST /units/{code}/commitments/{commitment}": {"fulfilled_on": str(TODAY)},
    "membership POST /follow-ups": {"text": "Något annat."},
    "membership POST /follow-ups/{follow_up_id}/end": {"ended_on": str(RECENT)},
    "campaign POST /campaigns": {"method": "listen"},
    "campaign POST /campaigns/{campaign_id}/end": {"ended_on": str(RECENT)},
    "campaign POST /conversations": {"count": 4},
    "campaign POST /me/conversations": {"count": 4},
    "campaign POST /consultations": {"question": "Vad är minst viktigt?"},
    "campaign POST /consultations/{consultation_id}/answers": {"option": 1},
    "campaign POST /consultations/{consultation_id}/withdraw": {"reason": "Något annat."},
    "campaign POST /me/consultation-answers": {"option": 1},
    "campaign POST /me/policy-inputs": {"text": "Större klasser."},
    "campaign POST /policy-inputs": {"text": "Större klasser."},
    "campaign POST /policy-inputs/{input_id}/answer": {"text": "Ett annat svar."},
    "campaign POST /activity-kinds": {"label": "Ett annat slag"},
    "campaign POST /activities": {"title": "En annan"},
    "campaign POST /activities/series": {"count": 3},
    "campaign POST /activities/{activity_id}/series/cancel": {"reason": "other"},
    "campaign POST /templates": {"title": "En annan"},
    "campaign POST /templates/{template_id}/versions": {"title": "En annan"},
    "campaign POST /wheels": {"title": "Ett annat"},
    "campaign POST /wheels/{wheel_id}/entries": {"title": "En annan"},
    "campaign POST /wheels/{wheel_id}/next": {"years": 2},
    "campaign POST /activities/{activity_id}/signups": {"remote": True},
    "campaign POST /activities/{activity_id}/cancel": {"reason": "other"},
    "campaign POST /election-districts": {"name": "Ett annat"},
    "campaign POST /areas": {"name": "Ett annat"},
    "campaign POST /areas/{area_id}/assignments": {"assignee": "v-2"},
    "campaign POST /areas/hand-out": {"mode": "tally"},
    "campaign POST /areas/{area_id}/release": {"reason": "unfinished"},
    "campaign POST /areas/{area_id}/rounds": {"round": 5},
    "campaign POST /visits": {"outcome": "declined"},
    "campaign POST /areas/{area_id}/tallies": {"declined": 2},
    "campaign POST /workplaces": {"name": "En annan"},
    "training POST /offers": {"via": "brev"},
    "training POST /courses": {"title": "En annan"},
    "training POST /sessions": {"capacity": 5},
    "training POST /me/enrolments/{session_id}/grade": {"grade": 2},
    "training POST /sessions/{session_id}/cancel": {"reason": "weather"},
    "training POST /sessions/{session_id}/completions": {
        "completed_on": str(TODAY - timedelta(days=1))
    },
    "mail POST /mailings": {"subject": "Ett annat"},
    "mail POST /invitations": {"text": "Något annat."},
    "metrics POST /snapshots": {"year": 2021},
    "membership POST /assignments": {"area": "Ett annat"},
    "membership POST /assignments/{assignment_id}/end": {"ended_on": str(RECENT)},
    "membership POST /mentorships": {"started_on": str(TODAY)},
    "membership POST /mentorships/{mentorship_id}/end": {"ended_on": str(RECENT)},
    "membership POST /tasks": {"title": "En annan"},
    "membership POST /members/{member_id}/leave": {"reason": "death"},
    "membership POST /members/{member_id}/transfer": {"on": str(RECENT)},
    "membership POST /members/{member_id}/rejoin": {"source": "union"},
    "membership POST /members/{member_id}/merge": {"into": str(uuid4())},
    "campaign POST /conversations/{conversation_id}/void": {"reason": "duplicate"},
    "campaign POST /conversations/{conversation_id}/correct": {"count": 4},
}
"""For each route, a body change that must cause a 409 when the request is resent."""

REPEATABLE = {
    *(f"{name} POST /events/revoke" for name in SERVICES),
    "access POST /links/preview",
    "access POST /links/{link_id}/revoke",
    "access POST /leave",
    "access POST /sign-out",
    "access POST /sessions/{session_id}/revoke",
    "mail PATCH /choices",
    "mail PATCH /me/choices",
    "mail POST /audience",
    "mail POST /choices/lookup",
    "mail POST /unsubscribe",
    "membership POST /interest",
    "membership POST /interest/withdraw",
    "membership POST /joining",
    "membership POST /joining/confirm",
    "membership PUT /joining/rule",
    "membership POST /applications/{application_id}/approve",
    "membership POST /applications/{application_id}/decline",
    "membership POST /prospects/{prospect_id}/discard",
    "membership PATCH /prospects/{prospect_id}",
    *(f"{name} POST /dead-letters/{verb}" for name in SERVICES for verb in ("retry", "discard")),
    "membership PATCH /units/{code}",
    "membership PATCH /members/{member_id}",
    "membership POST /members/{member_id}/erase",
    "membership POST /prospects/{prospect_id}/erase",
    "membership POST /members/{member_id}/leave/void",
    "membership POST /members/{member_id}/correct",
    "membership POST /members/{member_id}/merge/void",
    "membership POST /assignments/{assignment_id}/void",
    "membership POST /units/editions",
    "membership POST /units/{code}/commitments/{commitment}/void",
    "membership POST /follow-ups/{follow_up_id}/reopen",
    "membership POST /follow-ups/{follow_up_id}/void",
    "membership POST /panel/waves/{wave_id}/close",
    "membership POST /members/batch",
    *(f"membership POST /imports/{{import_id}}/{step}" for step in IMPORT_STEPS),
    "membership POST /duplicates/dismiss",
    "membership POST /duplicates/dismiss/void",
    "membership POST /member-calls/{call_id}/void",
    "membership POST /asks/{ask_id}/void",
    "training POST /members/{member_id}/offers/withdraw",
    "membership PUT /members/{member_id}/willingness",
    "membership PUT /members/{member_id}/gender",
    "membership PUT /members/{member_id}/union-contact",
    "membership PUT /me/union-contact",
    "membership PUT /units/{code}/harassment-contacts",
    "membership PUT /assignments/{assignment_id}/evaluation",
    "membership PATCH /me",
    "membership PUT /me/willingness",
    "membership POST /me/tasks",
    "membership POST /me/tasks/{assignment_id}/end",
    "membership PATCH /tasks/{task_id}",
    "membership POST /tasks/{task_id}/withdraw",
    "campaign POST /conversations/batch",
    "campaign POST /consultations/{consultation_id}/close",
    "campaign POST /policy-inputs/{input_id}/pass",
    "campaign POST /policy-inputs/{input_id}/take-up",
    "campaign POST /conferences/{activity_id}/attendance",
    "campaign PATCH /activities/{activity_id}",
    "campaign PATCH /activities/{activity_id}/series",
    "campaign POST /templates/{template_id}/share",
    "campaign POST /templates/{template_id}/unshare",
    "campaign POST /templates/{template_id}/reviews",
    "campaign POST /wheels/{wheel_id}/publish",
    "campaign PATCH /wheels/{wheel_id}/entries/{entry_id}",
    "campaign PUT /wheels/{wheel_id}/entries/{entry_id}/adaptations/{unit}",
    "campaign POST /calendars/{calendar_id}/revoke",
    "campaign DELETE /me/calendar",
    "campaign POST /me/signups",
    "campaign POST /me/signups/{signup_id}/cancel",
    "campaign POST /me/conversations/{conversation_id}/void",
    "campaign POST /activities/{activity_id}/signups/{signup_id}/cancel",
    "campaign POST /activities/{activity_id}/attendance",
    "campaign POST /activities/{activity_id}/attendance/void",
    "campaign POST /activities/{activity_id}/restore",
    "campaign POST /activities/{activity_id}/evaluation",
    "campaign POST /topics",
    "campaign PATCH /topics/{word}",
    "campaign PATCH /workplaces/{workplace_id}",
    "campaign PATCH /areas/{area_id}",
    "campaign PATCH /campaigns/{campaign_id}",
    "campaign POST /visits/batch",
    "campaign POST /visits/{visit_id}/void",
    "campaign POST /tallies/{tally_id}/void",
    "campaign POST /conversations/void",
    "campaign POST /areas/take-back",
    "campaign POST /areas/{area_id}/reopen",
    "campaign PUT /campaigns/{campaign_id}/goals/{unit}",
    "campaign PUT /guides/{word}",
    "training POST /offers/batch",
    "training POST /me/enrolments/{session_id}",
    "training POST /me/enrolments/{session_id}/withdraw",
    "training POST /offers/{offer_id}/withdraw",
    "training POST /obligations/open",
    "training PATCH /courses/{course_id}",
    "training PUT /courses/{course_id}/required",
    "training PATCH /sessions/{session_id}",
    "training PUT /introduction",
    "training PUT /me/introduction",
    "training POST /completions/batch",
    "training POST /completions/{completion_id}/void",
    "training POST /sessions/{session_id}/enrolments",
    "training POST /sessions/{session_id}/enrolments/{member_id}/withdraw",
    "training PUT /study-plans/{year}/{unit}/courses/{course_id}",
    "training DELETE /me/calendar",
    "metrics PUT /targets/{key}/{year}/{unit}",
    "metrics DELETE /targets/{key}/{year}/{unit}",
    "metrics POST /targets/{key}/{year}/{unit}/break-down",
    "metrics PUT /targets/{key}/{year}/{unit}/break-down",
    "metrics PUT /baselines/{key}",
    "metrics DELETE /baselines/{key}/{unit}",
    "access PUT /organisation",
    "mail POST /messages/{message_id}/stop",
    "mail PUT /templates/{kind}",
    "mail DELETE /templates/{kind}",
    "mail POST /templates/{kind}/preview",
}
"""Routes that do not return 409 when a request is resent with a different body.

These routes either overwrite the stored value or return a separate result for each item.
"""

IF_ASKED = {"personal", "contact"}
"""Response fields that are returned only if the request has an X-Purpose header."""

NOT_REPLAYED = {
    "access POST /links",
    "access POST /sessions",
    "access POST /consultation-links/token",
    "access POST /token",
    "access POST /codes",
    "access POST /me/evenings/join",
    "access POST /sign-in/begin",
    "access POST /sign-in/code",
    "access POST /sign-in/code/verify",
    "access POST /sign-in/passkey",
    "access POST /sign-in/passkey/options",
    "access POST /invitations",
    "access POST /invitations/setup",
    "access POST /invitations/preview",
    "access POST /invitations/accept",
    "access POST /me/token",
    "access POST /me/sessions/{session_id}/end",
    "access POST /me/passkeys",
    "access POST /me/passkeys/options",
    "access POST /me/passkeys/{passkey_id}/remove",
    "access POST /trials/begin",
    "mail POST /mailings/test",
    "membership POST /me/address",
    "membership POST /me/address/confirm",
    "membership POST /me/leave",
    "membership POST /members/search",
    "membership POST /member-list/search",
    "membership POST /names/search",
    "membership POST /call-list/search",
    "membership POST /panel/answers",
    "campaign POST /units/{code}/calendar",
    "campaign DELETE /areas/{area_id}",
    "campaign DELETE /campaigns/{campaign_id}",
    "campaign DELETE /workplaces/{workplace_id}",
    "campaign POST /me/calendar",
    "training POST /me/calendar",
}
"""Routes whose second response differs: they issue or consume tokens, log access or delete."""

MORE_SCOPES = {
    "access POST /links": "campaign:report",
    "access POST /invitations/setup": "membership:appoint",
    "membership POST /members": "membership:write",
    "membership POST /imports": "membership:personal",
    **{
        f"membership POST /imports/{{import_id}}/{step}": "membership:personal"
        for step in IMPORT_STEPS
    },
    "membership PATCH /members/{member_id}": "membership:write",
    "membership POST /assignments": "membership:appoint",
    "membership POST /assignments/{assignment_id}/end": "membership:appoint",
    "membership POST /assignments/{assignment_id}/void": "membership:appoint",
    "membership PUT /assignments/{assignment_id}/evaluation": "membership:appoint",
}
"""The additional token scope that each of these routes needs.

To create a link, the caller must have every scope that the link grants. Appointing an officer needs
a separate scope, because officer roles grant access.
"""

EXCLUSIVE = {"metrics POST /rebuild"}
"""Routes that refuse a new request while an earlier one is still running."""


@FORMATS.checks("date-time")
def is_instant(value: object) -> bool:
    """Return True if the value is an RFC 3339 timestamp in UTC, or is not a string."""
    return not isinstance(value, str) or INSTANT.fullmatch(value) is not None


def check(op: Operation, answer: Answer) -> None:
    """Assert that the response has a documented status and exactly the documented fields."""
    assert answer.status_code in op.answers, f"{op}: {answer.status_code} {answer.text}"
    schema = op.answers[answer.status_code]
    if schema is None:
        return
    assert answer.headers["Content-Type"] == "application/json"
    whole = {**schema, "components": {"schemas": op.components}}
    validator = Draft202012Validator(whole, format_checker=FORMATS)
    errors = [
        f"{error.json_path}: {error.message}" for error in validator.iter_errors(answer.json())
    ]
    assert not errors, f"{op}: {errors}"
    documented = set(op.resolved(schema)["properties"])
    assert documented - IF_ASKED <= set(answer.json()) <= documented, str(op)


def without_progress(response: Answer) -> dict[str, Any]:
    """Return a response's fields, except those that change while mail is sent."""
    progress = ("is_prepared", "is_finished", "deliveries")
    return {name: value for name, value in response.json().items() if name not in progress}


def ask(given: Given, op: Operation) -> Answer:
    """Send a valid request with the least privileged token that should be accepted."""
    body = None if op.body is None else given.body(op)
    unit = "SE" if is_party_wide(op) else "skane"
    scopes = f"{op.scope} {MORE_SCOPES.get(str(op), '')}"
    # If the token is None, `send` uses the token of the consultation's respondent.
    token = None if op.scope in (None, "campaign:answer") else given.api.token_for(op, scopes, unit)
    return given.api.send(op, given.path_values(op), body, given.query(op), token)


@pytest.mark.parametrize("service", SERVICES)
def test_openapi_schemas_are_valid(api: Api, service: str) -> None:
    for schema in api.documents[service]["components"]["schemas"].values():
        Draft202012Validator.check_schema(schema)


@pytest.mark.parametrize("service", SERVICES)
def test_every_request_field_declares_its_type(api: Api, service: str) -> None:
    for op in api.of(service):
        fields = op.resolved(op.body or {}).get("properties", {})
        for name, schema in {**fields, **op.query, **op.in_path}.items():
            assert op.resolved(schema).get("type"), f"{op}: {name}"


def test_personal_data_is_returned_when_caller_states_a_purpose(given: Given, api: Api) -> None:
    for path in ("/members", "/members/{member_id}"):
        op = api.operation(f"membership GET {path}")
        why = {"X-Purpose": WHY}
        response = api.send(op, given.path_values(op), query=given.query(op), more_headers=why)
        check(op, response)
        assert "Åsa Öberg" in response.text


@pytest.mark.parametrize("service", SERVICES)
@IN_BOTH_MODES
def test_valid_request_returns_documented_response(given: Given, api: Api, service: str) -> None:
    for op in api.of(service):
        response = ask(given, op)
        if str(op) in NOT_THERE:
            assert response.status_code == 404
            continue
        if str(op) == "mail GET /unsubscribe":
            assert response.status_code == 303
            continue
        check(op, response)
        # Only JSON responses can be batch results.
        of_a_batch = response.headers["Content-Type"] == "application/json" and response.json()
        assert not of_a_batch or of_a_batch.get("rejected", 0) == 0, f"{op}: {response.text}"


@IN_BOTH_MODES
def test_list_items_match_documented_schema(given: Given, api: Api) -> None:
    lists = [op for op in api.operations if op.is_list and not op.in_path]
    assert lists
    given.device()
    given.follow_up()
    given.own_conversation()
    given.application()
    given.new_import()
    given.invitation()
    given.snapshot(unit="SE")
    given.target_change()
    given.upcoming_session()
    for op in lists:
        query = {"limit": "500"} if "limit" in op.query else {}
        response = api.send(op, query=query)
        check(op, response)
        if op.path == "/conversations/topics":
            continue  # Topics reported today are not listed until tomorrow.
        if op.path not in ("/dead-letters", "/areas/held", "/me/harassment-reports"):
            assert response.json()["items"], f"{op} has something to show"


@IN_BOTH_MODES
def test_small_pages_return_same_items_as_one_large_page(given: Given, api: Api) -> None:
    api.system.settle_mail()
    given.settle_imports()
    for op in api.operations:
        if "cursor" not in op.query:
            continue
        query, path = {**given.query(op), "limit": "7"}, given.path_values(op)
        whole = api.send(op, path, query={**query, "limit": "500"}).json()["items"]
        pieces: list[Any] = []
        cursor: str | None = ""
        while cursor is not None and len(pieces) < len(whole):
            after = {"cursor": cursor} if cursor else {}
            page = api.send(op, path, query={**query, **after}).json()
            assert len(page["items"]) <= 7
            pieces += page["items"]
            cursor = page["next"]
        assert pieces[: len(whole)] == whole, str(op)


def test_replay_behaviour_is_declared_for_every_write_route(api: Api) -> None:
    writing = {str(op) for op in api.operations if op.method != "GET"}
    assert writing == set(OTHERS) | REPEATABLE | NOT_REPLAYED | EXCLUSIVE


@pytest.mark.parametrize("name", OTHERS)
@IN_BOTH_MODES
def test_request_can_be_replayed_only_with_same_body(given: Given, api: Api, name: str) -> None:
    op = api.operation(name)
    path, body = given.path_values(op), given.body(op)
    first, again = api.send(op, path, body), api.send(op, path, body)
    assert first.status_code == (201 if 201 in op.answers else 200), first.text
    assert (again.status_code, without_progress(again)) == (200, without_progress(first))
    other = api.send(op, path, {**body, **OTHERS[name]})
    assert other.status_code == 409, other.text
    assert other.headers["Content-Type"] == "application/problem+json"
    if "id" in body and op.scope != "me":
        another = api.system.token(subject="another")
        if op.scope == "campaign:answer":
            another = answer_token(given.mentor_id, path["consultation_id"])
        of_another = api.send(op, path, body, token=another)
        assert of_another.status_code == 409, of_another.text
        of_another_unit = api.send(op, path, body, token=api.system.token(unit="skane"))
        assert of_another_unit.status_code in (403, 409), of_another_unit.text
    assert without_progress(api.send(op, path, body)) == without_progress(first)


@pytest.mark.parametrize("service", SERVICES)
def test_repeating_idempotent_request_changes_nothing(
    given: Given, api: Api, service: str, unchanged: Unchanged
) -> None:
    sent_requests = []
    for op in reversed(api.of(service)):
        if str(op) in REPEATABLE and "batch" not in op.path:
            body = None if op.body is None else given.body(op)
            sent_requests.append((op, given.path_values(op), body, given.query(op)))
            assert api.send(*sent_requests[-1]).status_code == 200, str(op)
    with unchanged():
        for request in sent_requests:
            assert api.send(*request).status_code == 200, str(request[0])


@pytest.mark.parametrize("name", [name for name in OTHERS if "{" not in name])
def test_server_generates_id_when_request_omits_it(given: Given, api: Api, name: str) -> None:
    op = api.operation(name)
    body = {k: v for k, v in given.body(op).items() if k != "id"}
    if {"code", "word"} & set(body):
        # These resources are identified by a code or name that the caller chooses.
        assert "id" not in op.resolved(op.body or {})["properties"]
    else:
        created = api.send(op, body=body)
        assert created.status_code == 201
        again = api.send(op, body={**body, "id": created.json()["id"]})
        assert without_progress(again) == without_progress(created)
