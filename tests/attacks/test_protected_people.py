"""Attempts to find a member who was pseudonymised, and to remove one's own name from the logs."""

from collections.abc import Iterator
from contextlib import closing
from typing import Any
from uuid import UUID

import pytest

from infra.localisation import clock
from tests.access.client import Member, ok
from tests.attacks.officers import BRANCH, DISTRICT, EMBEDDED, Officers, send
from tests.conftest import System

pytestmark = EMBEDDED

TODAY = str(clock.today())
DEPARTURE = {"left_on": TODAY, "reason": "own_request"}


@pytest.fixture
def officer(system: System) -> Iterator[Officers]:
    with closing(Officers(system)) as officers:
        yield officers


def goals(system: System) -> list[Any]:
    system.settle()
    board = ok(system.call("GET", "metrics", f"/goals?unit={BRANCH}"))
    path = ok(system.call("GET", "membership", f"/path?unit={BRANCH}"))
    return [path, *((goal["key"], goal["value"], goal.get("split")) for goal in board["goals"])]


def test_old_id_leads_nowhere_and_no_goal_moves(system: System, officer: Officers) -> None:
    registrar = officer("registrar")
    above = officer("chair", DISTRICT)
    old_id = Member(system, BRANCH, joined_on=TODAY).member_id
    path = f"/members/{old_id}"
    before = goals(system)
    lists = ("membership GET /members", "membership GET /audit", "training GET /obligations")

    def listing(member_id: str) -> list[bool]:
        token = above.session()["token"]
        query = f"?unit={BRANCH}&limit=500"
        return [
            member_id in str(ok(send(system, token, list_request + query)))
            for list_request in lists
        ]

    assert listing(old_id) == [True, False, True]

    new = ok(send(system, registrar.session()["token"], f"membership POST {path}/pseudonymise", {}))

    assert goals(system) == before
    assert listing(old_id) == [False] * 3
    assert listing(new["id"]) == [True, False, False]
    assert UUID(new["id"]).version == 4
    token = above.session()["token"]
    for part in ("", "/profile", "/journey", "/history", "/export"):
        assert send(system, token, f"membership GET {path}{part}").status_code == 403
        assert (
            f'"{BRANCH}"' not in send(system, system.token(), f"membership GET {path}{part}").text
        )
    withdraw = f"training POST {path}/offers/withdraw"
    assert send(system, token, withdraw, {"kind": "member_education"}).status_code == 404
    assert send(system, token, f"training GET {path}/courses").status_code == 404
    entry = ok(send(system, token, f"membership GET /audit?unit={BRANCH}"))["items"][0]
    assert entry["kind"] == "member_pseudonymised"
    assert entry["who"] == registrar.member_id

    for method, part, body in (
        ("POST", "call-notes", {"call": {"called_on": TODAY, "answer": "reached"}}),
        ("PUT", "union-contact", {"agreed": True}),
        (
            "PATCH",
            "willingness",
            {"tasks": True, "offices": True, "consent_at": clock.rfc3339(clock.now())},
        ),
    ):
        response = system.call(method, "membership", f"/members/{new['id']}/{part}", body)
        assert response.status_code == 409

    ok(system.call("POST", "membership", f"/members/{new['id']}/leave", DEPARTURE))
    assert goals(system) != before
    ok(system.call("POST", "membership", f"/members/{new['id']}/leave/void", {"left_on": TODAY}))
    assert goals(system) == before
    assert listing(new["id"]) == [True, False, False]


@pytest.mark.parametrize("way", ["rename", "pseudonymise", "erase", "merge"])
def test_officer_cannot_hide_who_acted(system: System, officer: Officers, way: str) -> None:
    chair = officer("chair")
    victim = officer("member")
    token = chair.session()["token"]
    own = f"/members/{chair.member_id}"
    ok(send(system, token, f"membership GET /members/{victim.member_id}/export"))
    if way == "rename":
        for alias in ("Någon Annan", "Ingen Alls"):
            ok(send(system, token, f"membership PATCH {own}", {"name": alias}))
    elif way == "pseudonymise":
        assert send(system, token, f"membership POST {own}/pseudonymise", {}).status_code == 403
    elif way == "erase":
        ok(send(system, token, f"membership POST {own}/leave", DEPARTURE))
        ok(system.call("POST", "membership", f"{own}/erase", {}))
        chair.roles.clear()
    else:
        dummy = Member(system, BRANCH, name="Någon Annan").member_id
        ok(system.call("POST", "membership", f"{own}/merge", {"into": dummy}))

    audit = ok(system.call("GET", "membership", f"/audit?unit={BRANCH}"))["items"]
    log = ok(send(system, victim.session()["token"], "membership GET /me/access-log"))["items"]
    exported = next(entry for entry in audit if entry["kind"] == "member_exported")
    assert chair.name in exported["actor"]["name"]
    assert chair.name in next(entry for entry in log if entry["what"] == "export")["reader"]["name"]
