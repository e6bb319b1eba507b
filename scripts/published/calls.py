"""Records the RPC calls between services, and finds changes that would break an older replica.

Either side of a call may be the older one, so the only allowed change is a new optional field.
"""

import json
import re
from collections.abc import Iterator, Mapping
from typing import Any

from marshmallow import fields

from infra.config import SERVICES
from infra.contracts.languages import LANGUAGES
from infra.transport.api.declaration import Route
from infra.transport.rabbitmq.topology import INTERNAL_PREFIX
from infra.validation.schema import schema_of
from samtal.installation.run import service_class
from scripts.published.compatibility import ANNOTATIONS
from scripts.published.formats import HOW_TO_WITHDRAW
from scripts.published.schema import CONVERTER, Schema

RECORDED = re.compile(r"^call (\S+) (.+)$", re.MULTILINE)

Parts = dict[str, Schema]
"""Describes calls and fields by their paths, such as `mail.get_paper_copy.response.copy`."""


def internal_routes() -> dict[str, Route]:
    """Return the route of each call that a service implements, by the call's path."""
    routes = {}
    for service in SERVICES:
        cls = service_class(service)
        for name in dir(cls):
            if name.startswith(INTERNAL_PREFIX):
                [entrypoint] = getattr(cls, name).nameko_entrypoints
                routes[f"{service}.{name.removeprefix(INTERNAL_PREFIX)}"] = entrypoint.route
    return routes


def describe(routes: Mapping[str, Route]) -> Parts:
    parts: Parts = {}
    for path, route in routes.items():
        parts[path] = {"scope": route.scope}
        for side, cls in (("request", route.body), ("response", route.response)):
            if cls:
                parts |= _describe_field(f"{path}.{side}", fields.Nested(schema_of(cls)))
    return parts


def record_lines(parts: Parts) -> list[str]:
    return [f"call {path} {_text(part)}" for path, part in parts.items()]


def breaking_changes(record: str, current: Parts) -> Iterator[str]:
    """Yield a message for each change that breaks a call in the text of a format's record."""
    recorded = dict(RECORDED.findall(record))
    for path, was in recorded.items():
        now = _text(current[path]) if path in current else "gone"
        if now != was:
            yield f"{path} was {was} and is {now}. {HOW_TO_WITHDRAW}"
    for path, part in current.items():
        if path not in recorded and path.rpartition(".")[0] in recorded and part["required"]:
            yield f"{path} is new and required, but older services omit it. Give it a default."


def _text(part: Schema) -> str:
    return json.dumps(part, sort_keys=True)


def _describe_field(path: str, field: fields.Field[Any]) -> Parts:
    inner: Mapping[str, fields.Field[Any] | None] = {}
    if isinstance(field, fields.Nested):
        inner = field.schema.fields
    elif isinstance(field, fields.List):
        inner = {"*": field.inner}
    elif isinstance(field, fields.Dict):
        inner = {"<key>": field.key_field, "<value>": field.value_field}
    if isinstance(field, fields.Nested | fields.List | fields.Dict):
        schema = {"type": type(field).__name__, **CONVERTER.field2length(field)}
    else:
        schema = CONVERTER.field2property(field)
    own = {key: value for key, value in schema.items() if key not in ANNOTATIONS}
    # The languages come from the programme, which all services share whatever their versions.
    if own.get("enum") == [*LANGUAGES]:
        del own["enum"]
    parts = {path: own | {"required": field.required, "nullable": field.allow_none}}
    for name, inner_field in inner.items():
        if inner_field:
            parts |= _describe_field(f"{path}.{inner_field.data_key or name}", inner_field)
    return parts
