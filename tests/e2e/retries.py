"""Repeats a request, to show that it takes effect only once."""

from typing import Any
from uuid import uuid4

from tests.conftest import System


def post_twice(system: System, service: str, path: str, body: dict[str, Any]) -> str:
    """Create something and replay the request, as a client does that got no response."""
    body = {"id": str(uuid4()), **body}
    responses = [system.call("POST", service, path, body) for _ in range(2)]
    assert [response.status_code for response in responses] == [201, 200], responses[0].text
    return body["id"]
