"""The OpenAPI documents with all operations. `/openapi.json` has only the public ones."""

from typing import Any

import orjson

from infra.transport.http import openapi
from samtal.installation.run import service_class


def full_document(service: str) -> dict[str, Any]:
    """Return a copy that has only JSON's types, as a client would get it."""
    return orjson.loads(orjson.dumps(openapi.document(service_class(service))))
