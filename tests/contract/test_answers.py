"""Responses match the OpenAPI documents, and repeated requests are idempotent."""

import re
from collections.abc import Iterator
from typing import Any
from uuid import uuid4

import pytest
from jsonschema import Draft202012Validator, FormatChecker

from infra.config import SERVICES
from tests.contract.api import WHY, Api, Operation
from tests.contract.changed import with_each_field_changed
from tests.contract.client import Answer
from tests.contract.conftest import IN_BOTH_MODES, Unchanged
from tests.contract.seeded_data import EXAMPLES, SeededData, example_of
from tests.contract.seeded_data.petitions import petition
from tests.contract.seeded_data.values import with_volunteer
from tests.contract.valid_requests import ask

FORMATS = FormatChecker(formats=("date", "uuid"))
INSTANT = re.compile(r"\d{4}-\d{2}-\d{2}T\d{2}:\d{2}:\d{2}(\.\d+)?Z")

CONFLICTS = {name: example.conflict for name, example in EXAMPLES.items() if example.conflict}

NOT_COMPARED = {
    # Another id makes another edit, and the same id with another reach corrects the edit.
    "campaign POST /activities/{activity_id}/series/cancel": {"edit_id", "only_this"},
    # These are conditions for merging, and don't change what a merge does.
    "membership POST /members/{member_id}/merge": {"revision", "into_revision", "rejoins"},
    # A repetition names the revision that its first attempt replaced.
    "campaign POST /conversations/{conversation_id}/correct": {"revision"},
    # The place applies when the statement is added. Later statements may have moved it since.
    "campaign POST /consultations/{consultation_id}/statements": {"index"},
    # These are ignored, because the example lacks the scope `events:read`, and supplies the secret.
    "access POST /connections": {"events", "secret_id"},
    # Another value asks for another thing, so the request succeeds.
    "campaign POST /areas/{area_id}/rounds": {"round"},
    "membership POST /members/{member_id}/transfer": {"unit"},
    "membership POST /panel/waves/{wave_id}/invitations": {"seed"},
    "membership POST /vocabulary": {"kind"},
}
"""The fields that may differ from the first request's without causing a refusal."""

NOT_REPEATED_AFTER = {
    # These remove the request's text for good, so nothing is left to compare it with.
    "campaign POST /templates/{template_id}/take-down",
    "membership POST /members/{member_id}/erase",
    "membership POST /members/{member_id}/pseudonymise",
    "membership POST /petitions/{petition_id}/take-down",
    "membership POST /prospects/{prospect_id}/erase",
    # The caller is told that the completion no longer counts.
    "training POST /completions/{completion_id}/void",
}
"""The changes after which a repeated create is refused."""

NOT_THERE = {
    *(f"{service} GET /dead-letters/{{dead_letter_id}}" for service in SERVICES),
    # Demo roles and demo tokens exist only in the demo.
    "access POST /demo-token",
    "access POST /demo-roles/sign-in",
    # Signing in with single sign-on needs an identity provider.
    "access POST /sign-in/begin",
    "access GET /sign-in/callback",
}
"""Routes that return 404 in these tests, because the resource or feature is absent."""

CREATES_AT_FIRST = {"campaign POST /templates/{template_id}/versions"}
"""Routes whose repetition is harmless, but whose first request creates something."""

IF_ASKED = {"personal", "contact", "mail_opted_out"}
"""Response fields that are returned only if the request has an X-Purpose header."""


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


def test_personal_data_is_returned_when_caller_states_a_purpose(
    seeded: SeededData, api: Api
) -> None:
    for path in ("/members", "/members/{member_id}"):
        op = api.operation(f"membership GET {path}")
        why = {"X-Purpose": WHY}
        response = api.send(op, seeded.path_values(op), query=seeded.query(op), more_headers=why)
        check(op, response)
        assert "Åsa Öberg" in response.text


@pytest.mark.extended
@pytest.mark.parametrize("service", SERVICES)
@IN_BOTH_MODES
def test_valid_request_returns_documented_response(
    seeded: SeededData, api: Api, service: str
) -> None:
    for op in api.of(service):
        response = ask(seeded, op)
        if str(op) in NOT_THERE:
            assert response.status_code == 404
            continue
        if str(op) == "mail GET /unsubscribe":
            assert response.status_code == 303
            continue
        if str(op) == "access POST /oauth/token":
            # It takes a form. tests/access/connections sends valid ones.
            assert response.json()["error"] == "invalid_request"
            continue
        if op.path.startswith("/exports/"):
            # It takes a connection's secret, which tests/access/connections sends.
            assert response.status_code == 401
            continue
        check(op, response)
        # Only JSON responses can be batch results.
        of_a_batch = response.headers["Content-Type"] == "application/json" and response.json()
        assert not of_a_batch or of_a_batch.get("rejected", 0) == 0, f"{op}: {response.text}"


@IN_BOTH_MODES
def test_list_items_match_documented_schema(seeded: SeededData, api: Api) -> None:
    lists = [op for op in api.operations if op.is_list and not op.in_path]
    assert lists
    seeded.access.device()
    seeded.access.webhook()
    seeded.membership.support_agreement()
    seeded.access.connection()
    seeded.campaign.own_conversation()
    seeded.campaign.led_activity()
    seeded.campaign.leader_offer()
    seeded.membership.application()
    seeded.membership.new_import()
    seeded.membership.own_contact()
    seeded.membership.own_change()
    petition(seeded)
    seeded.campaign.own_proposal()
    heard = {"unit": "SE", "topic": "skola", "text": "Mindre klasser."}
    seeded.campaign.write("POST", "/door-proposals", heard)
    seeded.mail.invitation()
    seeded.mail.own_mailing()
    seeded.metrics.target_change()
    seeded.training.upcoming_session()
    seeded.training.completion()
    empty = []
    for op in lists:
        query = {"limit": "500"} if "limit" in op.query else {}
        response = api.send(op, query=query)
        check(op, response)
        if op.path == "/conversations/topics":
            continue  # Topics reported today are not listed until tomorrow.
        may_be_empty = op.path in ("/dead-letters", "/areas/held")
        if not (may_be_empty or response.json()["items"]):
            empty.append(str(op))
    assert empty == []


@IN_BOTH_MODES
def test_small_pages_return_same_items_as_one_large_page(seeded: SeededData, api: Api) -> None:
    api.system.settle_mail()
    seeded.membership.settle_imports()
    for op in api.operations:
        if "cursor" not in op.query:
            continue
        query = {**seeded.query(op), "limit": "7"}
        path = seeded.path_values(op)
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
    assert writing == {
        name for name, example in EXAMPLES.items() if example.conflict or example.replay
    }


@pytest.mark.parametrize("name", CONFLICTS)
@IN_BOTH_MODES
def test_request_can_be_replayed_only_with_same_body(
    seeded: SeededData, api: Api, name: str
) -> None:
    op = api.operation(name)
    path = seeded.path_values(op)
    # Any caller may send a volunteer's number, so another caller can send the very same body.
    body = with_volunteer("7", seeded.body(op))
    first = api.send(op, path, body)
    again = api.send(op, path, body)
    assert first.status_code == (201 if 201 in op.answers else 200), first.text
    assert again.status_code == 200
    assert without_progress(again) == without_progress(first)
    other = api.send(op, path, {**body, **CONFLICTS[name]})
    assert other.status_code == 409, other.text
    assert other.headers["Content-Type"] == "application/problem+json"
    for field, changed in with_each_field_changed(op, body):
        if field not in NOT_COMPARED.get(name, ()):
            answer = api.send(op, path, changed)
            assert answer.status_code in (409, 422), f"{field}: {answer.status_code} {answer.text}"
    if "id" in body and op.scope != "me":
        another = api.system.token(subject="another")
        of_another = api.send(op, path, body, token=another)
        assert of_another.status_code == 409, of_another.text
        of_another_unit = api.send(op, path, body, token=api.system.token(unit="skane"))
        assert of_another_unit.status_code in (403, 409), of_another_unit.text
    assert without_progress(api.send(op, path, body)) == without_progress(first)


def edits_of(
    api: Api, create: Operation, path: dict[str, str], record_id: str
) -> Iterator[tuple[Operation, dict[str, str]]]:
    """Yield the routes that change a created record, with their path values. PATCH comes first."""
    collection = create.path.rsplit("/", 1)[1]
    for op in sorted(api.of(create.service), key=lambda op: op.method != "PATCH"):
        variable = re.search(rf"/{collection}/\{{(\w+)\}}", op.path)
        if variable and op.method not in ("GET", "DELETE") and str(op) not in NOT_REPEATED_AFTER:
            values = path | {variable[1]: record_id}
            if set(op.in_path) <= set(values):
                yield op, values


@pytest.mark.parametrize("service", ["campaign", "membership", "training"])
def test_create_can_be_repeated_after_edits(seeded: SeededData, api: Api, service: str) -> None:
    refused = []
    edited_count = 0
    for create in api.of(service):
        # A unit's code or a connection's name is no request's own, so it can only be compared.
        has_id = "id" in create.resolved(create.body or {}).get("properties", {})
        if str(create) not in CONFLICTS or not has_id:
            continue
        path = seeded.path_values(create)
        body = {"id": str(uuid4())} | seeded.body(create)
        assert api.send(create, path, body).ok, str(create)
        for edit, edit_path in edits_of(api, create, path, body["id"]):
            # Some examples don't fit the record's present state, and are refused.
            edited_count += api.send(edit, edit_path, edit.body and seeded.body(edit)).ok
            if api.send(create, path, body).status_code != 200:
                refused.append(f"{create} after {edit}")
                break
    assert refused == []
    assert edited_count > 3


@pytest.mark.parametrize("service", SERVICES)
def test_repeating_idempotent_request_changes_nothing(
    seeded: SeededData, api: Api, service: str, unchanged: Unchanged
) -> None:
    sent_requests = []
    for op in reversed(api.of(service)):
        if example_of(op).replay == "harmless" and not op.is_batch:
            body = None if op.body is None else seeded.body(op)
            sent_requests.append((op, seeded.path_values(op), body, seeded.query(op)))
            first_status = 201 if str(op) in CREATES_AT_FIRST else 200
            assert api.send(*sent_requests[-1]).status_code == first_status, str(op)
    with unchanged():
        for request in sent_requests:
            assert api.send(*request).status_code == 200, str(request[0])


@pytest.mark.parametrize("name", [name for name in CONFLICTS if "{" not in name])
def test_server_generates_id_when_request_omits_it(seeded: SeededData, api: Api, name: str) -> None:
    op = api.operation(name)
    body = {k: v for k, v in seeded.body(op).items() if k not in ("id", "retry_id")}
    if {"code", "word", "ids"} & set(body) or op.path == "/connections":
        # These resources exist already, or have a code or name that the caller chooses.
        assert "id" not in op.resolved(op.body or {})["properties"]
    elif op.path == "/applications":
        # A website is never told the id, which would lead it to the new member.
        assert api.send(op, body=body).json() == {}
    elif "retry_id" in op.resolved(op.body or {})["properties"]:
        # The caller of an anonymous request cannot choose the id, so each request gets a new one.
        answers = [api.send(op, body=body) for _ in range(2)]
        assert [answer.status_code for answer in answers] == [201, 201]
        assert answers[0].json()["id"] != answers[1].json()["id"]
    else:
        created = api.send(op, body=body)
        assert created.status_code == 201
        again = api.send(op, body={**body, "id": created.json()["id"]})
        assert without_progress(again) == without_progress(created)
