"""Each route requires its scope and is limited to the token's unit and subunits.

The routes and their scopes are read from the OpenAPI documents.
"""

import re

from infra.config import SERVICES
from infra.localisation.texts import ADDRESSES
from infra.security.scopes import INCLUDED_SCOPES, SCOPES
from tests.attacks.over_rpc import BOTH_TRANSPORTS, RpcApi, routes_of_transport
from tests.attacks.rights import (
    FROM_ANY_UNIT,
    asked,
    is_out_of_reach,
    is_party_wide,
    place,
    refused,
)
from tests.contract.api import Api, Operation
from tests.contract.seeded_data import SeededData, example_of
from tests.support.process import answer_token

OPEN = {
    "/health",
    "/health/live",
    "/health/ready",
    "/prometheus",
    "/openapi.json",
    "/docs",
    "/docs/{name}",
    "/web/{name}",
    "/covers/{name}",
    "/activities/open",
    "/branches",
    "/organisation",
    "/logo",
    *(ADDRESSES[page] for page in ("meet", "join")),
    *(f"{ADDRESSES[page]}/{{name}}" for page in ("meet", "join", "petition")),
    "/joining/fee",
    "/privacy-notice",
    "/petitions/{petition_id}",
    "/petitions/{petition_id}/picture/{name}",
    "/activities/open/{activity_id}",
    "/activities/{activity_id}/picture/{name}",
    "/units/{code}/contact-address",
    "/units/{code}/picture",
    "/units/{code}/picture/{name}",
    "/units/{code}/public-page",
    "/demo-roles",
    "/mail-status",
    "/sign-in",
    "/sign-in/callback",
}
"""Routes that need no token."""

BY_A_TOKEN_OF_ITS_OWN = {
    "/panel/answers",
    "/panel/answers/lookup",
    "/interest",
    "/interest/confirm",
    "/interest/confirm-signup",
    "/interest/invited",
    "/interest/withdraw",
    "/guest-signups/lookup",
    "/guest-signups/withdraw",
    "/joining",
    "/joining/confirm",
    "/joining/preview",
    "/signatures",
    "/signatures/confirm",
    "/signatures/lookup",
    "/signatures/preview",
    "/signatures/withdraw",
    "/unsubscribe",
    "/preferences",
    "/preferences/lookup",
    "/canvass-links/preview",
    "/consultation-links/token",
    "/sessions",
    "/demo-roles/sign-in",
    "/demo-token",
    "/token",
    "/codes",
    "/sign-in/begin",
    "/sign-in/code",
    "/sign-in/code/verify",
    "/sign-in/joining",
    "/sign-in/passkey",
    "/sign-in/passkey/options",
    "/sign-out",
    "/invitations/preview",
    "/invitations/accept",
    "/me/token",
    "/leave",
    "/oauth/token",
    "/exports/goals.csv",
    "/exports/goals.xlsx",
    "/exports/goals/{key}/series.csv",
}
"""Routes that use an invitation, link, code, passkey or cookie instead of a bearer token."""


ELSEWHERE = ("stockholms-lan", "1281", "nowhere", "se", "")
"""Unit codes that are outside the test data or do not exist."""


def needed_scopes(op: Operation) -> str:
    return f"{op.scope or ''} {example_of(op).extra_scope}".strip()


@BOTH_TRANSPORTS
def test_all_routes_except_public_ones_require_token(seeded: SeededData, api: Api) -> None:
    assert {op.path for op in api.operations if op.scope is None} == OPEN | BY_A_TOKEN_OF_ITS_OWN
    # Both runs take all routes, so that the public ones also read from PostgreSQL.
    for op in api.operations:
        path = seeded.unsent_path(op)
        if op.path == "/health":
            assert seeded.api.system.call("PUT", "access", "/status", {"parts": []}).ok
        answer = api.send(op, path, token="")
        status = 200 if op.path in OPEN else 422
        # No identity provider is configured, so the callback returns 404.
        status = 404 if op.path == "/sign-in/callback" else status
        status = 400 if op.path == "/oauth/token" else status
        status = 401 if op.path.startswith("/exports/") else status
        status = 303 if place(op) == "GET /unsubscribe" else status
        assert answer.status_code == (status if op.scope is None else 401), str(op)
        if not isinstance(api, RpcApi):
            assert op.scope is None or answer.headers["WWW-Authenticate"] == "Bearer"


def test_routes_use_only_known_scopes(api: Api) -> None:
    assert {op.scope for op in api.operations} - {None} <= set(SCOPES)


def test_required_scope_is_consistent_with_service_and_http_method(api: Api) -> None:
    for op in api.operations:
        area, _, right = (op.scope or "").partition(":")
        if op.path.startswith("/unit-tree"):
            # Access names the units for everybody who can read their goals.
            assert op.scope == "metrics:read"
        elif str(op) in ("access GET /holders", "access POST /invitations"):
            # An invitation hands over a role, so it takes the same right as appointing.
            assert op.scope == "membership:appoint"
        elif op.path.endswith(("/week/steps", "/take-down", "/messages/confirm")):
            # Only a chair skips a step, takes a text down or confirms a paused order.
            assert op.scope == "membership:appoint"
        elif op.path.startswith("/week"):
            # Mail only passes on the register's counts, which every role may read.
            assert op.scope == "membership:read"
        elif op.path == "/column-mappings":
            # Membership remembers the columns of the campaign's files for those who import them.
            assert op.scope == "campaign:write"
        elif op.path.startswith("/fee-reminders"):
            # The treasurer sends this fixed text without a general right to send mail.
            assert op.scope == "membership:fees"
        elif op.path == "/lapses":
            # The preview is part of ending the memberships, so it takes the same right.
            assert op.scope == "membership:write"
        elif area in SERVICES:
            assert area == op.service, str(op)
            assert right != ("write" if op.method == "GET" else "read"), str(op)


@BOTH_TRANSPORTS
def test_token_without_required_scope_is_refused(seeded: SeededData, api: Api) -> None:
    for op in routes_of_transport(api):
        if op.scope is not None:
            send = asked(seeded, op)
            enough = {
                op.scope,
                *(one for one in SCOPES if op.scope in INCLUDED_SCOPES.get(one, ())),
            }
            others = " ".join(scope for scope in SCOPES if scope not in enough)
            assert refused(send(api.token(others))), str(op)
            assert refused(send(api.token(f"{op.scope}x {op.scope.upper()}"))), str(op)


@BOTH_TRANSPORTS
def test_scope_is_checked_before_body_validation(seeded: SeededData, api: Api) -> None:
    for op in routes_of_transport(api):
        if op.body is not None and op.scope is not None:
            path = seeded.unsent_path(op)
            answer = api.send(op, path, ["nonsense"], token=api.token("other"))
            assert answer.status_code == 403, str(op)


@BOTH_TRANSPORTS
def test_token_for_another_unit_is_refused(seeded: SeededData, api: Api) -> None:
    acting = [op for op in routes_of_transport(api) if op.scope and place(op) not in FROM_ANY_UNIT]
    assert acting
    for op in acting:
        send = asked(seeded, op)
        for unit in ELSEWHERE:
            assert is_out_of_reach(op, send(api.token(str(op.scope), unit))), f"{op} from {unit}"


def without_time_of_reading(text: str) -> str:
    return re.sub(r'"as_of":"[^"]*T[^"]*"', "", text)


@BOTH_TRANSPORTS
def test_unit_parameter_defaults_to_the_unit_in_the_token(seeded: SeededData, api: Api) -> None:
    lists = [op for op in api.operations if "unit" in op.query and "{" not in op.path]
    assert lists
    api.system.settle_mail()
    seeded.membership.settle_imports()
    for op in lists:
        if place(op) not in FROM_ANY_UNIT:
            query = {name: value for name, value in seeded.query(op).items() if name != "unit"}
            token = api.token(needed_scopes(op), seeded.home)
            implicit = api.send(op, query=query, token=token)
            explicit = api.send(op, query={**query, "unit": seeded.home}, token=token)
            assert implicit.status_code == 200, f"{op}: {implicit.text}"
            expected = without_time_of_reading(explicit.text)
            assert without_time_of_reading(implicit.text) == expected, str(op)


@BOTH_TRANSPORTS
def test_party_wide_routes_refuse_unit_scoped_tokens(seeded: SeededData, api: Api) -> None:
    party_wide = [op for op in routes_of_transport(api) if op.scope and is_party_wide(op)]
    assert party_wide
    for op in party_wide:
        send = asked(seeded, op)
        for unit in ("skane", "1280", seeded.home):
            assert refused(send(api.token(str(op.scope), unit))), f"{op} from {unit}"


@BOTH_TRANSPORTS
def test_units_and_goals_are_readable_from_any_unit(seeded: SeededData, api: Api) -> None:
    for op in api.operations:
        if place(op) in FROM_ANY_UNIT:
            answer = asked(seeded, op)(api.token(str(op.scope), "stockholms-lan"))
            assert answer.ok, str(op)


@BOTH_TRANSPORTS
def test_branch_token_cannot_list_district_wide_data(seeded: SeededData, api: Api) -> None:
    lists = [op for op in api.operations if "unit" in op.query and place(op) not in FROM_ANY_UNIT]
    assert lists
    for op in lists:
        token = api.token(needed_scopes(op), "1280")
        path = seeded.path_values(op)
        district = api.send(op, path, query=seeded.query(op) | {"unit": "skane"}, token=token)
        assert refused(district), str(op)
        branch = api.send(op, path, query=seeded.query(op) | {"unit": "1280"}, token=token)
        assert branch.status_code == 200, str(op)


def test_branch_token_cannot_move_members_or_units_between_branches(
    seeded: SeededData, api: Api
) -> None:
    token = api.token("membership:write membership:appoint", "1280")
    member = seeded.membership.member()
    unit = seeded.membership.unit()
    for path, method, body in (
        (f"/members/{member}/transfer", "POST", {"unit": "1281", "on": "2026-11-01"}),
        (f"/units/{unit}", "PATCH", {"on": "2026-11-01", "parent": "1281"}),
        ("/units/1281", "PATCH", {"on": "2026-11-01", "parent": "skane", "name": "Lund"}),
    ):
        answer = api.system.call(method, "membership", path, body, token)
        assert refused(answer), f"{path}: {answer.text}"
    assert api.system.call("GET", "membership", f"/units/{unit}").json()["parent"] == "1280"


def test_token_for_one_consultation_opens_no_other(seeded: SeededData, api: Api) -> None:
    answering = [op for op in api.operations if op.scope == "campaign:answer"]
    assert answering
    for op in answering:
        token = answer_token(seeded.member_id, seeded.member_id)
        answer = api.send(op, *seeded.unsent(op), token=token)
        assert answer.status_code == 403
        assert "something else" in answer.text
