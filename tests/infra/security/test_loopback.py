from dataclasses import replace
from pathlib import Path

import pytest

from infra import config
from infra.security.loopback import HostHeader, is_local_demo

LOCAL = HostHeader(host="localhost:8000")


def test_demo_is_open_only_on_loopback(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))
    assert not is_local_demo(config.load(), LOCAL)
    (tmp_path / config.DEMO_FILE).touch()
    assert is_local_demo(config.load(), LOCAL)
    assert not is_local_demo(config.load(), HostHeader(host="localhost", via="proxy"))
    assert not is_local_demo(config.load(), HostHeader(host="evil.example"))
    monkeypatch.setenv("SAMTAL_ACCESS_ADDRESS", "0.0.0.0:8000")
    assert not is_local_demo(config.load(), LOCAL)


def test_demo_container_is_open_only_under_a_loopback_name(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))
    monkeypatch.setenv("SAMTAL_ACCESS_ADDRESS", "0.0.0.0:8000")
    monkeypatch.setenv("SAMTAL_INSTALLATION", "demo")
    assert not is_local_demo(config.load(), LOCAL)
    (tmp_path / config.DEMO_FILE).touch()
    assert is_local_demo(config.load(), LOCAL)
    assert not is_local_demo(config.load(), HostHeader(host="evil.example"))


@pytest.mark.parametrize(
    ("database", "is_open"),
    [
        (config.DEMO_DATABASE, True),
        ("{service}", False),
        (config.DEMO_DATABASE + "?dbname={service}", False),
    ],
)
def test_no_setting_or_file_opens_databases_that_were_not_created_for_a_demo(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, database: str, is_open: bool
) -> None:
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))
    monkeypatch.setenv("SAMTAL_INSTALLATION", "demo")
    (tmp_path / config.DEMO_FILE).touch()
    url = f"postgresql://postgres/{database}"
    settings = replace(config.load(), amqp_uri="amqp://rabbitmq", database_url=url)
    assert is_local_demo(settings, LOCAL) == is_open
