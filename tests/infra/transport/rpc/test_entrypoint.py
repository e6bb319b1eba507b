"""Calls membership with nameko's stock client, as a broker user made by `--caller`."""

from collections.abc import Iterator
from datetime import UTC, date, datetime
from decimal import Decimal
from typing import Any
from uuid import UUID, uuid4

import pytest
from nameko.exceptions import IncorrectSignature, MethodNotFound, RemoteError

from infra.security.caller import Person
from tests.infra.transport.rpc.conftest import EXCHANGE, Callee
from tests.infra.transport.rpc.sample_requests import NAME, joining
from tests.membership.client import Client
from tests.support.rpc import stock_proxy

pytestmark = pytest.mark.extended


@pytest.fixture
def membership(callee: Callee, token: str) -> Iterator[Any]:
    with stock_proxy(callee.uri("ombud"), token, EXCHANGE) as rpc:
        yield rpc.membership


def refusal(method: Any, **arguments: Any) -> RemoteError:
    with pytest.raises(RemoteError) as raised:
        method(**arguments)
    error: RemoteError = raised.value
    return error


def test_join_is_replayed_by_id_on_both_ways(callee: Callee, membership: Any) -> None:
    body = joining()
    member = membership.join(**body)
    assert member["id"] == body["id"]
    assert membership.join(**body) == member
    over_http = callee.membership.call("POST", "membership", "/members", body)
    assert over_http.status_code == 200
    assert over_http.json() == member
    assert refusal(membership.join, **body | {"source": "union"}).exc_type == "Conflict"


def test_only_the_first_sender_gets_a_replay(callee: Callee, membership: Any) -> None:
    body = joining()
    member = callee.membership.call("POST", "membership", "/members", body).json()
    assert membership.join(**body) == member
    with stock_proxy(
        callee.uri("ombud"), callee.membership.token(subject="other"), EXCHANGE
    ) as rpc:
        assert refusal(rpc.membership.join, **body).exc_type == "Conflict"


def test_personal_data_needs_a_purpose_and_is_logged(membership: Any, callee: Callee) -> None:
    member_id = membership.join(**joining())["id"]
    why = {"X-Purpose": "Välkomstsamtal"}
    assert NAME not in str(membership.get_member(member_id))
    assert NAME in str(membership.get_member(member_id, headers=why))
    assert "X-Purpose: " in refusal(membership.search_members, name=NAME).value
    rows = Client.of(callee.membership).access_log(member_id)
    assert ("test", "Välkomstsamtal") in [(row["who"], row["purpose"]) for row in rows]


def test_uuids_dates_and_times_may_be_objects(membership: Any) -> None:
    member_id = uuid4()
    union = {"organisation": "Kommunal", "consent_at": datetime.now(UTC)}
    membership.join(**joining(id=member_id, joined_on=date(2026, 5, 4), union=union))
    assert membership.get_member(member_id)["joined_on"] == "2026-05-04"
    assert "Send only JSON" in refusal(membership.join, **joining(name=Decimal(1))).value


def test_query_takes_numbers_and_pages_by_cursor(membership: Any) -> None:
    first = membership.list_units(limit=2)
    second = membership.list_units(limit=1, cursor=first["next"])
    assert first["items"] + second["items"] == membership.list_units(limit=3)["items"]


@pytest.mark.parametrize(
    ("method", "arguments", "kind", "text"),
    [
        ("join", joining(email=NAME), "Invalid", "\nemail: "),
        ("join", joining(union={NAME: 1}), "Invalid", "Unknown"),
        ("join", joining(unit=None), "Invalid", "\nunit: "),
        ("join", {}, "Invalid", "\nunit: "),
        ("get_member", {}, "Invalid", "\nmember_id: "),
        ("get_member", {"member_id": NAME}, "Invalid", "\nmember_id: "),
        ("get_member", {"member_id": str(uuid4())}, "NotFound", ""),
        ("get_unit", {"code": "\0"}, "Invalid", "\ncode: "),
        ("list_units", {"limit": [1]}, "Invalid", "\nlimit: "),
        ("list_units", {"headers": NAME}, "Invalid", "\nheaders: "),
    ],
)
def test_error_keeps_its_type_and_names_the_field(
    callee: Callee, membership: Any, method: str, arguments: dict[str, Any], kind: str, text: str
) -> None:
    error = refusal(getattr(membership, method), **arguments)
    assert error.exc_type == kind, error
    assert text in error.value, error
    line = callee.logged("call_answered")[-1]
    assert line["method"] == method
    assert line["error"] == kind
    assert line["caller"] == "test"
    assert NAME not in error.value + callee.membership.log.read_text(encoding="utf-8")


def test_record_of_a_call_is_logged(callee: Callee, membership: Any) -> None:
    membership.join(**joining())
    refusal(membership.join, **joining(email=NAME))
    lines = callee.logged("record_processed")[-2:]
    assert [line["outcome"] for line in lines] == ["counted", "refused"]
    assert [line["unit"] for line in lines] == ["1280", "1280"]


def test_error_shows_only_the_type_that_http_shows(membership: Any) -> None:
    member = membership.join(**joining(personal_number="19811218-9876"))
    error = refusal(membership.join, **joining(personal_number="19811218-9876"))
    assert error.exc_type == "Conflict"
    assert f"member_id: {member['id']}" in error.value
    assert error.value.startswith("person_registered: This person is already registered.")


def test_unsupported_header_is_refused_as_over_http(membership: Any) -> None:
    error = refusal(membership.join, **joining(), headers={"If-None-Match": "*"})
    assert "choose the `id`" in error.value
    assert membership.join(**joining(), headers={"Prefer": "return=minimal"})["id"]


def test_wrong_arguments_and_methods_raise_errors_of_nameko(membership: Any) -> None:
    with pytest.raises(IncorrectSignature, match="Pass all arguments by keyword"):
        membership.join(joining())
    with pytest.raises(IncorrectSignature, match="Unknown argument `nmae`"):
        membership.join(**joining(nmae=NAME))
    with pytest.raises(IncorrectSignature, match=r"Unknown argument `\(unknown\)`"):
        membership.join(**joining(**{NAME: 1}))
    with pytest.raises(IncorrectSignature, match="`code` is given twice"):
        membership.get_unit("1280", code="1280")
    with pytest.raises(MethodNotFound, match="/docs"):
        membership.check_live()


def test_operation_that_is_not_stable_is_no_method(membership: Any) -> None:
    with pytest.raises(MethodNotFound):
        membership.export_member(uuid4())


def test_call_without_token_is_told_where_it_goes(callee: Callee) -> None:
    with stock_proxy(callee.uri("ombud"), None, EXCHANGE) as rpc:
        error = refusal(rpc.membership.join, **joining())
    assert error.exc_type == "Unauthorized"
    assert "auth_token" in error.value
    line = callee.logged("call_answered")[-1]
    assert line["error"] == "Unauthorized"
    assert line["code"] == "unauthorized"


def test_change_needs_a_passkey_and_is_recorded(callee: Callee, membership: Any) -> None:
    member_id = membership.join(**joining())["id"]
    person = Person(UUID(member_id), uuid4())
    token = callee.membership.token("me membership:write", "SE", subject=member_id, person=person)
    departure = {"left_on": joining()["joined_on"], "reason": "own_request"}
    with stock_proxy(callee.uri("ombud"), token, EXCHANGE) as rpc:
        assert "passkey" in refusal(rpc.membership.leave, member_id=member_id, **departure).value
    response = callee.membership.call("GET", "membership", "/me/changes?routine=true", token=token)
    changes = response.json()["items"]
    assert [change["operation"] for change in changes] == ["join"]
