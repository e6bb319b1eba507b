"""HTTP entrypoints: `@http` parses, authorises, runs the method, and sends its result."""

from infra.transport.api.declaration import MAX_BODY, Route
from infra.transport.api.results import RawResponse

__all__ = ["MAX_BODY", "RawResponse", "Route"]
