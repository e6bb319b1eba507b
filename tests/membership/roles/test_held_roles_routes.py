"""Tests over HTTP what a person needs beside the scope."""

from datetime import timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest

from infra.core.errors import Forbidden
from infra.database import Database
from infra.localisation import clock
from infra.security import context
from infra.security.caller import Person
from infra.transport.api.declaration import PATH_VARIABLE
from infra.transport.http.openapi import list_routes
from services.access.roles.scopes import scopes_of
from services.membership.member_details.vault import Vault
from services.membership.roles.endings import end_roles_of_unit
from services.membership.service import MembershipService
from tests.membership.client import PURPOSE, Client
from tests.membership.factories.members import Row
from tests.membership.factories.officers import officer

DAY = "2025-01-01"


def appointment(member: Row, role: str, unit: str = "1280") -> Row:
    return {"member_id": member["id"], "unit": unit, "role": role, "started_on": DAY}


def sign_in(
    membership: Client, role: str, unit: str = "1280", minutes_ago: int = 0
) -> tuple[Row, str]:
    """Appoint a new member. Returns the role and the member's token."""
    member = membership.post_member()
    status, held_role = membership.post("/roles", appointment(member, role, unit))
    assert status == 201
    verified_at = clock.now() - timedelta(minutes=minutes_ago)
    person = Person(UUID(member["id"]), uuid4(), (role,), unit, verified_at)
    token = membership.token(scopes_of([role]), unit, subject=member["id"], person=person)
    return held_role, token


def body_with_status(
    membership: Client, token: str, method: str, path: str, body: Any = None
) -> Row:
    """Return the response's body, with its status under `status`."""
    answer = membership.send(method, path, body, token, PURPOSE)
    return {**answer.json(), "status": answer.status_code}


def test_token_of_a_former_chair_appoints_nobody(membership: Client) -> None:
    own, token = sign_in(membership, "chair")
    other, _ = sign_in(membership, "registrar")
    requests = [
        ("GET", "/audit", None),
        ("GET", f"/members/{other['member_id']}/address", None),
        ("GET", f"/members/{other['member_id']}", None),
        ("POST", "/roles", appointment(membership.post_member(), "union_leader")),
        ("POST", f"/roles/{other['id']}/end", {"ended_on": DAY}),
        ("POST", f"/roles/{other['id']}/void", {}),
        ("PATCH", "/units/1280", {"on": DAY, "name": "Malmö stad"}),
    ]
    assert [
        body_with_status(membership, token, *request)["status"] for request in requests[:2]
    ] == [
        200,
        200,
    ]

    assert membership.post(f"/roles/{own['id']}/end", {"ended_on": DAY})[0] == 200

    for request in requests:
        assert "no longer hold" in body_with_status(membership, token, *request)["detail"], request


def test_appointing_merging_erasing_and_bulk_reading_need_the_passkey(membership: Client) -> None:
    (_, fresh), (_, stale) = (
        sign_in(membership, "chair", minutes_ago=minutes) for minutes in (0, 6)
    )
    member = membership.post_member()
    former = membership.post_member(left_on=DAY, reason="unpaid")
    path = f"/members/{membership.post_member()['id']}"

    for request in (
        ("PATCH", path, {"email": f"{uuid4().hex}@example.se"}),
        ("POST", f"{path}/merge", {"into": member["id"]}),
        ("POST", f"{path}/merge/void", {}),
        ("GET", f"/members?unit={member['unit']}", None),
        ("POST", "/roles", appointment(member, "registrar")),
        ("POST", "/roles", appointment(member, "chair")),
        ("POST", f"/members/{former['id']}/erase", {}),
    ):
        assert body_with_status(membership, stale, *request)["type"] == "confirmation_needed"
        assert body_with_status(membership, fresh, *request)["status"] in (200, 201)


def test_handing_over_a_role_needs_the_passkey_again(membership: Client) -> None:
    (_, fresh), (own, stale) = (
        sign_in(membership, "chair", minutes_ago=minutes) for minutes in (0, 6)
    )
    path = f"/members/{own['member_id']}"
    friend = membership.post_member()

    for request in (
        ("PATCH", path, {"email": f"{uuid4().hex}@example.se"}),
        ("POST", f"{path}/merge", {"into": friend["id"]}),
    ):
        assert body_with_status(membership, stale, *request).get("type") == "confirmation_needed"
        assert "detail" not in body_with_status(membership, fresh, *request)


def test_registrar_cannot_shape_the_organisation(membership: Client) -> None:
    _, token = sign_in(membership, "registrar", "SE")
    changing = [
        route
        for _, route in list_routes(MembershipService)
        if route.url.startswith("/units") and route.method != "GET" and route.scope
    ]
    paths = {(route.method, PATH_VARIABLE.sub("1280", route.url)) for route in changing}
    shaping = [endpoint for endpoint in paths if "/commitments" not in endpoint[1]]

    assert len(shaping) == 7
    for method, path in shaping:
        assert (
            "membership:appoint" in body_with_status(membership, token, method, path, {})["detail"]
        )


def test_import_leaves_out_only_the_holders_address(membership: Client) -> None:
    (chair, _) = sign_in(membership, "chair")
    (_, token) = sign_in(membership, "registrar")
    ids = (chair["member_id"], membership.post_member()["id"])
    items = [{"id": member_id, "email": f"{member_id}@example.se"} for member_id in ids]

    statuses = membership.import_rows(*items, token=token)

    assert statuses == ["unchanged", "changed"]


def test_ending_a_role_needs_the_passkey_again(membership: Client) -> None:
    (_, fresh), (_, stale) = (
        sign_in(membership, "chair", minutes_ago=minutes) for minutes in (0, 6)
    )
    held_role, _ = sign_in(membership, "registrar")
    for action, body in (("end", {"ended_on": DAY}), ("void", {})):
        request = ("POST", f"/roles/{held_role['id']}/{action}", body)
        assert body_with_status(membership, stale, *request)["type"] == "confirmation_needed"
        assert body_with_status(membership, fresh, *request)["status"] == 200


def test_closing_a_unit_with_roles_needs_the_passkey(database: Database, vault: Vault) -> None:
    officer(database, vault, "registrar", "1280")
    stale = Person(uuid4(), uuid4(), ("chair",), "SE", clock.now() - timedelta(minutes=6))
    with (
        context.use_context(context.NOTHING.of("chair", "SE", stale)),
        database.transaction() as session,
        pytest.raises(Forbidden, match="passkey"),
    ):
        end_roles_of_unit(session, "1280", clock.today())
