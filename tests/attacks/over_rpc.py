"""Sends the requests of the attack tests as RPC calls."""

import json
from collections.abc import Mapping
from http.client import HTTPMessage
from typing import Any

import pytest

from infra.config import SERVICES
from infra.core.errors import Invalid
from infra.transport.http.openapi import document
from samtal.installation.run import service_class
from tests.contract.api import HEADERS, Api, Operation
from tests.contract.client import Answer
from tests.support.rpc import PlainCaller

OVER_RPC = ("real", "rpc")
BOTH_TRANSPORTS = pytest.mark.parametrize(
    ("system", "transport"), [("embedded", "http"), OVER_RPC], indirect=["system"]
)
"""Runs a test over HTTP with SQLite, and over RPC with the broker and PostgreSQL."""


def routes_of_transport(api: Api) -> list[Operation]:
    """Return the routes that the client's transport offers: all over HTTP, and some over RPC.

    For example, RPC offers `POST /members`, but not `GET /member-list.xlsx`. `RpcApi` would send
    the latter over HTTP, so a test of refusals would only repeat its HTTP run on PostgreSQL.
    `test_references.py` does repeat it, for the routes that limit a token to its units.
    """
    if isinstance(api, RpcApi):
        return [op for op in api.operations if api.is_method(op)]
    return api.operations


class RpcApi(Api):
    """Calls each stable JSON operation that takes a token over RPC, and the others over HTTP."""

    def __init__(self, http: Api, caller: PlainCaller) -> None:
        vars(self).update(vars(http))
        self.caller = caller
        self.stable_operations = {
            f"{service} {method.upper()} {path}"
            for service in SERVICES
            for path, methods in document(service_class(service), stable=True)["paths"].items()
            for method in methods
        }

    def is_method(self, op: Operation) -> bool:
        returns_json = any(answer is not None for answer in op.answers.values())
        return str(op) in self.stable_operations and op.scope is not None and returns_json

    def address(self, op: Operation) -> str:
        operation = self.documents[op.service]["paths"][op.path][op.method.lower()]
        return f"{op.service}.{operation['operationId']}"

    def send(
        self,
        op: Operation,
        path_values: Mapping[str, str] | None = None,
        body: Any = None,
        query: Mapping[str, Any] | str | None = None,
        token: str | None = None,
        more_headers: Mapping[str, str] | None = None,
    ) -> Answer:
        """Make the call, and return its result or its problem document as if from HTTP."""
        if not self.is_method(op):
            return super().send(op, path_values, body, query, token, more_headers)
        arguments: dict[str, Any] = {
            name: int(value) if op.in_path[name].get("type") == "integer" else value
            for name, value in (path_values or {}).items()
            if name in op.in_path
        }
        headers = {**op.said(), **HEADERS.get(str(op), {}), **(more_headers or {})}
        assert not isinstance(query, str), "RPC has no query string. Pass a mapping."
        arguments |= {**(query or {}), "headers": headers}
        if op.body is not None and body is not None:
            # A body that is no object has no fields, so it becomes an unknown argument.
            arguments |= body if isinstance(body, dict) else {"body": body}
        reply = self.caller.call(
            self.address(op), self.token_for(op) if token is None else token, arguments
        )
        if reply["error"] is None:
            return Answer(200, HTTPMessage(), json.dumps(reply["result"]).encode())
        if reply["error"]["exc_type"] == "IncorrectSignature":
            # Over HTTP, an unknown field is invalid.
            problem = Invalid(reply["error"]["value"]).document()
            return Answer(problem["status"], HTTPMessage(), json.dumps(problem).encode())
        assert "problem" in reply["error"], f"{op}: {reply}"
        problem = reply["error"]["problem"]
        return Answer(problem["status"], HTTPMessage(), json.dumps(problem).encode())
