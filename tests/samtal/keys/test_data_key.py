"""Tests `samtal data-key`, and the warnings about a key beside the register."""

import errno
import os
import stat
from contextlib import closing
from pathlib import Path
from unittest.mock import Mock

import pytest
from click.testing import CliRunner, Result

from infra import config
from infra.config.secrets import stored_data_keys
from infra.core.errors import ConfigError
from samtal.keys.data_key import command, exposure_warning
from tests.samtal import in_process
from tests.support import fork_server
from tests.support.process import DATA_KEY, TOKEN_KEY

GENERATED = {"SAMTAL_DATA_KEY": ""}


@pytest.fixture
def home(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> Path:
    for name in [name for name in os.environ if name.startswith("SAMTAL_")]:
        monkeypatch.delenv(name)
    monkeypatch.setenv("SAMTAL_HOME", str(tmp_path / "var"))
    return tmp_path / "var"


def data_key(file: Path) -> Result:
    return CliRunner().invoke(command, [str(file)])


def test_new_key_is_private_and_the_only_one(home: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    file = home.with_name("key")
    assert "Created a data key" in data_key(file).output
    assert stat.S_IMODE(file.stat().st_mode) == 0o600
    monkeypatch.setenv("SAMTAL_DATA_KEY_FILE", str(file))
    assert config.load(decrypts=True).secrets.data_keys == (file.read_text().strip(),)
    assert stored_data_keys(home) == ()


def test_configured_keys_leave_folder_empty(home: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("SAMTAL_DATA_KEY", DATA_KEY)
    monkeypatch.setenv("SAMTAL_TOKEN_KEY", TOKEN_KEY)
    config.load(decrypts=True)
    assert list(home.iterdir()) == []


def test_moved_key_is_never_generated_again(home: Path) -> None:
    before = config.load().secrets
    assert "Moved the data key" in data_key(home.with_name("key")).output
    assert config.load().secrets.token_key == before.token_key
    with pytest.raises(ConfigError, match="Set SAMTAL_DATA_KEY_FILE"):
        config.load(decrypts=True)


def test_unused_key_is_not_recommended(home: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    config.load()
    monkeypatch.setenv("SAMTAL_DATA_KEY", DATA_KEY)
    output = data_key(home.with_name("key")).output
    assert "uses the key in its settings" in output
    assert "From now on" not in output


def test_interrupted_move_can_be_finished(home: Path) -> None:
    home.with_name("key").write_text(config.load().secrets.data_keys[0])
    assert data_key(home.with_name("key")).exit_code == 0
    assert stored_data_keys(home) == ()


@pytest.mark.parametrize(
    ("name", "error"),
    [("other", "Choose a new file"), ("var/key", "outside"), ("no/key", "Create its folder")],
)
def test_unfit_file_leaves_both_keys_alone(home: Path, name: str, error: str) -> None:
    before = config.load().secrets.data_keys
    home.with_name("other").write_text(DATA_KEY)
    assert error in data_key(home.parent / name).output
    assert stored_data_keys(home) == before
    assert home.with_name("other").read_text() == DATA_KEY


def test_full_disk_leaves_no_key_file(home: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    before = config.load().secrets.data_keys
    monkeypatch.setattr(os, "fsync", Mock(side_effect=OSError(errno.ENOSPC, "No space")))
    assert "No space" in data_key(home.with_name("key")).output
    assert stored_data_keys(home) == before
    assert home.with_name("key").exists() is False


def test_existing_register_gets_no_new_key(home: Path) -> None:
    home.mkdir()
    (home / "membership.db").touch()
    assert isinstance(data_key(home.with_name("key")).exception, ConfigError)
    assert not home.with_name("key").exists()


def test_key_file_inside_folder_is_reported(home: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    home.mkdir()
    (home / "key").write_text(DATA_KEY)
    monkeypatch.setenv("SAMTAL_DATA_KEY_FILE", str(home / "key"))
    assert "change SAMTAL_DATA_KEY_FILE" in str(exposure_warning(config.load()))
    (home / config.DEMO_FILE).touch()
    assert exposure_warning(config.load()) is None


@pytest.mark.slow
def test_doctor_and_import_warn_until_key_is_moved(home: Path) -> None:
    file = home.with_name("members.csv")
    key = home.with_name("key")
    file.write_text("member_number,name,unit,joined_on,source\n7,Ada Prov,1280,2024-05-06,digital")

    def warnings(env: dict[str, str]) -> list[bool]:
        with closing(fork_server.start(list(config.SERVICES), home, env)) as running:
            outputs = [
                in_process.samtal(arguments, home, running.env, ok=None)
                for arguments in (["doctor"], ["import", "members", str(file)], ["doctor"])
            ]
            running.stop()
        assert "0 rejected" in outputs[1].stdout
        assert "not ok  data key" not in outputs[2].stdout
        return ["samtal data-key FILE" in output.stdout + output.stderr for output in outputs]

    config.load()
    assert warnings(GENERATED) == [False, True, True]
    data_key(key)
    assert warnings({"SAMTAL_DATA_KEY_FILE": str(key)}) == [False, False, False]
