"""Tests the rotation of a webhook's secret, against a receiver that uses standardwebhooks."""

from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path
from secrets import token_bytes

import pytest
from cryptography.fernet import Fernet, InvalidToken

from infra.config.secrets import derive_webhook_keys
from infra.core.errors import Unavailable
from infra.database import Database
from infra.localisation import clock
from infra.security.caller import Caller
from infra.security.encryption import Cipher
from services.access.webhooks import signing_secrets
from services.access.webhooks.use_cases import rotate_secret
from tests.access.webhooks.deliverers import FEED, deliverer_of, event, replay
from tests.access.webhooks.sample_site import SECRET, Site, site, with_atlas
from tests.samtal import in_process
from tests.support.databases import copy_empty_file
from tests.support.process import DATA_KEY

pytestmark = pytest.mark.slow

__all__ = ["site"]
"""Re-exported so that pytest finds the imported fixture."""


@pytest.fixture
def database(tmp_path: Path, site: Site) -> Iterator[Database]:
    opened = with_atlas(f"sqlite:///{tmp_path}/access.db", cipher_of(DATA_KEY), site.url)
    yield opened
    opened.close()


def cipher_of(data_key: str) -> Cipher:
    return Cipher(derive_webhook_keys([data_key]))


def rotate(database: Database, overlap_seconds: int = 3600) -> str:
    operator = Caller("samtal-cli", frozenset({"ops"}), "SE", 0)
    secret = signing_secrets.format_secret(token_bytes(32))
    with database.transaction() as session:
        rotate_secret(session, operator, cipher_of(DATA_KEY), "atlas", overlap_seconds, secret)
    return secret


def accepts(site: Site, database: Database, secret: str, key: str = DATA_KEY) -> bool:
    """Whether a receiver that knows only this secret accepts the next event."""
    site.secret = secret
    replay(database)
    return deliverer_of(database, event(len(site.events) + 1), cipher=cipher_of(key)).deliver(FEED)


def test_both_secrets_verify_until_overlap_is_ended(site: Site, database: Database) -> None:
    second = rotate(database)
    assert second != SECRET
    assert [accepts(site, database, secret) for secret in (SECRET, second)] == [True, True]
    third = rotate(database, 0)
    verified = [accepts(site, database, secret) for secret in (SECRET, second, third)]
    assert verified == [False, False, True]


def test_overlap_survives_rotation_of_data_key(
    site: Site, database: Database, tmp_path: Path
) -> None:
    second = rotate(database)
    key = Fernet.generate_key().decode()
    copy_empty_file("membership", tmp_path / "membership.db")
    in_process.samtal(["rotate-keys"], tmp_path, {"SAMTAL_DATA_KEY": f"{key},{DATA_KEY}"})
    assert [accepts(site, database, secret, key) for secret in (SECRET, second)] == [True, True]
    with pytest.raises(Unavailable, match="Add its key to SAMTAL_DATA_KEY"):
        rotate(database)


def test_rotation_applies_to_page_already_read(site: Site, database: Database) -> None:
    site.on_request = lambda: setattr(site, "secret", rotate(database, 0))
    assert deliverer_of(database, event(1), event(2), cipher=cipher_of(DATA_KEY)).deliver(FEED)


def test_webhook_key_cannot_decrypt_personal_data() -> None:
    with pytest.raises(InvalidToken):
        cipher_of(DATA_KEY).decrypt(Cipher([DATA_KEY]).encrypt({"name": "Kim"}))


def test_each_old_secret_expires_at_its_own_time() -> None:
    start = clock.now()
    second = signing_secrets.rotate({"secret": SECRET}, "second", start, 60)
    third = signing_secrets.rotate(second, "third", start + timedelta(seconds=30), 60)
    newest_first = [third["secret"], second["secret"], SECRET]
    for seconds, count in ((59, 3), (61, 2), (91, 1)):
        valid = signing_secrets.valid_at(third, start + timedelta(seconds=seconds))
        assert valid == newest_first[:count]
