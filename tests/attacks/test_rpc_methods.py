"""RPC offers exactly the JSON operations that take a token, and shows no more than HTTP."""

import pytest

from infra.config import SERVICES
from samtal.run import service_class
from tests.attacks.over_rpc import OVER_RPC, RpcApi
from tests.contract.given import Given
from tests.process import answer_token

pytestmark = pytest.mark.parametrize(("system", "way"), [OVER_RPC], indirect=["system"])


def test_only_json_operations_with_token_are_methods(api: RpcApi) -> None:
    expected = {api.address(op) for op in api.operations if api.is_method(op)}
    names = [f"{name}.{each}" for name in SERVICES for each in dir(service_class(name))]
    errors = {name: api.caller.call(name, "", {})["error"]["exc_type"] for name in names}
    assert {name for name in names if errors[name] != "MethodNotFound"} == expected
    assert {errors[name] for name in expected} == {"Unauthorized"}


def test_reads_have_the_same_fields_both_ways(
    given: Given, api: RpcApi, givens: dict[str, Given]
) -> None:
    for op in api.operations:
        if op.method == "GET" and api.is_method(op):
            request = (op, given.unsent(op)[0], None, given.query(op))
            over_rpc, over_http = api.send(*request), givens["real"].api.send(*request)
            assert over_rpc.status_code == over_http.status_code, f"{op}: {over_rpc.text}"
            assert over_rpc.json().keys() == over_http.json().keys(), str(op)


def test_token_for_one_consultation_opens_no_other(given: Given, api: RpcApi) -> None:
    answering = [op for op in api.operations if op.scope == "campaign:answer"]
    assert answering
    for op in answering:
        token = answer_token(given.member_id, given.member_id)
        answer = api.send(op, *given.unsent(op), token=token)
        assert (answer.status_code, "something else" in answer.text) == (403, True)
