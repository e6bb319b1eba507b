"""`samtal programme check`, and starting an installation with another programme.

Each process reads its programme once, so these tests start real ones.
"""

import re
from pathlib import Path

import pytest

from tests.conftest import own_databases
from tests.servers import PostgresServer, free_ports
from tests.support import fork_server, process
from tests.support.process import eventually
from tests.support.programmes import copy_programme, edit

pytestmark = [pytest.mark.slow, pytest.mark.extended]


def refused(arguments: list[str], home: Path, programme: Path | str, **env: str) -> str:
    result = process.samtal(arguments, home, {**env, "SAMTAL_PROGRAMME": str(programme)}, ok=False)
    assert result.returncode == 2, result.stderr
    assert "Traceback" not in result.stderr, result.stderr
    return result.stderr


def test_check_works_beside_faulty_setting_and_creates_nothing(tmp_path: Path) -> None:
    home = tmp_path / "var"
    result = process.samtal(["programme", "check", "ireland"], home, {"SAMTAL_PROGRAMME": "no"})

    assert "Fair Fares" in result.stdout
    assert "only the files were checked" in result.stdout
    assert not home.exists()


@pytest.mark.parametrize("command", ["run", "migrate", "doctor", "programme check"])
def test_faulty_programme_ends_command_with_status_2(tmp_path: Path, command: str) -> None:
    folder = copy_programme("ireland", tmp_path)
    edit(folder / "programme.toml", "Europe/Dublin", "Dublin")

    assert "programme.toml: country.time_zone" in refused(command.split(), tmp_path, folder)


def test_check_warns_of_personal_numbers_without_birth_date(tmp_path: Path) -> None:
    folder = copy_programme("ireland", tmp_path)
    edit(folder / "programme.toml", "[country]", '[country]\npersonal_number = "ie.pps"')

    result = process.samtal(["programme", "check", str(folder)], tmp_path / "var", {})

    assert "cannot read a date of birth" in result.stdout


def test_demo_supports_only_swedish_programme(tmp_path: Path) -> None:
    assert "only supports the Swedish" in refused(["demo"], tmp_path, "ireland")


def test_replaced_programme_is_refused_whole_or_applied(tmp_path: Path) -> None:
    home = tmp_path / "var"
    folder = copy_programme("sweden", tmp_path)
    services = ["membership", "training"]
    env = {"SAMTAL_PROGRAMME": str(folder)}
    running = process.start(services, home)
    try:
        course = {"kind": "argument_training", "title": "Argument", "unit": "SE"}
        assert running.call("POST", "training", "/courses", course).ok
        edit(folder / "units.csv", "Malmö", "Stora Malmö")
        doctor = process.samtal(["doctor", "--all"], home, {**running.env, **env}, ok=False)
        assert re.search(r"not ok +programme .* in membership, training", doctor.stdout)
    finally:
        running.close()
    edit(folder / "programme.toml", "\nargument_training = { sv", "\ndebating = { sv")

    for command in (["run"], ["migrate"], ["programme", "check"]):
        assert "course_kinds.argument_training: Is removed" in refused(command, home, folder)

    edit(folder / "programme.toml", "\ndebating", "\nargument_training")
    assert "fits the data" in process.samtal(["programme", "check"], home, env).stdout
    running = process.start(services, home, env)
    try:
        unit = running.call("GET", "membership", "/units/1280").json()
        assert unit["name"] == "Stora Malmö"
        assert unit["version"] == 2
    finally:
        running.close()


def test_postgresql_gets_units_once_migrated_and_refuses_other_root(
    tmp_path: Path, databases: PostgresServer
) -> None:
    no_broker = f"amqp://127.0.0.1:{free_ports(1)[0]}"
    env = {**own_databases(databases, "programme"), "SAMTAL_AMQP_URI": no_broker}
    running = fork_server.launch(["membership"], tmp_path, env)
    try:
        running.wait_ready("live")
        fork_server.samtal(["migrate", "--service", "membership"], tmp_path, env)
        eventually(lambda: running.call("GET", "membership", "/units/1280").ok, "units are loaded")
    finally:
        running.close()

    for command in (["migrate"], ["run", "membership"]):
        assert "units.csv: fair-fares.code" in refused(command, tmp_path, "ireland", **env)
