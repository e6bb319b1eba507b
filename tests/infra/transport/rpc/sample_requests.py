"""A request with personal data, for calls over RPC."""

from typing import Any
from uuid import uuid4

NAME = "Signe Hemlig"


def joining(**changes: object) -> dict[str, Any]:
    body = {"id": str(uuid4()), "unit": "1280", "joined_on": "2026-05-04", "source": "digital"}
    return {**body, "name": NAME, **changes}
