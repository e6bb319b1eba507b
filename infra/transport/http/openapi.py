"""Generates a service's OpenAPI document from its routes."""

from functools import cache
from inspect import getdoc
from pathlib import PurePosixPath
from typing import Any

from apispec import APISpec
from eventlet.semaphore import Semaphore
from nameko.extensions import ENTRYPOINT_EXTENSIONS_ATTR

from infra.core.error_codes import ERROR_CODES
from infra.core.version import version
from infra.security.scopes import CONNECTION_SCOPES, INCLUDED_SCOPES
from infra.transport.api.declaration import IDEMPOTENCY_KEY, PATH_VARIABLE, Route
from infra.transport.http.entrypoint import HttpEntrypoint
from infra.transport.http.exports import WORKBOOK_CONTENT_TYPE
from infra.transport.http.openapi_examples import add_example
from infra.transport.http.openapi_schemas import SchemaPlugin, Schemas

INTRODUCTION = """

**To get a token**, ask the party's chair to create a connection for your system under "Settings",
"Connections". Exchange its credentials for a token, which lasts a minute, and send it as
`Authorization: Bearer …`:

    curl "$TOKEN_URL" --user "$CLIENT_ID:$CLIENT_SECRET" --data grant_type=client_credentials

To try a call by hand, ask the operator for a token from `samtal token`, which lasts an hour.
Samtal's documentation explains the rest in `docs/calling.md`, and the events in `docs/events.md`.
"""

TEXT = {"schema": {"type": "string"}}
BINARY = {"schema": {"type": "string", "format": "binary"}}
FILE_CONTENT = {
    ".csv": {"text/csv": TEXT},
    ".ics": {"text/calendar": TEXT},
    # Generators that do not know the first type fall back on the second, and return the bytes.
    ".jsonl": {"application/x-ndjson": TEXT, "application/octet-stream": BINARY},
    ".xlsx": {WORKBOOK_CONTENT_TYPE: BINARY, "application/octet-stream": BINARY},
}
"""The OpenAPI media types of a route that returns a file, by the suffix of its URL."""

ERROR_CODE = {
    "type": "string",
    "description": "The cause of an error. All services share this list, which can grow.",
    "enum": list(ERROR_CODES),
}
PROBLEM = {
    "type": "object",
    "description": "An error, as in RFC 9457.",
    "properties": {
        "type": {
            "description": "The error's stable code. A later version can send new codes.",
            # With the enum alone, a generated client would fail on a new code.
            "anyOf": [{"$ref": "#/components/schemas/ErrorCode"}, {"type": "string"}],
        },
        "title": {"type": "string", "description": "The name of the HTTP status."},
        "status": {"type": "integer", "description": "The HTTP status."},
        "detail": {"type": "string", "description": "What is wrong, and what to do."},
        "errors": {
            "type": "object",
            "description": "The messages for each wrong field.",
            "additionalProperties": {"type": "array", "items": {"type": "string"}},
        },
        "member_id": {
            "type": "string",
            "format": "uuid",
            "description": "With `person_registered`, the member who is the same person. "
            "Only a caller with the scope `membership:personal` gets it.",
        },
        "corrected_by": {
            "type": "string",
            "format": "uuid",
            "description": "The id of the conversation report that has replaced the one you named.",
        },
        "parts": {
            "type": "object",
            "description": "For each refused text, why it was refused, and the part at fault. "
            "`start` and `end` count Unicode characters from 0, and `end` is exclusive.",
            "additionalProperties": {
                "type": "object",
                "properties": {
                    "reason": {"type": "string"},
                    "start": {"type": "integer"},
                    "end": {"type": "integer"},
                },
                "required": ["reason", "start", "end"],
            },
        },
    },
    "required": ["type", "title", "status"],
}
UNAVAILABLE = {
    "description": "The service is busy, or has not yet received a change that the request depends "
    "on. Repeat the same request after `Retry-After`.",
    "headers": {
        "Retry-After": {"description": "The seconds to wait.", "schema": {"type": "integer"}}
    },
}
KEY_PARAMETER = {
    "name": IDEMPOTENCY_KEY,
    "in": "header",
    "required": False,
    "description": "A value of your own that identifies this write, such as a UUID. For two days, "
    "a repetition with the same key changes nothing, and gets the first answer.",
    "schema": {"type": "string", "minLength": 1, "maxLength": 255},
}


_building = Semaphore()


def document(service_cls: type, *, stable: bool = False) -> dict[str, Any]:
    """Return a service's OpenAPI 3.1 document. It is built once and then cached.

    With `stable`, it has only the stable operations, and adds field descriptions and examples.
    """
    with _building:
        return _build_document(service_cls, stable)


@cache
def _build_document(service_cls: type, stable: bool) -> dict[str, Any]:
    name = service_cls.name  # type: ignore[attr-defined]
    routes = _documented_routes(service_cls, stable)
    tags = dict.fromkeys(_tag(route) for _, route in routes)
    plugin = SchemaPlugin(schema_name_resolver=lambda schema: type(schema).__name__)
    spec = APISpec(
        title=f"Samtal {name}",
        version=version(),
        openapi_version="3.1.0",
        plugins=[plugin],
        info={"description": f"{getdoc(service_cls)}{INTRODUCTION}"},
        servers=[{"url": f"/{name}"}],
        tags=[{"name": tag} for tag in tags],
    )
    bearer = {"type": "http", "scheme": "bearer", "bearerFormat": "JWT"}
    spec.components.security_scheme("token", bearer)
    spec.components.schema("ErrorCode", ERROR_CODE)
    spec.components.schema("Problem", PROBLEM)
    schemas = plugin.converter
    request_classes = [route.body for _, route in routes if route.body is not None]
    schemas.prepare(request_classes, is_stable_api=stable)
    for method, route in routes:
        operation = _operation(route, method, schemas)
        if stable:
            add_example(operation, method)
        path = PATH_VARIABLE.sub(r"{\g<name>}", route.url)  # `<uuid:id>` becomes `{id}`.
        spec.path(path, operations={route.method.lower(): operation})
    return spec.to_dict()


def _documented_routes(service_cls: type, stable: bool) -> list[tuple[Any, Route]]:
    """Return the document's (method, route) pairs. The stable API has its core operation first."""
    routes = [(method, route) for method, route in list_routes(service_cls) if is_documented(route)]
    if not stable:
        return routes
    routes = [(method, route) for method, route in routes if route.in_stable_api]
    core_name = getattr(service_cls, "core_operation", None)
    core = [(method, route) for method, route in routes if method.__name__ == core_name]
    others = [(method, route) for method, route in routes if method.__name__ != core_name]
    return core + others


def is_documented(route: Route) -> bool:
    """Whether a route belongs in OpenAPI. Web pages, static files and metrics are left out."""
    return route.response is not None or PurePosixPath(route.url).suffix in FILE_CONTENT


def list_routes(service_cls: type) -> list[tuple[Any, Route]]:
    """Return a (function, route) pair for each route of the service, sorted by URL."""
    routes = []
    for name in dir(service_cls):
        method = getattr(service_cls, name)
        entrypoints = getattr(method, ENTRYPOINT_EXTENSIONS_ATTR, ())
        routes += [(method, e.route) for e in entrypoints if isinstance(e, HttpEntrypoint)]
    return sorted(routes, key=lambda pair: (pair[1].url, pair[1].method))


def _tag(route: Route) -> str:
    """Return the URL's first word, such as `events` for both `/events` and `/events.jsonl`."""
    return route.url.split("/")[1].partition(".")[0]


def _operation(route: Route, method: Any, schemas: Schemas) -> dict[str, Any]:
    summary, _, details = (getdoc(method) or "").partition("\n")
    success_statuses = ("201", "200") if route.creates else ("200",)
    done = {"description": "Done", "content": _content(route, schemas)}
    problem = {"application/problem+json": {"schema": "Problem"}}
    operation: dict[str, Any] = {
        "operationId": method.__name__,
        "tags": [_tag(route)],
        "summary": summary,
        "description": f"{details}\n\n{_describe_access(route)}".strip(),
        "parameters": [
            *map(schemas.path_parameter, PATH_VARIABLE.finditer(route.url)),
            *schemas.parameters(route.query, "query"),
            *schemas.parameters(route.headers, "header"),
            *([KEY_PARAMETER] if route.takes_key else []),
        ],
        "responses": {
            **dict.fromkeys(success_statuses, done),
            "4XX": {"description": "Refused", "content": problem},
            "503": {**UNAVAILABLE, "content": problem},
            "5XX": {"description": "Failed", "content": problem},
        },
        "security": [{"token": []}] if route.scope is not None else [],
    }
    if route.body is not None:
        content = {"application/json": {"schema": schemas.request(route.body)}}
        operation["requestBody"] = {"required": True, "content": content}
    return operation


def _describe_access(route: Route) -> str:
    access = "Needs no token." if route.scope is None else f"Needs the scope `{route.scope}`."
    for wider in CONNECTION_SCOPES:
        if route.scope in INCLUDED_SCOPES.get(wider, ()):
            access += f" The scope `{wider}` includes it."
    if route.in_stable_api and route.many:
        # Other systems page by id or code, because in a list by name, a renamed row could move to a
        # page that they have already read.
        access += " A connection gets the rows by id or code if their usual order could change."
    if route.takes_link_token:
        access += " A `token` in the query replaces the access token."
    return access


def _content(route: Route, schemas: Schemas) -> dict[str, Any]:
    if route.response is None:
        return FILE_CONTENT[PurePosixPath(route.url).suffix]
    reference = schemas.page if route.many else schemas.reference
    return {"application/json": {"schema": reference(route.response)}}
