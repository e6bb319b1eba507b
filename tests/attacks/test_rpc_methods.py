"""RPC offers the stable JSON operations that take a token, and shows no more than HTTP."""

import re

import pytest

from infra.config import SERVICES
from infra.domain.organisation.role_scopes import SCOPES_OF_ROLES
from infra.security.scopes import CALLING_SCOPES, SCOPES
from samtal.broker.users import CALLING_SERVICES
from samtal.installation.run import service_class
from tests.attacks.over_rpc import OVER_RPC, RpcApi
from tests.contract.seeded_data import SeededData

pytestmark = pytest.mark.parametrize(("system", "transport"), [OVER_RPC], indirect=["system"])


def test_only_stable_json_operations_with_token_are_methods(api: RpcApi) -> None:
    expected = {api.address(op) for op in api.operations if api.is_method(op)}
    names = [f"{name}.{attribute}" for name in SERVICES for attribute in dir(service_class(name))]
    errors = {name: api.caller.call(name, "", {})["error"]["exc_type"] for name in names}
    # The calls between the services are missing from `api`.
    expected |= {name for name in names if ".internal_" in name}
    assert {name for name in names if errors[name] != "MethodNotFound"} == expected
    assert {errors[name] for name in expected} == {"Unauthorized"}


def test_no_role_or_other_service_may_call_internal_methods(api: RpcApi) -> None:
    names = [f"{name}.{attribute}" for name in SERVICES for attribute in dir(service_class(name))]
    internal = [name for name in names if ".internal_" in name]
    assert internal
    calling = set(" ".join(CALLING_SCOPES.values()).split())
    others = " ".join(scope for scope in SCOPES if scope not in calling)
    assert not any(calling & scopes for scopes in SCOPES_OF_ROLES.values())
    for name in internal:
        reply = api.caller.call(name, api.system.token(others), {"body": {}})
        assert reply["error"]["exc_type"] == "Forbidden", name


def test_mail_and_access_cannot_make_each_others_calls(api: RpcApi) -> None:
    names = [f"{name}.{attribute}" for name in SERVICES for attribute in dir(service_class(name))]
    of_access = {
        "membership.internal_find_single_sign_on_member",
        "membership.internal_find_address_owners",
        "membership.internal_get_identities",
        "membership.internal_identify_joiner",
        "membership.internal_get_public_details",
        "campaign.internal_list_public_activities",
        "mail.internal_get_code_status",
        "mail.internal_send_secret",
    }
    for name in (name for name in names if ".internal_" in name):
        other = api.system.token(CALLING_SCOPES["mail" if name in of_access else "access"])
        assert api.caller.call(name, other, {"body": {}})["error"]["exc_type"] == "Forbidden", name


def test_membership_can_call_only_for_its_own_needs(api: RpcApi) -> None:
    names = [f"{name}.{attribute}" for name in SERVICES for attribute in dir(service_class(name))]
    token = api.system.token(CALLING_SCOPES["membership"])
    for name in (name for name in names if ".internal_" in name):
        error = api.caller.call(name, token, {"body": {}})["error"]["exc_type"]
        # The broker must allow exactly what the token does.
        is_allowed = re.fullmatch(CALLING_SERVICES["membership"], name.partition(".")[2])
        assert error == ("Invalid" if is_allowed else "Forbidden"), name


def test_reads_have_the_same_fields_both_ways(
    seeded: SeededData, api: RpcApi, seeded_by_mode: dict[str, SeededData]
) -> None:
    for op in api.operations:
        if op.method == "GET" and api.is_method(op):
            request = (op, seeded.unsent_path(op), None, seeded.query(op))
            over_rpc = api.send(*request)
            over_http = seeded_by_mode["real"].api.send(*request)
            assert over_rpc.status_code == over_http.status_code, f"{op}: {over_rpc.text}"
            assert over_rpc.json().keys() == over_http.json().keys(), str(op)
