"""Generates a service's OpenAPI document from its routes, and serves Swagger UI."""

import base64
import hashlib
import mimetypes
import re
from functools import cache
from importlib import resources
from typing import Any

from apispec import APISpec
from apispec.ext.marshmallow import MarshmallowPlugin
from eventlet.semaphore import Semaphore
from nameko.extensions import ENTRYPOINT_EXTENSIONS_ATTR

from infra.api.declaration import PATH_VARIABLE, Route
from infra.errors import NotFound
from infra.http.route import HttpEntrypoint
from infra.validation.fields import Code, Day, Id, Word
from infra.validation.schema import schema_of

PAGE = """<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8"><meta name="viewport" content="width=device-width, initial-scale=1">
<title>Samtal {service}</title>
<link rel="icon" href="data:,">
<link rel="stylesheet" href="docs/swagger-ui.css">
</head>
<body>
<div id="page"></div>
<script src="docs/swagger-ui-bundle.js"></script>
<script>{script}</script>
</body>
</html>
"""
SCRIPT = 'SwaggerUIBundle({url: "openapi.json", dom_id: "#page", validatorUrl: null})'
SCRIPT_HASH = base64.b64encode(hashlib.sha256(SCRIPT.encode()).digest()).decode()
PAGE_HEADERS = {
    # Swagger UI needs inline styles, and its icons are data URLs in the style sheet.
    "Content-Security-Policy": (
        f"default-src 'self'; script-src 'self' 'sha256-{SCRIPT_HASH}'; "
        "style-src 'self' 'unsafe-inline'; img-src 'self' data:; "
        "base-uri 'none'; form-action 'none'; frame-ancestors 'none'"
    ),
    "Referrer-Policy": "no-referrer",
}


_building = Semaphore()


def document(service_cls: type) -> dict[str, Any]:
    """Return a service's OpenAPI 3.1 document. It is built once and then cached."""
    with _building:
        return _build_document(service_cls)


@cache
def _build_document(service_cls: type) -> dict[str, Any]:
    plugin = MarshmallowPlugin(schema_name_resolver=_schema_name)
    spec = APISpec(
        title=f"Samtal {service_cls.name}",  # type: ignore[attr-defined]
        version="1",
        openapi_version="3.1.0",
        plugins=[plugin],
        # A relative URL also works behind a gateway.
        servers=[{"url": "."}],
    )
    plugin.map_to_openapi_type(Id, "string", "uuid")  # type: ignore[no-untyped-call]
    plugin.map_to_openapi_type(Day, "string", "date")  # type: ignore[no-untyped-call]
    plugin.map_to_openapi_type(Code, "string", None)  # type: ignore[no-untyped-call]
    plugin.map_to_openapi_type(Word, "string", None)  # type: ignore[no-untyped-call]
    bearer = {"type": "http", "scheme": "bearer", "bearerFormat": "JWT"}
    spec.components.security_scheme("token", bearer)
    spec.components.schema("Problem", _problem_schema())
    for method, route in list_routes(service_cls):
        spec.path(PATH_VARIABLE.sub(r"{\2}", route.url), operations=_operation(route, method))
    return spec.to_dict()


def page(service: str) -> bytes:
    """Return the HTML of the service's Swagger UI page."""
    return PAGE.format(service=service, script=SCRIPT).encode()


def asset(name: str) -> tuple[bytes, str]:
    """Return a Swagger UI file and its content type. Raises NotFound for other names."""
    if name not in ("swagger-ui.css", "swagger-ui-bundle.js"):
        raise NotFound("The page has no file of this name.")
    vendor = resources.files("swagger_ui_bundle") / "vendor"
    folder = next(entry for entry in vendor.iterdir() if entry.name.startswith("swagger-ui"))
    return (folder / name).read_bytes(), mimetypes.guess_type(name)[0] or "text/plain"


def list_routes(service_cls: type) -> list[tuple[Any, Route]]:
    """Return a (function, route) pair for each route of the service, sorted by URL."""
    routes = []
    for name in dir(service_cls):
        method = getattr(service_cls, name)
        entrypoints = getattr(method, ENTRYPOINT_EXTENSIONS_ATTR, ())
        routes += [(method, e.route) for e in entrypoints if isinstance(e, HttpEntrypoint)]
    return sorted(routes, key=lambda pair: (pair[1].url, pair[1].method))


def _operation(route: Route, method: Any) -> dict[str, Any]:
    status = "201" if route.creates else "200"
    operation: dict[str, Any] = {
        "operationId": method.__name__,
        "summary": (method.__doc__ or "").strip().splitlines()[0],
        "parameters": [_path_parameter(match) for match in PATH_VARIABLE.finditer(route.url)],
        "responses": {
            status: _response(route),
            "4XX": _problem("Refused"),
            "503": _problem("Unavailable; try again after `Retry-After`"),
        },
        "security": [{"token": []}] if route.scope is not None else [],
    }
    if route.creates:
        operation["responses"]["200"] = _response(route)
    if route.query is not None:
        operation["parameters"].append({"in": "query", "schema": schema_of(route.query)})
    if route.headers is not None:
        operation["parameters"].append({"in": "header", "schema": schema_of(route.headers)})
    if route.body is not None:
        content = {"application/json": {"schema": schema_of(route.body)}}
        operation["requestBody"] = {"required": True, "content": content}
    if route.scope is not None:
        operation["description"] = f"Needs the scope `{route.scope}`."
        if route.keyed:
            operation["description"] += " A `key` in the query replaces the token."
    return {route.method.lower(): operation}


def _path_parameter(match: re.Match[str]) -> dict[str, Any]:
    schema = {"type": "integer"} if match["kind"] == "int" else {"type": "string"}
    if match["kind"] == "uuid":
        schema["format"] = "uuid"
    return {"in": "path", "name": match["name"], "required": True, "schema": schema}


def _response(route: Route) -> dict[str, Any]:
    response: dict[str, Any] = {"description": "Done"}
    if route.response is None:
        return response
    schema: Any = schema_of(route.response)
    if route.many:
        schema = {
            "type": "object",
            "properties": {
                "items": {"type": "array", "items": schema_of(route.response)},
                "next": {"type": ["string", "null"]},
            },
        }
    response["content"] = {"application/json": {"schema": schema}}
    return response


def _problem(description: str) -> dict[str, Any]:
    content = {"application/problem+json": {"schema": "Problem"}}
    return {"description": f"{description}; RFC 9457", "content": content}


def _problem_schema() -> dict[str, Any]:
    messages = {"type": "array", "items": {"type": "string"}}
    return {
        "type": "object",
        "properties": {
            "type": {"type": "string"},
            "title": {"type": "string"},
            "status": {"type": "integer"},
            "detail": {"type": "string"},
            "errors": {"type": "object", "additionalProperties": messages},
        },
    }


def _schema_name(schema: Any) -> str:
    cls = schema if isinstance(schema, type) else type(schema)
    return cls.__name__
