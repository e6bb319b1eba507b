"""Tests that `samtal doctor` reports stopped webhooks without creating a database."""

from dataclasses import replace
from pathlib import Path

import pytest
from cryptography.fernet import Fernet
from sqlalchemy import update

from infra import clock, config
from infra.config import Config
from infra.security.encryption import Cipher
from samtal.doctor import webhooks
from samtal.doctor.finding import Finding
from samtal.webhook.store import FeedPosition
from tests.samtal.webhook.sample_site import with_atlas
from tests.servers import PostgresServer
from tests.support.process import DATA_KEY, TOKEN_KEY

CIPHER = Cipher([Fernet.generate_key().decode()])


@pytest.fixture(params=["embedded", "real"])
def settings(
    request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> Config:
    """The settings of an installation without webhooks."""
    env = {"SAMTAL_HOME": str(tmp_path), "SAMTAL_TOKEN_KEY": TOKEN_KEY, "SAMTAL_DATA_KEY": DATA_KEY}
    if request.param == "real":
        server: PostgresServer = request.getfixturevalue("databases")
        env["SAMTAL_AMQP_URI"] = "amqp://nobody:nothing@127.0.0.1:1/"
        env["SAMTAL_DATABASE_URL"] = server.url("hooked_{service}")
    for name, value in env.items():
        monkeypatch.setenv(name, value)
    return config.load()


def test_stopped_webhook_is_reported(
    settings: Config, request: pytest.FixtureRequest, tmp_path: Path
) -> None:
    assert list(webhooks.findings(settings)) == []
    if settings.embedded:
        assert not (tmp_path / "webhooks.db").exists()
    else:
        request.getfixturevalue("databases").create_databases(["hooked_webhooks"])
        assert list(webhooks.findings(settings)) == []

    database = with_atlas(settings.database("webhooks"), CIPHER)
    text = "no failed delivery"
    assert list(webhooks.findings(settings)) == [Finding(True, "webhook atlas", text)]
    with database.transaction() as session:
        failed = update(FeedPosition).values(failures=1)
        session.execute(failed.values(error="answered 500", retry_at=clock.now()))
    text = "failed, and is retried: campaign (answered 500)"
    assert list(webhooks.findings(settings)) == [Finding(True, "webhook atlas", text)]
    with database.transaction() as session:
        session.execute(failed.values(error="answered 410", retry_at=None))
    database.close()
    text = (
        "stopped: campaign (answered 410). Solve the problem, then run: samtal webhook replay atlas"
    )
    assert list(webhooks.findings(settings)) == [Finding(False, "webhook atlas", text)]


@pytest.mark.parametrize("settings", ["embedded"], indirect=True)
def test_unreachable_webhook_database_does_not_fail_check(
    settings: Config,
) -> None:
    away = replace(settings, amqp_uri="x", database_url="postgresql://a@127.0.0.1:1/{service}")
    [finding] = webhooks.findings(away)
    assert finding.ok
    assert finding.text.startswith("none, or not readable: ")
