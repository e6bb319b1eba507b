"""samtal rotate-keys, killed half-way and run again, and the old key gone afterwards."""

import sqlite3
from contextlib import closing
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest
from cryptography.fernet import Fernet, InvalidToken

from infra.security.encryption import Cipher
from samtal.webhook.store import Webhook
from tests import fork_server, process
from tests.process import DATA_KEY, Running, eventually
from tests.samtal.webhook.sample_site import SECRET, with_atlas

MANY = 6000
NEW = Fernet.generate_key().decode()
BOTH = {"SAMTAL_DATA_KEY": f"{NEW},{DATA_KEY}"}
ALONE = {"SAMTAL_DATA_KEY": NEW}


def joining(number: int) -> dict[str, Any]:
    """Somebody who joins."""
    return {
        "id": str(uuid4()),
        "unit": "1280",
        "joined_on": "2024-05-06",
        "source": "digital",
        "name": f"Person {number}",
    }


def join(running: Running, bodies: list[dict[str, Any]]) -> dict[str, Any]:
    """Let them join; the batch's answer."""
    answer = running.call("POST", "membership", "/members/batch", {"items": bodies})
    found: dict[str, Any] = answer.json()
    return found


def name_of(running: Running, member_id: str) -> str:
    """What a member is called."""
    answer = running.http.get(
        f"{running.url('membership')}/members/{member_id}",
        headers={"Authorization": f"Bearer {running.token()}", "X-Purpose": "test"},
        timeout=90,
    )
    return str(answer.json()["personal"]["name"])


def sealed_anew(home: Path) -> int:
    """How many members only the new key opens."""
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
    """Some who joined while the old key was the only one; the service is stopped."""
    bodies = [joining(number) for number in range(count)]
    running = fork_server.start(["membership"], home)
    try:
        for start in range(0, count, 1000):
            batch = bodies[start : start + 1000]
            assert join(running, batch)["created"] == len(batch)
        assert running.stop() == 0
    finally:
        running.close()
    return bodies


def killed_half_way(home: Path) -> None:
    """Run the command until it has sealed something, and end it there and then."""
    with closing(sqlite3.connect(home / "membership.db", timeout=90)) as database:
        first = "SELECT personal FROM member ORDER BY id LIMIT 1"
        before = database.execute(first).fetchone()
        begun = fork_server.fork(["rotate-keys"], process.environment(home, {}, BOTH))
        try:
            eventually(lambda: database.execute(first).fetchone() != before, "it has begun")
        finally:
            begun.kill()
            begun.wait()


@pytest.mark.long
def test_killed_half_way_and_run_again_it_seals_all_and_the_old_key_may_go(tmp_path: Path) -> None:
    bodies = people(tmp_path, MANY)
    killed_half_way(tmp_path)
    assert 0 < sealed_anew(tmp_path) < MANY

    running = fork_server.start(["membership"], tmp_path, BOTH)
    try:
        # The service goes on meanwhile, and reads both kinds.
        assert {name_of(running, bodies[n]["id"]) for n in (0, 1)} == {"Person 0", "Person 1"}
        late = joining(MANY)
        assert join(running, [late])["created"] == 1
        done = fork_server.samtal(["rotate-keys"], tmp_path, BOTH)
        assert running.stop() == 0
    finally:
        running.close()
    assert "All use the first key" in done.stdout
    assert sealed_anew(tmp_path) == MANY + 1

    running = fork_server.start(["membership"], tmp_path, ALONE)
    try:
        assert name_of(running, bodies[-1]["id"]) == f"Person {MANY - 1}"
        assert name_of(running, late["id"]) == f"Person {MANY}"
        # The key of the indexes is what it was, so the same request is known again.
        assert join(running, bodies[:1000])["exists"] == 1000
    finally:
        running.close()
    again = fork_server.samtal(["rotate-keys"], tmp_path, ALONE)
    assert again.stdout.startswith("0 values encrypted again.")


def test_without_the_old_key_it_says_that_none_may_go(tmp_path: Path) -> None:
    bodies = people(tmp_path, 3)
    done = fork_server.samtal(["rotate-keys"], tmp_path, ALONE, ok=False)

    # The members, and the key of the indexes.
    assert f"No key decrypts {len(bodies) + 1} rows" in done.stderr
    assert sealed_anew(tmp_path) == 0


def with_webhook(home: Path, key: str, *, ok: bool) -> tuple[str, bytes]:
    """What the command says where there is a webhook of that key, and its secret afterwards."""
    database = with_atlas(f"sqlite:///{home}/webhooks.db", Cipher([key]))
    done = fork_server.samtal(["rotate-keys"], home, BOTH, ok=ok)
    with database.read_only() as session:
        sealed = session.get_one(Webhook, "atlas").secret
    database.close()
    return done.stdout + done.stderr, sealed


def test_webhooks_secrets_are_sealed_anew_too(tmp_path: Path) -> None:
    fork_server.samtal(["migrate"], tmp_path, BOTH)
    before = fork_server.samtal(["rotate-keys"], tmp_path, BOTH)
    assert before.stdout.startswith("0 values encrypted again.")
    assert not (tmp_path / "webhooks.db").exists()

    said, sealed = with_webhook(tmp_path, DATA_KEY, ok=True)
    assert said.startswith("1 values encrypted again.")
    assert Cipher([NEW]).decrypt(sealed) == {"secret": SECRET}


def test_a_webhook_whose_secret_no_key_opens_is_named(tmp_path: Path) -> None:
    fork_server.samtal(["migrate"], tmp_path, BOTH)
    said, _ = with_webhook(tmp_path, Fernet.generate_key().decode(), ok=False)
    assert "No key decrypts the secrets of these webhooks: atlas. Do not" in said


def test_a_database_that_is_not_there_is_one_sentence(tmp_path: Path) -> None:
    done = fork_server.samtal(["rotate-keys"], tmp_path, BOTH, ok=False)

    assert done.stderr.startswith("Error: membership: ")
    assert "Traceback" not in done.stderr
