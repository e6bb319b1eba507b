"""Imports a file over HTTP, as the page does."""

from base64 import b64encode
from collections.abc import Callable
from dataclasses import dataclass
from typing import Any

from infra.domain.file_parts import PART_BYTES
from tests.support.process import ServiceProcess, eventually

BUSY = ("reading", "previewing", "applying")
WAIT_SECONDS = 300


@dataclass
class Uploader:
    """A person's token expires within a minute, so give a function that fetches a new one."""

    membership: ServiceProcess
    token: str | Callable[[], str] | None = None
    wait_seconds: int = WAIT_SECONDS

    def call(self, method: str, path: str, body: Any = None) -> Any:
        token = self.token() if callable(self.token) else self.token
        response = self.membership.call(method, "membership", f"/imports{path}", body, token)
        assert response.ok, response.text
        return response.json()

    def announce(self, content: bytes, unit: str = "SE", name: str = "medlemmar.csv") -> str:
        return str(self.call("POST", "", {"unit": unit, "name": name, "size": len(content)})["id"])

    def upload(self, content: bytes, unit: str = "SE", name: str = "medlemmar.csv") -> str:
        """Upload a file, wait until it is read, and return the import's id."""
        import_id = self.announce(content, unit, name)
        for offset in range(0, len(content), PART_BYTES):
            part = b64encode(content[offset : offset + PART_BYTES]).decode()
            self.call("POST", f"/{import_id}/parts", {"offset": offset, "content": part})
        self.wait(import_id)
        return import_id

    def preview(self, import_id: str) -> Any:
        """Accept the proposed columns, and return the import with its preview."""
        columns = self.call("GET", f"/{import_id}/table")["columns"]
        self.call(
            "POST", f"/{import_id}/preview", {"fields": [column["field"] for column in columns]}
        )
        return self.wait(import_id)

    def apply(self, import_id: str) -> Any:
        self.call("POST", f"/{import_id}/apply", {})
        return self.wait(import_id)

    def wait(self, import_id: str) -> Any:
        """Return the import as soon as no job works on it."""

        def at_rest() -> Any:
            self.membership.run_jobs("membership.read_imports", "membership.apply_imports")
            state = self.call("GET", f"/{import_id}")
            return state["status"] not in BUSY and state

        return eventually(at_rest, "the import rests", self.wait_seconds)
