"""Tests `samtal rotate-keys`, including resuming an interrupted rotation."""

import sqlite3
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest
from cryptography.fernet import Fernet, InvalidToken
from sqlalchemy import select

from infra.config.secrets import derive_webhook_keys
from infra.database import Database
from infra.events.feed_table import FeedHead
from infra.security.encryption import Cipher
from services.access.webhooks.models import Webhook
from services.membership.privacy import key_rotation
from tests.access.webhooks.sample_site import SECRET, with_atlas
from tests.samtal import in_process
from tests.support import fork_server
from tests.support.databases import copy_empty_file
from tests.support.process import DATA_KEY, ServiceProcess

MANY = 30
NEW = Fernet.generate_key().decode()
BOTH = {"SAMTAL_DATA_KEY": f"{NEW},{DATA_KEY}"}
ALONE = {"SAMTAL_DATA_KEY": NEW}


def joining(number: int) -> dict[str, Any]:
    """Return the request body for a new member."""
    return {
        "id": str(uuid4()),
        "unit": "1280",
        "joined_on": "2024-05-06",
        "source": "digital",
        "name": f"Person {number}",
    }


def join(running: ServiceProcess, bodies: list[dict[str, Any]]) -> dict[str, Any]:
    """Create the members in one batch and return the response body."""
    response = running.call("POST", "membership", "/members/batch", {"items": bodies})
    body: dict[str, Any] = response.json()
    return body


def name_of(running: ServiceProcess, member_id: str) -> str:
    """Return the member's decrypted name from the API."""
    response = running.http.get(
        f"{running.url('membership')}/members/{member_id}",
        headers={"Authorization": f"Bearer {running.token()}", "X-Purpose": "test"},
        timeout=90,
    )
    return str(response.json()["personal"]["name"])


def sealed_anew(home: Path) -> int:
    """Return how many members are encrypted with the new key."""
    fernet = Fernet(NEW)

    def opens(sealed: bytes) -> bool:
        try:
            fernet.decrypt(sealed)
        except InvalidToken:
            return False
        return True

    with closing(sqlite3.connect(home / "membership.db", timeout=90)) as database:
        return sum(opens(row[0]) for row in database.execute("SELECT personal FROM member"))


def people(home: Path, count: int) -> list[dict[str, Any]]:
    """Create members under the old key, stop the service and return the request bodies."""
    bodies = [joining(number) for number in range(count)]
    running = fork_server.start(["membership"], home)
    try:
        assert join(running, bodies)["created"] == count
        assert running.stop() == 0
    finally:
        running.close()
    return bodies


def interrupt_half_way(home: Path) -> None:
    """Run `samtal rotate-keys`, and interrupt it after its first batch of members."""

    def first_batches(database: Database, cipher: Cipher) -> Iterator[Any]:
        for batch in key_rotation.rotate_rows(database, cipher):
            yield batch
            if sealed_anew(home):
                raise KeyboardInterrupt

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(key_rotation, "BATCH_SIZE", 10)
        patch.setattr("samtal.keys.rotate_keys.rotate_rows", first_batches)
        in_process.samtal(["rotate-keys"], home, BOTH, ok=False)


@pytest.mark.slow
def test_interrupted_key_rotation_can_be_resumed(tmp_path: Path) -> None:
    bodies = people(tmp_path, MANY)
    refused = in_process.samtal(["rotate-keys"], tmp_path, ALONE, ok=False)
    # One row per member, plus one for the blind index key.
    assert f"No key decrypts {MANY + 1} rows" in refused.stderr
    assert sealed_anew(tmp_path) == 0

    interrupt_half_way(tmp_path)
    assert 0 < sealed_anew(tmp_path) < MANY

    running = fork_server.start(["membership"], tmp_path, BOTH)
    try:
        # The service can run after an interruption, and decrypts with either key.
        assert {name_of(running, bodies[n]["id"]) for n in (0, 1)} == {"Person 0", "Person 1"}
        late = joining(MANY)
        assert join(running, [late])["created"] == 1
        refused = in_process.samtal(["rotate-keys"], tmp_path, BOTH, ok=False)
        assert "stop all services and run this command again" in refused.stderr
        assert running.stop() == 0
    finally:
        running.close()
    result = in_process.samtal(["rotate-keys"], tmp_path, BOTH)
    assert "All use the first key. Keep the older keys" in result.stdout
    assert "The key for blind indexes is replaced" in result.stdout
    assert sealed_anew(tmp_path) == MANY + 1

    running = fork_server.start(["membership"], tmp_path, ALONE)
    try:
        assert name_of(running, bodies[-1]["id"]) == f"Person {MANY - 1}"
        assert name_of(running, late["id"]) == f"Person {MANY}"
        # The stored digests were rehashed, so the replayed requests are still recognised.
        assert join(running, bodies)["exists"] == MANY
    finally:
        running.close()
    again = in_process.samtal(["rotate-keys"], tmp_path, ALONE)
    assert again.stdout.startswith("0 values encrypted again.")
    assert "blind indexes" not in again.stdout


def with_webhook(home: Path, key: str, *, ok: bool) -> tuple[str, bytes]:
    """Add a webhook whose secret is encrypted with the given key, then rotate the keys.

    Returns the output of `samtal rotate-keys` and the encrypted secret after the rotation.
    """
    database = with_atlas(f"sqlite:///{home}/access.db", Cipher(derive_webhook_keys([key])))
    result = in_process.samtal(["rotate-keys"], home, BOTH, ok=ok)
    with database.read_only() as session:
        encrypted = session.get_one(Webhook, "atlas").secret
    database.close()
    return result.stdout + result.stderr, encrypted


def test_webhook_secrets_are_reencrypted(tmp_path: Path) -> None:
    copy_empty_file("membership", tmp_path / "membership.db")
    before = in_process.samtal(["rotate-keys"], tmp_path, BOTH)
    assert before.stdout.startswith("0 values encrypted again.")

    output, encrypted = with_webhook(tmp_path, DATA_KEY, ok=True)
    assert output.startswith("1 values encrypted again.")
    assert Cipher(derive_webhook_keys([NEW])).decrypt(encrypted) == {"secret": SECRET}


def test_rotation_error_says_which_webhook_cannot_be_decrypted(tmp_path: Path) -> None:
    copy_empty_file("membership", tmp_path / "membership.db")
    output, _ = with_webhook(tmp_path, Fernet.generate_key().decode(), ok=False)
    assert "No key decrypts the secrets of these webhooks: atlas. Do not" in output


def test_missing_database_gives_error_without_traceback(tmp_path: Path) -> None:
    result = in_process.samtal(["rotate-keys"], tmp_path, BOTH, ok=False)

    assert result.stderr.startswith("Error: membership: ")
    assert "Traceback" not in result.stderr


def test_rotation_revokes_sessions_but_keeps_waiting_mail(tmp_path: Path) -> None:
    in_process.samtal(["migrate"], tmp_path, {})
    in_process.samtal(["rotate-keys"], tmp_path, BOTH)
    for service, is_revoked in {"access": True, "mail": False, "membership": False}.items():
        database = Database(f"sqlite:///{tmp_path}/{service}.db", service)
        with closing(database), database.read_only() as session:
            assert bool(session.scalar(select(FeedHead.restored_at))) == is_revoked
