"""HTTP entrypoints: `@route` parses, authorises, runs the method, and sends its result."""

from infra.transport.api.declaration import MAX_BODY, Route
from infra.transport.api.results import Created, RawResponse
from infra.transport.http.route import route

__all__ = ["MAX_BODY", "Created", "RawResponse", "Route", "route"]
