"""Tests that the startup checks report each problem together with a fix."""

import os
import socket
from dataclasses import replace
from pathlib import Path

import pytest

from infra.config import Config, load
from infra.core.errors import ConfigError
from samtal.installation import preflight


@pytest.fixture
def config(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Config:
    """An embedded config with a temporary folder and system-assigned ports."""
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path))
    found = load()
    return replace(found, addresses=dict.fromkeys(found.addresses, "127.0.0.1:0"))


def test_preflight_passes_when_ports_and_disk_space_are_available(config: Config) -> None:
    preflight.check(config, ["metrics"])


def test_busy_port_is_reported_with_address_and_service(config: Config) -> None:
    with socket.create_server(("127.0.0.1", 0)) as other:
        address = f"127.0.0.1:{other.getsockname()[1]}"
        busy = replace(config, addresses={**config.addresses, "metrics": address})
        preflight.check(busy, ["membership"])
        with pytest.raises(ConfigError, match=rf"can't listen on {address} \(metrics\)"):
            preflight.check(busy, ["membership", "metrics"])


def test_port_in_time_wait_counts_as_free(config: Config) -> None:
    with socket.create_server(("127.0.0.1", 0)) as other:
        port = other.getsockname()[1]
        client = socket.create_connection(("127.0.0.1", port))
        # The side that closes first stays in TIME_WAIT for a minute.
        other.accept()[0].close()
        client.close()
    preflight.check(replace(config, listen=f"127.0.0.1:{port}"), ["metrics"])


def test_full_disk_is_reported_with_folder_path(
    config: Config, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(preflight, "MIN_FREE_MB", 10**12)
    with pytest.raises(ConfigError, match=f"the disk of {config.home} has .* MB free"):
        preflight.check(config, ["metrics"])


def test_unwritable_home_folder_is_rejected(
    config: Config, monkeypatch: pytest.MonkeyPatch
) -> None:
    # Fake `os.access`, because root can write everywhere.
    monkeypatch.setattr(os, "access", lambda path, mode: False)
    with pytest.raises(ConfigError, match=f"can't write to {config.home}"):
        preflight.check(config, ["metrics"])


def test_home_folder_cannot_be_a_file(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    (tmp_path / "file").write_text("")
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path / "file"))
    with pytest.raises(ConfigError, match="Set SAMTAL_HOME to a folder"):
        load()
