"""Fixtures for the access service tests: sign-in links and simulated browsers."""

import json
import os
from collections.abc import Callable, Iterator
from datetime import UTC, datetime, timedelta
from ipaddress import IPv4Address
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest
import requests
from sqlalchemy.orm import Session

from infra.config import DEMO_FILE
from tests.conftest import System
from tests.mail.conftest import travel  # noqa: F401
from tests.support import process
from tests.support.databases import new_database


class Device:
    """A simulated browser that keeps its own cookies, and has a network address of its own."""

    def __init__(self, system: System) -> None:
        self.address = system.url("access")
        self.is_embedded = system.mode == "embedded"
        self.http = process.session()
        self.http.headers["X-Forwarded-For"] = str(IPv4Address(os.urandom(4)))
        self.id = str(uuid4())

    def post(self, path: str, body: object = None, **headers: str) -> requests.Response:
        if not self.is_embedded:
            # There is no gateway here to strip the /access prefix. Send the cookie by hand, because
            # it is restricted to that path and to HTTPS.
            path = path.removeprefix("/access")
            headers["Cookie"] = "; ".join(f"{each.name}={each.value}" for each in self.http.cookies)
        url = f"{self.address}{path}"
        return self.http.post(url, json=body or {}, headers=headers, timeout=90)

    def open(self, key: str) -> requests.Response:
        return self.post("/access/sessions", {"key": key, "id": self.id})

    def preview(self, key: str) -> requests.Response:
        return self.post("/access/links/preview", {"key": key, "id": self.id})

    def token(self) -> dict[str, Any]:
        response = self.post("/access/token")
        assert response.status_code == 200, response.text
        answer: dict[str, Any] = response.json()
        return answer


@pytest.fixture
def session(tmp_path: Path) -> Iterator[Session]:
    """A transaction in an empty database of access."""
    with new_database(f"sqlite:///{tmp_path}/access.db", "access").transaction() as session:
        yield session


@pytest.fixture
def device(embedded: System) -> Device:
    return Device(embedded)


@pytest.fixture
def set_progress(embedded: System) -> Iterator[Callable[[float], None]]:
    """Make the shared system a demo for one test. Returns a function that sets its progress."""
    state = Path(embedded.running["access"].env["SAMTAL_HOME"]) / DEMO_FILE

    def write(progress: float) -> None:
        draft = state.with_suffix(".draft")
        draft.write_text(json.dumps({"progress": progress}))
        draft.replace(state)

    write(1)
    yield write
    state.unlink()


@pytest.fixture
def new_link(embedded: System) -> Callable[..., dict[str, Any]]:
    """Return a factory that creates an evening's link in Malmö.

    Keyword arguments override the request's fields.
    """

    def create(**changes: object) -> dict[str, Any]:
        until = (datetime.now(UTC) + timedelta(hours=5)).isoformat()
        body = {"unit": "1280", "until": until, **changes}
        response = embedded.call("POST", "access", "/links", body)
        assert response.status_code == 201, response.text
        link: dict[str, Any] = response.json()
        return link

    return create
