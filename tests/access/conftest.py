"""Fixtures for the access service tests: sign-in links and simulated browsers."""

import json
from collections.abc import Callable, Iterator
from contextlib import closing
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from sqlalchemy.orm import Session

from infra.config import DEMO_FILE
from tests.access.client import Device
from tests.conftest import System
from tests.mail.conftest import travel  # noqa: F401
from tests.support.databases import new_database


@pytest.fixture
def session(tmp_path: Path) -> Iterator[Session]:
    """A transaction in an empty database of access."""
    database = new_database(f"sqlite:///{tmp_path}/access.db", "access")
    with closing(database), database.transaction() as session:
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
    """Return a factory that creates a canvass link in Malmö.

    Keyword arguments override the request's fields.
    """

    def create(**changes: object) -> dict[str, Any]:
        until = (datetime.now(UTC) + timedelta(hours=5)).isoformat()
        body = {"unit": "1280", "until": until, **changes}
        response = embedded.call("POST", "access", "/canvass-links", body)
        assert response.status_code == 201, response.text
        link: dict[str, Any] = response.json()
        return link

    return create
