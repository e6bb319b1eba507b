"""Signing in with a mailed code."""

from concurrent.futures import ThreadPoolExecutor
from uuid import uuid4

import jwt

from infra.localisation.clock import today
from tests.access.client import Device, Member, ok, signed_in
from tests.conftest import System
from tests.support.process import eventually
from tests.support.secret_mail import code_other_than, code_sent_to, texts_sent_to


def test_code_opens_own_pages_but_no_role(embedded: System) -> None:
    chair = signed_in(embedded)
    ok(chair.request_code(chair.email.upper()))
    assert ok(chair.verify_code(code_sent_to(embedded, chair.email)))["is_signed_in"]
    session = chair.session("1280")
    claims = jwt.decode(session["token"], options={"verify_signature": False})
    assert claims["sub"] == chair.member_id
    assert claims["scope"] == "me"
    assert claims["unit"] == ""
    assert [held_role["is_open"] for held_role in session["roles"]] == [False]


def test_code_works_once_in_any_browser_for_its_address(embedded: System, device: Device) -> None:
    member = Member(embedded)
    other = Member(embedded)
    code = member.new_code()
    _ = other.new_code()
    tries = ((device, other.email), (device, member.email), (member, member.email))
    statuses = [browser.verify_code(code, email=email).status_code for browser, email in tries]
    assert statuses == [422, 200, 422]


def test_pasted_address_and_code_sign_in(embedded: System) -> None:
    member = Member(embedded)
    ok(member.request_code(f"\u202a {member.email}\u200b\n"))
    assert member.verify_code(code_sent_to(embedded, member.email).replace(" ", " \u2013\xa0")).ok


def test_earlier_code_works_after_asking_again(embedded: System) -> None:
    member = Member(embedded)
    codes = [member.new_code() for _ in range(3)]
    assert [member.verify_code(codes[index]).status_code for index in (1, 0, 2)] == [200] * 3


def test_parallel_guesses_get_five_attempts_in_all(system: System) -> None:
    member = Member(system)
    code = member.new_code()
    with ThreadPoolExecutor(5) as pool:
        responses = list(pool.map(lambda _: member.verify_code(code_other_than(code)), range(5)))
    assert [response.status_code for response in responses] == [422] * 5
    assert member.verify_code(code).status_code == 422


def test_unknown_address_gets_the_same_responses(embedded: System) -> None:
    member = Member(embedded)
    unknown = f"{uuid4().hex}@example.se"

    def responses(email: str) -> list[object]:
        device = Device(embedded)
        responses = [device.request_code(email), device.verify_code("0" * 12)]
        responses += [device.request_code(email) for _ in range(5)]
        assert [response.status_code for response in responses] == [
            200,
            422,
            200,
            200,
            200,
            200,
            429,
        ]
        return [
            (response.text if response.status_code != 429 else "", set(response.headers))
            for response in responses
        ]

    assert responses(unknown) == responses(member.email)
    code_sent_to(embedded, member.email)
    assert texts_sent_to(embedded, unknown) == []


def test_stranger_neither_counts_nor_uses_up_codes(embedded: System, device: Device) -> None:
    member = Member(embedded)
    member.new_code()
    assert [device.request_code(member.email).status_code for _ in range(6)] == [200] * 5 + [429]
    for _ in range(5):
        code_sent_to(embedded, member.email)
    ok(member.use_code())


def test_strangers_guesses_reveal_and_spoil_no_code(embedded: System, device: Device) -> None:
    member = Member(embedded)
    code = member.new_code()
    tries = [member.email] * 8 + [f"{uuid4().hex}@example.se"]
    assert (
        len({device.verify_code(code_other_than(code), email=email).text for email in tries}) == 1
    )
    assert member.verify_code(code).ok


def test_limit_of_an_address_shows_also_for_an_unknown_one(embedded: System) -> None:
    member = Member(embedded)
    for email in (member.email, f"{uuid4().hex}@example.se"):
        statuses = [Device(embedded).request_code(email).status_code for _ in range(11)]
        assert statuses == [200] * 10 + [429]
    eventually(lambda: len(texts_sent_to(embedded, member.email)) >= 10, "ten codes arrive")
    embedded.settle_mail()
    assert len(texts_sent_to(embedded, member.email)) == 10


def test_one_client_cannot_try_many_addresses(device: Device) -> None:
    responses = [device.request_code(f"{uuid4().hex}@example.se") for _ in range(61)]
    assert [response.status_code for response in responses] == [200] * 60 + [429]
    assert 0 < int(responses[-1].headers["Retry-After"]) <= 600


def test_shared_address_requires_choice_of_member(embedded: System) -> None:
    anna = Member(embedded, name="Anna Ek")
    stranger = Member(embedded)
    bo = Member(embedded, name="Bo Ek", email=anna.email)
    code = anna.new_code()
    choice = ok(anna.verify_code(code))
    assert {person["name"] for person in choice["people"]} == {"Anna Ek", "Bo Ek"}
    assert anna.post("/access/me/token").status_code == 401
    assert list(anna.verify_code(code, member_id=stranger.member_id).json()["errors"]) == [
        "member_id"
    ]
    ok(anna.verify_code(code, member_id=bo.member_id))
    assert anna.session()["member_id"] == bo.member_id


def test_address_change_ends_codes_and_sessions(embedded: System, device: Device) -> None:
    member = signed_in(embedded, "member")
    ok(device.request_code(member.email))
    code = code_sent_to(embedded, member.email)
    member.change_address()
    assert device.verify_code(code).status_code == 422
    eventually(lambda: member.post("/access/me/token").status_code == 401, "the session ends")


def test_member_who_leaves_is_signed_out(embedded: System) -> None:
    member = signed_in(embedded, "member")
    code = member.new_code()
    leaving = {"left_on": str(today()), "reason": "own_request"}
    ok(embedded.call("POST", "membership", f"/members/{member.member_id}/leave", leaving))
    assert member.verify_code(code).status_code == 422
    eventually(lambda: member.post("/access/me/token").status_code == 401, "the session ends")
