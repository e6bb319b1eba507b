"""Tests that what happens in access reaches the audit."""

from tests.access.client import ok, signed_in
from tests.conftest import System


def test_chair_finds_their_link_passkey_and_appointment(embedded: System) -> None:
    chair = signed_in(embedded, "chair", "1280", name="Olle Ord")
    embedded.settle()

    entries = ok(embedded.call("GET", "membership", "/audit?unit=SE"))["items"]

    own = [entry for entry in entries if entry["member_id"] == chair.member_id]
    assert [(entry["kind"], entry["actor"] and entry["actor"]["name"]) for entry in own] == [
        ("role_started", None),
        ("passkey_registered", "Olle Ord"),
        ("setup_link_issued", None),
    ]
