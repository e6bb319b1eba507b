"""HTTP entrypoints: `@route` parses, authorises, runs the method, and sends its result."""

from infra.api.declaration import MAX_BODY, Route
from infra.api.results import Created, RawResponse
from infra.http.route import route

__all__ = ["MAX_BODY", "Created", "RawResponse", "Route", "route"]
