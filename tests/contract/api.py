"""Reads the operations from each service's OpenAPI document and sends requests to them."""

import json
import os
import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from ipaddress import IPv4Address
from typing import Any
from urllib.parse import quote, urlencode
from uuid import uuid4

from infra.config import SERVICES
from infra.localisation import clock
from infra.security.caller import NO_UNIT, Person
from infra.security.scopes import SCOPES
from infra.transport.api.declaration import PATH_VARIABLE
from infra.transport.http.openapi import is_documented, list_routes
from samtal.installation.run import service_class
from tests.conftest import System
from tests.contract.client import Answer, Client
from tests.support.api_documents import full_document
from tests.support.process import answer_token

JSON_TYPES: dict[type, str] = {
    type(None): "null",
    bool: "boolean",
    int: "integer",
    float: "number",
    str: "string",
    list: "array",
    dict: "object",
}

ONLY_IN_THE_DEMO = {"mail GET /mailbox"}
"""Routes that return 404 to every valid request here. The demo's tests cover them."""

HEADERS = {"membership PATCH /members/{member_id}": {"X-Purpose": "kontraktet"}}
"""Extra headers that a route needs in order to accept its request body."""
WHY = "Kontraktet prövas"
"""The value that is sent in every required header, such as X-Purpose."""

Schema = dict[str, Any]


@dataclass(frozen=True)
class Operation:
    """An OpenAPI operation: one HTTP method and path of one service."""

    service: str
    method: str
    path: str
    scope: str | None
    body: Schema | None
    query: Mapping[str, Schema]
    in_path: Mapping[str, Schema]
    headers: Sequence[str]
    answers: Mapping[int, Schema | None]
    components: Mapping[str, Schema] = field(repr=False)

    def __str__(self) -> str:
        return f"{self.service} {self.method} {self.path}"

    def said(self) -> dict[str, str]:
        """Return the operation's required headers, each with a valid value."""
        return dict.fromkeys(self.headers, WHY)

    @property
    def is_list(self) -> bool:
        """Whether this is a GET operation whose response contains `items`, other than the feed."""
        answer = self.resolved(self.answers.get(200) or {})
        has_items = "items" in answer.get("properties", {})
        return self.method == "GET" and has_items and self.path != "/events"

    @property
    def is_batch(self) -> bool:
        """Whether the request has `items`, and the response has `results` for them."""
        body = self.resolved(self.body or {})
        answer = self.resolved(self.answers.get(200) or {})
        return "items" in body.get("properties", {}) and "results" in answer.get("properties", {})

    def resolved(self, schema: Schema) -> Schema:
        """Resolve a `$ref` schema. If the reference is nullable, add `null` to its type."""
        choices = schema.get("anyOf", ())
        reference = next((one for one in choices if "$ref" in one), schema)
        if "$ref" not in reference:
            return schema
        found = self.components[reference["$ref"].rsplit("/", 1)[1]]
        return {**found, "type": [found["type"], "null"]} if choices else found


class Api:
    """An HTTP client that knows all OpenAPI operations of a running system."""

    def __init__(self, system: System) -> None:
        self.system = system
        self.documents = {name: full_document(name) for name in SERVICES}
        operations = (op for name in SERVICES for op in self._operations(name))
        self.operations = [op for op in operations if str(op) not in ONLY_IN_THE_DEMO]
        self.operations += [op for name in SERVICES for op in _pages(name)]
        self.respondents: dict[str, str] = {}
        """Maps each consultation id to the id of the member who answers it."""
        self.person = Person(uuid4(), uuid4())
        """The member who calls the routes of a member's own pages."""
        self.stand_ins = {
            f"membership POST /me/{path}": Person(uuid4(), uuid4())
            for path in ("leave", "address", "address/confirm")
        }
        """Who calls these routes instead, since `person` must keep their membership and address."""
        self._tokens: dict[tuple[str, str], str] = {}
        self._clients: dict[str, Client] = {}

    def of(self, service: str) -> list[Operation]:
        """Return the operations of one service."""
        return [op for op in self.operations if op.service == service]

    def token(self, scopes: str = " ".join(SCOPES), unit: str = "SE") -> str:
        """Return a cached token with the given scopes and unit."""
        if (scopes, unit) not in self._tokens:
            self._tokens[scopes, unit] = self.system.token(scopes, unit, seconds=24 * 3600)
        return self._tokens[scopes, unit]

    def token_for(self, op: Operation, scopes: str = " ".join(SCOPES), unit: str = "SE") -> str:
        """Return a token for the route, which is a member's if the route needs a person."""
        if op.scope == "me":
            scopes = "me"
            unit = NO_UNIT
        elif str(op) != "mail POST /mailings/test":
            return self.token(scopes, unit)
        caller = self.stand_ins.get(str(op), self.person)
        person = replace(caller, roles=(), verified_at=clock.now())
        return self.system.token(scopes, unit, subject=str(person.member_id), person=person)

    def send(
        self,
        op: Operation,
        path_values: Mapping[str, str] | None = None,
        body: Any = None,
        query: Mapping[str, Any] | str | None = None,
        token: str | None = None,
        more_headers: Mapping[str, str] | None = None,
    ) -> Answer:
        """Send a request, URL-encoding the path values. Pass `token=""` to send no token."""
        if token is None and op.scope == "campaign:answer":
            asked_in = (path_values or {}).get("consultation_id", "").lower()
            token = answer_token(self.respondents.get(asked_in, uuid4()), asked_in)
        quoted = {name: quote(value, safe="") for name, value in (path_values or {}).items()}
        query_string = query if isinstance(query, str) else urlencode(query or {})
        address = op.path.format_map(quoted) + (f"?{query_string}" if query_string else "")
        return self.send_as_it_is(op, address, body, token, more_headers)

    def send_as_it_is(
        self,
        op: Operation,
        address: str,
        body: Any,
        token: str | None = None,
        more_headers: Mapping[str, str] | None = None,
    ) -> Answer:
        """Send a request to an already encoded path, without normalising it."""
        said = {**op.said(), **HEADERS.get(str(op), {}), **(more_headers or {})}
        headers = {"Content-Type": "application/json", **said}
        if op.service == "access" and op.scope is None:
            # Attempts to sign in are limited for each client.
            headers["X-Forwarded-For"] = str(IPv4Address(os.urandom(4)))
        if token != "":
            headers["Authorization"] = f"Bearer {token or self.token_for(op)}"
        # Use the standard `json` module, because some tests send lone surrogates.
        data = None if op.body is None else json.dumps(body).encode()
        return self._client(op.service).request(op.method, address, data, headers)

    def close(self) -> None:
        """Close all connections."""
        for client in self._clients.values():
            client.close()

    def operation(self, name: str) -> Operation:
        """Return the operation with the given name, such as `membership POST /members`."""
        return next(op for op in self.operations if str(op) == name)

    def head(self, service: str) -> int:
        """Return the position of the latest event in the service's feed."""
        answer = self.system.call("GET", service, "/events?after=9007199254740990").json()
        head: int = answer["head"]
        return head

    def feed(self, service: str, after: int = 0) -> Iterator[dict[str, Any]]:
        """Yield the events in the service's feed that follow the given position."""
        while True:
            path = f"/events?after={after}&limit=5000"
            page = self.system.call("GET", service, path).json()
            yield from page["items"]
            if not page["items"]:
                return
            after = page["next"]

    def listed(self, op: Operation) -> list[dict[str, Any]]:
        """Return the items from all pages of a list operation."""
        items: list[dict[str, Any]] = []
        query = {"limit": "500"} if "limit" in op.query else {}
        while True:
            page = self.send(op, query=query).json()
            items += page["items"]
            if "cursor" not in op.query or page["next"] is None:
                return items
            query["cursor"] = page["next"]

    def _client(self, service: str) -> Client:
        if service not in self._clients:
            self._clients[service] = Client(self.system.url(service))
        return self._clients[service]

    def _operations(self, service: str) -> Iterator[Operation]:
        document = self.documents[service]
        for path, methods in document["paths"].items():
            for method, found in methods.items():
                needs = re.search(r"Needs the scope `(.+?)`", found.get("description", ""))
                parameters = found["parameters"]
                yield Operation(
                    service,
                    method.upper(),
                    path,
                    needs[1] if needs and "security" in found else None,
                    _content(found.get("requestBody")),
                    {p["name"]: p["schema"] for p in parameters if p["in"] == "query"},
                    {p["name"]: p["schema"] for p in parameters if p["in"] == "path"},
                    [p["name"] for p in parameters if p["in"] == "header" and p["required"]],
                    {
                        int(status): _content(answer)
                        for status, answer in found["responses"].items()
                        if status in ("200", "201")
                    },
                    document["components"]["schemas"],
                )


def _pages(service: str) -> Iterator[Operation]:
    """Yield the routes that the document leaves out, since they get bad input too."""
    for _, route in list_routes(service_class(service)):
        if not is_documented(route):
            path = PATH_VARIABLE.sub(r"{\2}", route.url)
            values = {
                match["name"]: {"type": "string"} for match in PATH_VARIABLE.finditer(route.url)
            }
            yield Operation(
                service, route.method, path, route.scope, None, {}, values, [], {200: None}, {}
            )


def types(schema: Schema) -> set[str]:
    """Return the JSON types that a schema allows, or all types if it declares none."""
    said = schema.get("type", list(JSON_TYPES.values()))
    return {said} if isinstance(said, str) else set(said)


def _content(part: Schema | None) -> Schema | None:
    found = (part or {}).get("content", {}).get("application/json")
    schema: Schema | None = found["schema"] if found else None
    return schema
