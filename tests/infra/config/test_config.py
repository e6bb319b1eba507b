"""Tests loading and validating settings, and generating keys in embedded mode."""

import json
import os
import stat
from pathlib import Path

import pytest

from infra import config
from infra.config.map_tiles import read_map_tiles
from infra.core.errors import ConfigError
from tests.support.process import DATA_KEY, TOKEN_KEY

REAL = {
    "SAMTAL_AMQP_URI": "amqp://guest:guest@127.0.0.1/",
    "SAMTAL_DATABASE_URL": "postgresql://postgres@127.0.0.1/{service}",
    "SAMTAL_TOKEN_KEY": TOKEN_KEY,
    "SAMTAL_DATA_KEY": DATA_KEY,
}

SINGLE_SIGN_ON = {
    "SAMTAL_PUBLIC_URL": "https://samtal.example/",
    "SAMTAL_OIDC_ISSUER": "https://id.example/party",
    "SAMTAL_OIDC_CLIENT_ID": "samtal",
    "SAMTAL_OIDC_MEMBER_CLAIM": "member",
    "SAMTAL_OIDC_CLIENT_SECRET": "secret",
}


@pytest.fixture(autouse=True)
def nothing_set(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    for name in list(os.environ):
        if name.startswith("SAMTAL_"):
            monkeypatch.delenv(name)
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))


def test_embedded_mode_is_the_default(
    tmp_path: Path,
) -> None:
    first = config.load()
    second = config.load()
    assert first.embedded
    assert first.database("metrics") == f"sqlite:///{tmp_path}/metrics.db"
    assert first.url("campaign") == "http://127.0.0.1:8002"
    assert first.secrets == second.secrets
    copied = tmp_path / "secrets.json"
    file = tmp_path / "token-key.json"
    assert str(first.secrets.token_key) not in copied.read_text(encoding="utf-8")
    assert stat.S_IMODE(copied.stat().st_mode) == 0o600
    assert stat.S_IMODE(file.stat().st_mode) == 0o600
    assert json.loads(file.read_text(encoding="utf-8"))["token_key"] == first.secrets.token_key


def test_each_service_has_own_database_in_real_mode(monkeypatch: pytest.MonkeyPatch) -> None:
    for name, value in REAL.items():
        monkeypatch.setenv(name, value)
    settings = config.load()
    assert not settings.embedded
    assert settings.database("metrics") == "postgresql+psycopg2://postgres@127.0.0.1/metrics"


def test_default_host_yields_to_a_service_address(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SAMTAL_DEFAULT_HOST", "{service}.internal")
    monkeypatch.setenv("SAMTAL_METRICS_ADDRESS", "board:9000")
    addresses = config.load().addresses
    assert addresses["mail"] == "mail.internal:8005"
    assert addresses["metrics"] == "board:9000"
    monkeypatch.setenv("SAMTAL_DEFAULT_HOST", "host:80")
    with pytest.raises(ConfigError, match=r"SAMTAL_DEFAULT_HOST.*without a port"):
        config.load()


def test_secret_can_be_read_from_a_file(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    (tmp_path / "key").write_text(TOKEN_KEY + "\n", encoding="utf-8")
    monkeypatch.setenv("SAMTAL_TOKEN_KEY_FILE", str(tmp_path / "key"))
    assert config.load().secrets.token_key == TOKEN_KEY
    # An empty `_FILE` variable is ignored. This lets one service replace a shared secret file with
    # its own value.
    monkeypatch.setenv("SAMTAL_TOKEN_KEY_FILE", "")
    monkeypatch.setenv("SAMTAL_TOKEN_KEY", TOKEN_KEY * 2)
    assert config.load().secrets.token_key == TOKEN_KEY * 2


@pytest.mark.parametrize(
    ("changes", "named"),
    [
        ({"SAMTAL_AMQP_URI": None}, "SAMTAL_AMQP_URI"),
        ({"SAMTAL_AMQP_URI": "pyamqp://broker/"}, "SAMTAL_AMQP_URI"),
        ({"SAMTAL_AMQP_URI": "amqp://one/;amqp://two/?ssl=1"}, "SAMTAL_AMQP_URI"),
        ({"SAMTAL_DATABASE_URL": None}, "SAMTAL_DATABASE_URL"),
        ({"SAMTAL_DATABASE_URL": "mysql://127.0.0.1/{service}"}, "SAMTAL_DATABASE_URL"),
        ({"SAMTAL_DATABASE_URL": "postgresql://127.0.0.1/one"}, "{service}"),
        ({"SAMTAL_TOKEN_KEY": None}, "SAMTAL_TOKEN_KEY"),
        ({"SAMTAL_TOKEN_KEY": "short"}, "SAMTAL_TOKEN_KEY"),
        ({"SAMTAL_TOKEN_KEY": None, "SAMTAL_TOKEN_JWKS": "/jwks"}, "SAMTAL_SERVICE_KEY"),
        ({"SAMTAL_SERVICE_KEY": "no private key"}, "SAMTAL_SERVICE_KEY"),
        ({"SAMTAL_WEBHOOK_KEY": "no Fernet key"}, "SAMTAL_WEBHOOK_KEY"),
        ({"SAMTAL_DATA_KEY": None}, "SAMTAL_DATA_KEY"),
        ({"SAMTAL_DATA_KEY": "no fernet key"}, "SAMTAL_DATA_KEY"),
        ({"SAMTAL_SIGNING_KEY": "no private key"}, "SAMTAL_SIGNING_KEY"),
        ({"SAMTAL_LOG_LEVEL": "LOUD"}, "SAMTAL_LOG_LEVEL"),
        ({"SAMTAL_TOKEN_KEY_FILE": "/nowhere"}, "SAMTAL_TOKEN_KEY_FILE"),
        ({"SAMTAL_YOUNG_AGE": "young"}, "SAMTAL_YOUNG_AGE"),
        ({**SINGLE_SIGN_ON, "SAMTAL_OIDC_ISSUER": "http://id.example"}, "SAMTAL_OIDC_ISSUER"),
        ({**SINGLE_SIGN_ON, "SAMTAL_PUBLIC_URL": ""}, "SAMTAL_PUBLIC_URL"),
        (
            {**SINGLE_SIGN_ON, "SAMTAL_PUBLIC_URL": "https://samtal.example/start"},
            "SAMTAL_PUBLIC_URL",
        ),
        ({**SINGLE_SIGN_ON, "SAMTAL_OIDC_CLIENT_ID": ""}, "SAMTAL_OIDC_CLIENT_ID"),
        ({**SINGLE_SIGN_ON, "SAMTAL_OIDC_CLIENT_SECRET": ""}, "SAMTAL_OIDC_CLIENT_SECRET_FILE"),
        ({**SINGLE_SIGN_ON, "SAMTAL_OIDC_MEMBER_CLAIM": ""}, "needs SAMTAL_OIDC_MEMBER_CLAIM"),
        ({"SAMTAL_MAP_TILES": "https://tiles.example/{z}/{x}/{y}"}, "SAMTAL_MAP_ATTRIBUTION"),
        ({"SAMTAL_MAP_ATTRIBUTION": "© Partiet"}, "SAMTAL_MAP_TILES"),
    ],
)
def test_config_error_names_the_missing_or_invalid_variable(
    monkeypatch: pytest.MonkeyPatch, changes: dict[str, str | None], named: str
) -> None:
    for name, value in {**REAL, **changes}.items():
        if value is not None:
            monkeypatch.setenv(name, value)
    with pytest.raises(ConfigError, match=named):
        config.load(decrypts=True)


def test_data_key_is_required_only_for_decrypting(monkeypatch: pytest.MonkeyPatch) -> None:
    for name, value in REAL.items():
        monkeypatch.setenv(name, value)
    monkeypatch.delenv("SAMTAL_DATA_KEY")
    assert config.load().secrets.data_keys == ()
    with pytest.raises(ConfigError, match="SAMTAL_DATA_KEY is missing"):
        config.load(decrypts=True)


def test_openid_client_is_loaded_from_its_settings(monkeypatch: pytest.MonkeyPatch) -> None:
    assert config.load().openid_client is None
    for name, value in SINGLE_SIGN_ON.items():
        monkeypatch.setenv(name, value)
    settings = config.load()
    assert settings.public_base_url == "https://samtal.example"
    assert settings.openid_client is not None
    assert settings.openid_client.issuer == "https://id.example/party"
    assert "secret=" not in repr(settings.openid_client)


@pytest.mark.parametrize(
    ("address", "origin"),
    [
        ("https://tiles.party.example/{z}/{x}/{y}{r}.png?key=1", "https://tiles.party.example"),
        ("https://tiles.party.example:8443/{z}/{x}/{y}", "https://tiles.party.example:8443"),
        ("http://127.0.0.1:9000/{z}/{x}/{y}.png", "http://127.0.0.1:9000"),
    ],
)
def test_valid_map_tile_url_is_accepted(address: str, origin: str) -> None:
    tiles = read_map_tiles(address, "© Partiet")
    assert tiles is not None
    assert tiles.address == address
    assert tiles.origin == origin


@pytest.mark.parametrize(
    "address",
    [
        "https://tiles.party.example/map.png",
        "https://tiles.party.example/{z}/{x}.png",
        "https://tiles.party.example/{z}/{x}/{y}/{style}.png",
        "https://{s}.tiles.party.example/{z}/{x}/{y}.png",
        "http://tiles.party.example/{z}/{x}/{y}.png",
        "http://127.0.0.1.party.example/{z}/{x}/{y}.png",
        "https://tiles.party.example; script-src */{z}/{x}/{y}.png",
        "https://user@tiles.party.example/{z}/{x}/{y}.png",
        "/{z}/{x}/{y}.png",
    ],
)
def test_error_for_invalid_map_tile_url_shows_example(address: str) -> None:
    with pytest.raises(ConfigError, match="such as https://tiles"):
        read_map_tiles(address, "© Partiet")


def test_map_is_disabled_without_tile_settings() -> None:
    # Docker Compose passes unset variables as empty strings.
    assert read_map_tiles(None, None) is read_map_tiles("", "") is None
