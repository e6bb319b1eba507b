"""Has campaign read a file of addresses or election results, as the page does."""

from base64 import b64encode
from typing import Any, Protocol

import requests
from cryptography.fernet import Fernet

from infra.domain.file_parts import PART_BYTES

KEY = Fernet.generate_key().decode()


class System(Protocol):
    def call(self, method: str, service: str, path: str, body: Any, /) -> requests.Response: ...


def _post(system: System, path: str, body: Any) -> Any:
    response = system.call("POST", "campaign", f"/uploads{path}", body)
    assert response.ok, response.text
    return response.json()


def upload_file(system: System, content: bytes, unit: str = "SE") -> str:
    """Upload a file that KEY encrypts, and return its id."""
    upload_id = str(_post(system, "", {"unit": unit, "size": len(content)})["id"])
    for offset in range(0, len(content), PART_BYTES):
        part = b64encode(content[offset : offset + PART_BYTES]).decode()
        _post(system, f"/{upload_id}/parts", {"key": KEY, "offset": offset, "content": part})
    return upload_id


def read_table(system: System, content: bytes, headers: list[str], **options: Any) -> Any:
    body = {"key": KEY, "headers": headers, **options}
    return _post(system, f"/{upload_file(system, content)}/table", body)
