"""What another system can find in the register."""

from itertools import pairwise, product
from uuid import UUID, uuid4

import pytest

from infra.localisation import clock
from infra.security.caller import Person
from infra.security.scopes import STABLE_ONLY
from tests.membership.client import Client
from tests.support.process import eventually


def test_fee_scope_alone_finds_a_member_and_records_the_fee(membership: Client) -> None:
    number = {"member_number": "880417"}
    fee = {"paid_until": "2027-12-31"}
    member_id = membership.post_member(**number)["id"]
    scopes = f"membership:fees {STABLE_ONLY}"
    token = membership.token(scopes, "1280", subject="fees")

    paid = membership.send("PUT", f"/members/{member_id}/fee", fee, token, "A payment")
    found = membership.with_purpose("/fees/search", number, token)
    elsewhere = membership.with_purpose("/fees/search", number, membership.token(scopes, "1281"))

    fee |= {"id": member_id, "status": "member", "revision": paid.json()["revision"]}
    assert paid.json() == {**fee, "awaits_reinstatement": False}
    assert found.json()["items"] == [fee]
    assert elsewhere.json()["items"] == []
    assert membership.readers(member_id) == [("fees", "patch"), ("fees", "search")]
    for path in ("/fees", "/fee-system/changes.xlsx", f"/members/{member_id}"):
        assert membership.with_purpose(path, token=token).status_code == 403


def test_many_numbers_are_searched_at_once(membership: Client) -> None:
    padded_id = membership.post_member(unit="1280", member_number="0077001")["id"]
    plain_id = membership.post_member(unit="1280", member_number="N-2")["id"]
    outside_id = membership.post_member(unit="1281", member_number="N-3")["id"]
    token = membership.token("membership:personal", "1280", subject="courses")
    numbers = {"member_numbers": ["N-2", "N-3", "77001", "N-4", "N-2"]}

    found = membership.with_purpose("/member-numbers/search", numbers, token)

    assert found.json()["member_ids"] == [plain_id, None, padded_id, None, plain_id]
    assert membership.readers(plain_id) == [("courses", "search")]
    assert membership.readers(outside_id) == []


def test_payment_for_a_duplicate_needs_the_remaining_records_unit(membership: Client) -> None:
    kept_id = membership.post_member()["id"]
    path = f"/members/{membership.post_member(unit='1281')['id']}"
    membership.post(f"{path}/merge", {"into": kept_id})
    fee = {"paid_until": str(clock.today())}
    inside = membership.token("membership:fees", "1280", subject="fees")
    outside = membership.token("membership:fees", "1281")

    refused = membership.send("PUT", f"{path}/fee", fee, outside, "A payment")
    paid = membership.send("PUT", f"{path}/fee", fee, inside, "A payment")

    assert refused.status_code == 403
    assert paid.json()["id"] == kept_id
    assert ("fees", "patch") in membership.readers(kept_id)


def test_only_a_payments_response_reveals_a_departure_as_unpaid(membership: Client) -> None:
    path = f"/members/{membership.post_member()['id']}"
    today = str(clock.today())
    assert membership.with_purpose(f"{path}/leave", {"left_on": today, "reason": "unpaid"}).ok
    token = membership.token("membership:read membership:write membership:fees")

    for method, end, body in (
        ("PUT", "/fee", {"paid_until": today}),
        ("PATCH", "", {"paid_until": today}),
        ("PATCH", "", {"interests": []}),
    ):
        response = membership.send(method, path + end, body, token, "A payment").json()
        assert response["awaits_reinstatement"] == ("paid_until" in body)
    assert "awaits_reinstatement" not in membership.get(path, token)


def test_treasurer_cannot_learn_whose_number_it_is(membership: Client) -> None:
    member = membership.post_member()
    membership.appoint(member, "1280", "treasurer")
    person = Person(UUID(member["id"]), uuid4(), ("treasurer",), "1280")
    token = membership.token("membership:fees", "1280", subject=member["id"], person=person)

    response = membership.with_purpose("/fees/search", {"member_number": "1"}, token)

    assert "lacks the scope membership:personal" in response.text


def test_connection_finds_no_record_with_a_code_name(membership: Client) -> None:
    member = membership.post_member(unit="2425")
    record = membership.with_purpose(f"/members/{member['id']}/pseudonymise", {}).json()
    requests = {
        "/members?unit=2425": None,
        f"/members/{record['id']}": None,
        "/members/search": {"name": record["code_name"]},
    }
    connection = membership.token(f"membership:read membership:personal {STABLE_ONLY}")
    for path, body in requests.items():
        assert record["id"] in membership.with_purpose(path, body).text
        assert record["id"] not in membership.with_purpose(path, body, connection).text


@pytest.mark.parametrize("action", ["erase", "pseudonymise"])
def test_connection_cannot_tell_erased_records_from_unknown_ones(
    membership: Client, action: str
) -> None:
    ids = [membership.post_member(unit="2425")["id"] for _ in range(3)]
    scopes = f"membership:read membership:write {STABLE_ONLY}"
    tokens = {unit: membership.token(scopes, unit) for unit in ("SE", "2425")}
    for duplicate, into in pairwise(ids):
        assert membership.with_purpose(f"/members/{duplicate}/merge", {"into": into}).ok
        assert membership.get(f"/members/{duplicate}", tokens["SE"])["merged_into"] == into
    departure = {"left_on": str(clock.today()), "reason": "own_request"}
    if action == "erase":
        assert membership.with_purpose(f"/members/{ids[-1]}/leave", departure).ok
    record = membership.with_purpose(f"/members/{ids[-1]}/{action}", {}).json()

    for (unit, token), member_id in product(tokens.items(), {*ids, record["id"]}):
        assert member_id not in str(membership.get(f"/members?unit={unit}&limit=500", token))
        for method, end, body in (
            ("GET", "", None),
            ("PATCH", "", {"interests": []}),
            ("POST", "/leave", departure),
        ):
            assert (
                membership.send(method, f"/members/{member_id}{end}", body, token).status_code
                == 404
            )


@pytest.mark.parametrize(("action", "scope"), [("leave/void", "write"), ("reinstate", "fees")])
def test_connection_takes_back_a_departure_but_not_an_officers(
    membership: Client, action: str, scope: str
) -> None:
    today = str(clock.today())
    member, officer = (membership.post_member(paid_until=today) for _ in range(2))
    membership.appoint(officer, "1280", "treasurer")
    token = membership.token(f"membership:{scope} {STABLE_ONLY}")
    undo = {"left_on": today} if action == "leave/void" else {}
    departure = {"left_on": today, "reason": "unpaid"}
    path, officer_path = (f"/members/{person['id']}" for person in (member, officer))
    left = membership.post(f"{path}/leave", departure)[1]
    membership.post(f"{officer_path}/leave", departure)

    stale = membership.post(f"{path}/{action}", undo | {"revision": member["revision"]}, token)[1]
    back = membership.post(f"{path}/{action}", undo | {"revision": left["revision"]}, token)[1]
    refused = membership.post(f"{officer_path}/{action}", undo, token)[1]

    assert stale["type"] == "stale_revision"
    assert back["status"] == "member"
    assert back["revision"] == membership.get(path)["revision"]
    assert refused["type"] == "member_holds_role"
    assert membership.get(officer_path)["status"] == "left"


def test_connections_exports_are_all_audited_but_mailed_once_a_day(membership: Client) -> None:
    for unit in ("2401", "2403"):
        membership.post_member(unit=unit)
    scopes = f"membership:export membership:personal {STABLE_ONLY}"
    head = membership.feed_head()

    for name, unit in (("dues", "2401"), ("dues", "2403"), ("dues", "2401"), ("bank", "2401")):
        token = membership.token(scopes, subject=name)
        assert membership.with_purpose(f"/fee-system/changes?unit={unit}", token=token).ok

    audit = membership.get("/audit?limit=500")["items"]
    exported = [entry["unit"] for entry in audit if entry["kind"] == "list_exported"]
    assert exported[:4] == ["2401", "2401", "2403", "2401"]
    eventually(lambda: not membership.get("/events?limit=1")["pending"], "the feed is complete")
    mails = membership.get(f"/events?after={head}&names=mail_requested")["items"]
    units = [mail["data"]["unit"] for mail in mails if mail["data"]["kind"] == "list_exported"]
    assert units == ["SE", "SE"]
