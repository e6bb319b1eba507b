"""Internal calls tolerate another version, and tell a refusal from an outage."""

from collections.abc import Iterator
from importlib import import_module
from pkgutil import walk_packages
from typing import Any
from unittest.mock import Mock
from uuid import uuid4

import pytest
from marshmallow import EXCLUDE, fields
from nameko.exceptions import MethodNotFound, RemoteError

from infra import contracts
from infra.contracts.call import Call, CallFailed
from infra.contracts.privacy import GET_HISTORY, History, PersonRequest
from infra.core.errors import Forbidden, Invalid, NotFound, Problem, Unauthorized, Unavailable
from infra.service.base import LIST_CHANGES
from infra.transport.rpc.client import Rpc
from infra.validation.schema import schema_of
from scripts.published.calls import internal_routes

REQUEST = PersonRequest(ids=[uuid4()])


def replying(*replies: object) -> Rpc:
    return Rpc(Mock(side_effect=replies), lambda: "token")


def declared_calls() -> Iterator[Call[Any, Any]]:
    yield from LIST_CHANGES.values()
    for module in walk_packages(contracts.__path__, "infra.contracts."):
        for value in vars(import_module(module.name)).values():
            values = value.values() if isinstance(value, dict) else [value]
            yield from (candidate for candidate in values if isinstance(candidate, Call))


def ignores_unknown(field: object) -> bool:
    if isinstance(field, fields.Nested):
        schema = field.schema
        return schema.unknown == EXCLUDE and all(map(ignores_unknown, schema.fields.values()))
    inner = getattr(field, "inner", None) or getattr(field, "value_field", None)
    return inner is None or ignores_unknown(inner)


@pytest.mark.slow
def test_each_declared_call_is_implemented_by_its_service_and_ignores_unknown_fields() -> None:
    routes = internal_routes()
    declared = {f"{c.service}.{c.name}": (c.request, c.response) for c in declared_calls()}
    assert declared == {path: (route.body, route.response) for path, route in routes.items()}
    for classes in declared.values():
        for cls in classes:
            assert ignores_unknown(fields.Nested(schema_of(cls, ignore_unknown=True))), cls
    body = {"ids": [str(REQUEST.ids[0])], "added": 1}
    assert routes["mail.get_history"].load(None, {}, {}, body) == {"body": REQUEST}


def test_unknown_fields_of_a_response_are_ignored() -> None:
    rpc = replying({"entries": [{"on": None, "kind": "mail", "added": 1}], "added": 1})
    assert rpc.ask(GET_HISTORY["mail"], REQUEST).entries[0].kind == "mail"


@pytest.mark.parametrize(
    "reply",
    [
        *(kind("Åsa") for kind in (Forbidden, Unauthorized, Invalid, Problem, MethodNotFound)),
        RemoteError("KeyError", "Åsa"),
        {"entries": "Åsa"},
    ],
)
def test_refusal_is_no_outage_and_repeats_no_data(reply: object) -> None:
    with pytest.raises(CallFailed, match="mail is running, but the call get_history") as raised:
        replying(reply).ask(GET_HISTORY["mail"], REQUEST)
    assert raised.value.status == 500
    assert "Åsa" not in str(raised.value.document())


@pytest.mark.parametrize("kind", [Unavailable, NotFound])
def test_outage_and_declared_error_reach_the_caller(kind: type[Problem]) -> None:
    with pytest.raises(kind):
        replying(kind()).ask(GET_HISTORY["mail"], REQUEST)


def test_parallel_calls_leave_out_only_unavailable_services() -> None:
    rpc = replying({"entries": []}, Unavailable(), Unavailable())
    assert rpc.ask_each(GET_HISTORY, REQUEST) == {"mail": History(entries=[])}
    with pytest.raises(CallFailed):
        replying({"entries": []}, Unavailable(), Forbidden()).ask_each(GET_HISTORY, REQUEST)
