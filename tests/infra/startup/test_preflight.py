"""What is wrong before the start is one sentence that says what to do."""

import os
import socket
from dataclasses import replace
from pathlib import Path

import pytest

from infra.config import Config, load
from infra.errors import ConfigError
from infra.startup import preflight


@pytest.fixture
def config(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Config:
    """An embedded installation in a folder of its own, on ports that the system picks."""
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))
    found = load()
    return replace(found, addresses=dict.fromkeys(found.addresses, "127.0.0.1:0"))


def test_an_installation_with_free_ports_and_room_can_start(config: Config) -> None:
    preflight.check(config, ["metrics"])


def test_a_port_in_use_is_named_with_its_service(config: Config) -> None:
    with socket.create_server(("127.0.0.1", 0)) as other:
        address = f"127.0.0.1:{other.getsockname()[1]}"
        busy = replace(config, addresses={**config.addresses, "metrics": address})
        preflight.check(busy, ["membership"])
        with pytest.raises(ConfigError, match=rf"can't listen on {address} \(metrics\)"):
            preflight.check(busy, ["membership", "metrics"])


def test_a_port_whose_last_connection_just_closed_is_free(config: Config) -> None:
    with socket.create_server(("127.0.0.1", 0)) as other:
        port = other.getsockname()[1]
        client = socket.create_connection(("127.0.0.1", port))
        # The side that closes first keeps the connection for a minute.
        other.accept()[0].close()
        client.close()
    preflight.check(replace(config, listen=f"127.0.0.1:{port}"), ["metrics"])


def test_a_full_disk_is_told_with_its_folder(
    config: Config, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(preflight, "MIN_FREE_MB", 10**12)
    with pytest.raises(ConfigError, match=f"the disk of {config.home} has .* MB free"):
        preflight.check(config, ["metrics"])


def test_a_folder_of_somebody_else_is_refused(
    config: Config, monkeypatch: pytest.MonkeyPatch
) -> None:
    # Root may write everywhere, so the system's answer is played.
    monkeypatch.setattr(os, "access", lambda path, mode: False)
    with pytest.raises(ConfigError, match=f"can't write to {config.home}"):
        preflight.check(config, ["metrics"])


def test_a_home_that_is_a_file_is_one_sentence(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "file").write_text("")
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path / "file"))
    with pytest.raises(ConfigError, match="Set SAMTAL_HOME to a folder"):
        load()
