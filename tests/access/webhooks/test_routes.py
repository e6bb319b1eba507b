"""Tests who may manage a webhook, and which events a chair's webhook gets."""

import json
from collections.abc import Iterator
from datetime import timedelta
from uuid import uuid4

import pytest

from infra.localisation import clock
from infra.security.caller import Person
from services.access.webhooks.models import Webhook
from tests.access.client import Member, ok, signed_in
from tests.conftest import System
from tests.contract.seeded_data.access import person_of
from tests.support.process import PROJECT

HOOK = {"url": "https://atlas.invalid/hooks", "events": ["training"]}
HEADER = {"name": "Authorization", "value": "Bearer only-for-atlas"}
LEFT = "membership.member_left.v1"
OPERATOR_HOOK = {**HOOK, "events": [LEFT]}
"""A webhook for an event that says why a member left, which only the operator may ask for."""
WRITES = [
    ("POST", "", HOOK),
    ("PUT", "", HOOK),
    ("POST", "/secret", {"overlap_seconds": 0}),
    ("POST", "/replay", {"after": 0}),
    ("POST", "/test", {}),
    ("DELETE", "", None),
]


@pytest.fixture(scope="module")
def chair(embedded: System) -> Member:
    return signed_in(embedded, "chair", "SE")


@pytest.fixture
def path(embedded: System) -> Iterator[str]:
    """The path of a new connection's webhook."""
    body = {"name": f"hook_{uuid4().hex}", "scopes": [], "unit": "SE", "secret": uuid4().hex}
    ok(embedded.call("POST", "access", "/connections", body))
    yield f"/connections/{body['name']}/webhook"
    embedded.call("DELETE", "access", f"/connections/{body['name']}")


def test_service_name_excludes_leaving_reasons() -> None:
    webhook = Webhook(events=["membership"])
    schemas = {
        file.stem: json.dumps(json.loads(file.read_text("utf-8")))
        for file in (PROJECT / "docs/events").glob("membership.*.json")
    }
    sensitive = {name for name, text in schemas.items() if "exclusion" in text}
    assert LEFT in sensitive
    assert not any(map(webhook.subscribes_to, sensitive))
    assert webhook.subscribes_to("membership.member_joined.v1")
    assert Webhook(events=[LEFT]).subscribes_to(LEFT)


def test_internal_events_are_neither_granted_nor_sent(embedded: System, path: str) -> None:
    internal = "membership.mail_requested.v1"
    assert not Webhook(events=["membership", internal]).subscribes_to(internal)
    for name in (internal, "mail", "campaign.misspelt.v1"):
        assert embedded.call("POST", "access", path, {**HOOK, "events": [name]}).status_code == 422


def test_chair_cannot_subscribe_a_webhook_to_operator_events(chair: Member, path: str) -> None:
    assert chair.call("POST", "access", path, OPERATOR_HOOK).status_code == 403
    ok(chair.call("POST", "access", path, HOOK))
    assert chair.call("PUT", "access", path, OPERATOR_HOOK).status_code == 403


def test_repeated_request_gets_the_same_signing_secret(chair: Member, path: str) -> None:
    creation = {**HOOK, "secret_id": str(uuid4())}
    created = ok(chair.call("POST", "access", path, creation))
    assert ok(chair.call("POST", "access", path, creation)) == created
    assert chair.call("POST", "access", path, HOOK).status_code == 409

    rotation = {"overlap_seconds": 60, "id": str(uuid4())}
    rotated = ok(chair.call("POST", "access", f"{path}/secret", rotation))
    assert rotated != created
    assert ok(chair.call("POST", "access", f"{path}/secret", rotation)) == rotated


@pytest.fixture
def operator_path(embedded: System, chair: Member, path: str) -> str:
    """The path of a webhook that the chair created, and the operator gave operator-only events."""
    ok(chair.call("POST", "access", path, HOOK))
    assert ok(embedded.call("PUT", "access", path, OPERATOR_HOOK))["has_operator_events"]
    return path


def test_chair_cannot_change_take_over_or_rewind_a_webhook_with_operator_events(
    chair: Member, operator_path: str
) -> None:
    change = chair.call("PUT", "access", operator_path, HOOK)
    assert change.status_code == 403
    takeover = chair.call("POST", "access", f"{operator_path}/secret", {"overlap_seconds": 0})
    assert takeover.status_code == 403
    rewind = chair.call("POST", "access", f"{operator_path}/replay", {"after": 0})
    assert rewind.status_code == 403
    by_time = chair.call("POST", "access", f"{operator_path}/replay", {"since": "2026-05-01"})
    assert by_time.status_code == 403


def test_chair_can_resume_and_remove_a_webhook_with_operator_events(
    chair: Member, operator_path: str
) -> None:
    ok(chair.call("POST", "access", f"{operator_path}/replay", {}))
    ok(chair.call("DELETE", "access", operator_path))


def test_changes_need_passkey_and_party_wide_token(
    embedded: System, chair: Member, path: str
) -> None:
    ok(embedded.call("POST", "access", path, HOOK))
    person = person_of(chair)
    long_ago = clock.now() - timedelta(hours=1)
    stale = Person(person.member_id, person.session_id, person.roles, person.reach, long_ago)
    unconfirmed = embedded.token("access:settings", subject=chair.member_id, person=stale)
    of_district = embedded.token(unit="skane")
    for method, end, body in WRITES:
        refusal = embedded.call(method, "access", path + end, body, unconfirmed)
        assert refusal.status_code == 403
        assert refusal.json()["type"] == "confirmation_needed"
        assert embedded.call(method, "access", path + end, body, of_district).status_code == 403
    assert embedded.call("GET", "access", "/webhooks", token=of_district).status_code == 403


def test_change_keeps_positions_and_never_shows_secret(embedded: System, path: str) -> None:
    body = {**HOOK, "events": ["membership", "training"], "from_start": True}
    secret = ok(embedded.call("POST", "access", path, body))["secret"]
    changed = embedded.call("PUT", "access", path, {**HOOK, "events": ["membership", "campaign"]})
    head = ok(embedded.call("GET", "campaign", "/events?limit=1"))["head"]
    positions = {feed["source"]: feed["position"] for feed in ok(changed)["feeds"]}
    assert positions == {"membership": 0, "campaign": head}
    assert secret not in changed.text + embedded.call("GET", "access", "/webhooks").text


def test_position_needs_a_source_if_the_webhook_follows_several(
    embedded: System, path: str
) -> None:
    ok(embedded.call("POST", "access", path, {**HOOK, "events": ["membership", "training"]}))
    refusal = embedded.call("POST", "access", f"{path}/replay", {"after": 900_000})
    assert refusal.status_code == 422
    assert list(refusal.json()["errors"]) == ["source"]
    body = {"after": 1, "source": "membership"}
    moves = ok(embedded.call("POST", "access", f"{path}/replay", body))["moves"]
    assert {move["source"]: move["to_position"] for move in moves} == {"membership": 1}
    ok(embedded.call("POST", "access", f"{path}/replay", {"after": 0}))


def test_revoked_connection_leaves_no_webhook(embedded: System, path: str) -> None:
    ok(embedded.call("POST", "access", path, HOOK))
    ok(embedded.call("DELETE", "access", path.removesuffix("/webhook")))
    names = [
        webhook["name"] for webhook in ok(embedded.call("GET", "access", "/webhooks"))["items"]
    ]
    assert path.split("/")[2] not in names


def test_connection_for_one_district_gets_no_webhook(embedded: System) -> None:
    body = {"name": f"hook_{uuid4().hex}", "scopes": [], "unit": "skane", "secret": uuid4().hex}
    ok(embedded.call("POST", "access", "/connections", body))
    refusal = embedded.call("POST", "access", f"/connections/{body['name']}/webhook", HOOK)
    assert refusal.status_code == 409


def test_connection_with_webhook_cannot_be_limited_to_district(embedded: System, path: str) -> None:
    ok(embedded.call("POST", "access", path, HOOK))
    refusal = embedded.call("PATCH", "access", path.removesuffix("/webhook"), {"unit": "skane"})
    assert refusal.status_code == 409


def test_header_is_never_shown_and_does_not_follow_a_new_url(embedded: System, path: str) -> None:
    ok(embedded.call("POST", "access", path, {**HOOK, "header": HEADER}))
    kept = embedded.call("PUT", "access", path, HOOK)
    assert ok(kept)["header_name"] == "Authorization"
    assert HEADER["value"] not in kept.text + embedded.call("GET", "access", "/webhooks").text
    moved = {**HOOK, "url": "https://atlas.invalid/other"}
    assert list(embedded.call("PUT", "access", path, moved).json()["errors"]) == ["header"]
    assert not ok(embedded.call("PUT", "access", path, {**moved, "header": None}))["header_name"]


def test_only_the_owner_gives_a_header(embedded: System, chair: Member, path: str) -> None:
    ok(embedded.call("POST", "access", path, HOOK))
    refusal = chair.call("PUT", "access", path, {**HOOK, "header": HEADER})
    assert refusal.json()["type"] == "webhook_has_other_owner"


def test_header_cannot_replace_or_inject_others(embedded: System, path: str) -> None:
    names = ("HOST", "Webhook_Signature", "Content-Type", "Transfer-Encoding", "A: b")
    for field, text in [*(("name", name) for name in names), ("value", "a\nHost: b")]:
        refusal = embedded.call("POST", "access", path, {**HOOK, "header": HEADER | {field: text}})
        assert list(refusal.json()["errors"]) == [f"header.{field}"]
