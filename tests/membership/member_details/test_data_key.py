"""Tests that a missing or wrong data key stops the service with a helpful error."""

import json
import shutil
import sqlite3
from collections.abc import Iterator
from contextlib import closing, contextmanager
from pathlib import Path

import pytest
from cryptography.fernet import Fernet

from infra.config import SERVICES
from infra.config.secrets import Secrets, embedded_secrets
from infra.security.encryption import Cipher
from tests.membership.client import Client
from tests.servers import free_ports
from tests.support import fork_server

pytestmark = pytest.mark.slow

STORED_KEY = {"SAMTAL_DATA_KEY": ""}
OTHER_KEY = Fernet.generate_key().decode()
JOIN = {"unit": "1280", "joined_on": "2024-05-06", "source": "digital", "name": "Ada Provsson"}


@contextmanager
def running_membership(home: Path) -> Iterator[Client]:
    with closing(Client.start(home, STORED_KEY)) as running:
        yield running
        running.stop()


@pytest.fixture(scope="module")
def template_home(tmp_path_factory: pytest.TempPathFactory) -> Path:
    home = tmp_path_factory.mktemp("register")
    embedded_secrets(home, Secrets())
    with running_membership(home) as running:
        assert running.call("POST", "membership", "/members", JOIN).status_code == 201
    return home


@pytest.fixture
def home(template_home: Path, tmp_path: Path) -> Path:
    return shutil.copytree(template_home, tmp_path, dirs_exist_ok=True)


def refusal(home: Path, env: dict[str, str]) -> str:
    ports = zip(SERVICES, free_ports(len(SERVICES)), strict=True)
    addresses = {f"SAMTAL_{name.upper()}_ADDRESS": f"127.0.0.1:{port}" for name, port in ports}
    result = fork_server.samtal(["run"], home, addresses | env, ok=False)
    assert result.returncode == 2
    assert "Traceback" not in result.stderr
    return result.stderr


def test_missing_secrets_file_is_not_regenerated(home: Path) -> None:
    (home / "secrets.json").unlink()
    assert "restore secrets.json from your copy" in refusal(home, STORED_KEY)
    assert not (home / "secrets.json").exists()


@pytest.mark.parametrize(
    "content",
    [
        "",
        "{}",
        "[]",
        '{"data_keys": [5]}',
        json.dumps({"data_keys": ["cut short"]}),
    ],
)
def test_damaged_secrets_file_prevents_startup(home: Path, content: str) -> None:
    (home / "secrets.json").write_text(content)
    assert "secrets.json is damaged" in refusal(home, STORED_KEY)


def test_wrong_key_prevents_startup_and_changes_nothing(home: Path) -> None:
    assert "Set SAMTAL_DATA_KEY" in refusal(home, {"SAMTAL_DATA_KEY": OTHER_KEY})
    with running_membership(home) as running:
        assert running.call("POST", "membership", "/members", JOIN).status_code == 201


def test_service_returns_503_if_data_uses_another_encryption_key(home: Path) -> None:
    with running_membership(home) as running:
        with closing(sqlite3.connect(home / "membership.db", timeout=90)) as database, database:
            foreign = [Cipher([OTHER_KEY]).encrypt({})]
            database.execute("UPDATE blind_key SET sealed = ?", foreign)
            database.execute("UPDATE member SET personal = ?", foreign)
        ready = running.call("GET", "membership", "/health/ready")
        running.http.headers["X-Purpose"] = "test"
        members = running.call("GET", "membership", "/members")
    for response in (ready, members):
        assert response.status_code == 503
        assert "SAMTAL_DATA_KEY" in response.json()["detail"]
