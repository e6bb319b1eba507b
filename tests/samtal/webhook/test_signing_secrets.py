"""Tests the rotation of a webhook's secret, against a receiver that uses standardwebhooks."""

from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path

import pytest
from cryptography.fernet import Fernet

from infra import clock
from infra.database import Database
from infra.security.encryption import Cipher
from samtal.webhook import signing_secrets
from samtal.webhook.deliverer import Deliverer
from samtal.webhook.store import Webhook
from tests.samtal import in_process
from tests.samtal.webhook.sample_site import SECRET, Site, site, with_atlas
from tests.samtal.webhook.test_deliverer import FEED, HERE, Feed, event
from tests.support.databases import copy_empty_file
from tests.support.process import DATA_KEY

__all__ = ["site"]
"""Re-exported so that pytest finds the imported fixture."""


@pytest.fixture
def database(tmp_path: Path, site: Site) -> Iterator[Database]:
    opened = with_atlas(f"sqlite:///{tmp_path}/webhooks.db", Cipher([DATA_KEY]), site.url)
    yield opened
    opened.close()


def rotate(home: Path, *options: str) -> str:
    result = in_process.samtal(["webhook", "rotate-secret", "atlas", *options], home, {})
    assert "The old one stops signing at" in result.stderr
    return result.stdout.strip()


def accepts(site: Site, database: Database, secret: str, key: str = DATA_KEY) -> bool:
    """Whether a receiver that knows only this secret accepts the next event."""
    site.secret = secret
    feed = Feed([event(len(site.events) + 1)])
    return Deliverer(database, Cipher([key]), feed.read, HERE).deliver(FEED)


def test_both_secrets_verify_until_overlap_is_ended(
    site: Site, database: Database, tmp_path: Path
) -> None:
    second = rotate(tmp_path)
    assert second != SECRET
    assert [accepts(site, database, each) for each in (SECRET, second)] == [True, True]
    third = rotate(tmp_path, "--overlap", "0s")
    verified = [accepts(site, database, each) for each in (SECRET, second, third)]
    assert verified == [False, False, True]


def test_overlap_survives_rotation_of_data_key(
    site: Site, database: Database, tmp_path: Path
) -> None:
    second, key = rotate(tmp_path), Fernet.generate_key().decode()
    copy_empty_file("membership", tmp_path / "membership.db")
    in_process.samtal(["rotate-keys"], tmp_path, {"SAMTAL_DATA_KEY": f"{key},{DATA_KEY}"})
    assert [accepts(site, database, each, key) for each in (SECRET, second)] == [True, True]
    refused = in_process.samtal(["webhook", "rotate-secret", "atlas"], tmp_path, {}, ok=False)
    assert "Add its key to SAMTAL_DATA_KEY" in refused.stderr


def test_rotation_applies_to_page_already_read(site: Site, database: Database) -> None:
    cipher, stored = Cipher([DATA_KEY]), signing_secrets.generate()

    def read(*_: object) -> dict[str, object]:
        with database.transaction() as session:
            session.get_one(Webhook, "atlas").secret = cipher.encrypt(stored)
        return {"items": [event(1)]}

    site.secret = stored["secret"]
    assert Deliverer(database, cipher, read, HERE).deliver(FEED)


def test_each_old_secret_expires_at_its_own_time() -> None:
    start = clock.now()
    second = signing_secrets.rotate({"secret": SECRET}, start, 60)
    third = signing_secrets.rotate(second, start + timedelta(seconds=30), 60)
    newest_first = [third["secret"], second["secret"], SECRET]
    for seconds, count in ((59, 3), (61, 2), (91, 1)):
        valid = signing_secrets.valid_at(third, start + timedelta(seconds=seconds))
        assert valid == newest_first[:count]
