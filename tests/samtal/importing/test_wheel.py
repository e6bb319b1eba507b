"""Tests `samtal import wheel`, which creates the national yearly plan."""

from collections.abc import Iterator
from datetime import date
from pathlib import Path

import click
import pytest

from infra import clock, config
from samtal.client import Client
from samtal.importing.wheel import create, read_templates
from tests import fork_server
from tests.process import Running


@pytest.fixture(scope="module")
def running(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Running]:
    running = fork_server.start(("membership", "campaign"), tmp_path_factory.mktemp("wheel"))
    yield running
    running.close()


def import_wheel(running: Running, *arguments: str, ok: bool = True) -> str:
    """Run `samtal import wheel` and return its output."""
    home = Path(running.env["SAMTAL_HOME"])
    result = fork_server.samtal(["import", "wheel", *arguments], home, running.env, ok=ok)
    return result.stdout + result.stderr


def test_default_yearly_plan_is_created_only_once(running: Running, tmp_path: Path) -> None:
    refused = tmp_path / "wheel.toml"
    refused.write_text(TEMPLATE.replace("social", "party"))
    assert "kind" in import_wheel(running, str(refused), ok=False)
    assert "13 templates" in import_wheel(running, "--first"), "no half wheel was left"
    assert "13 templates" in import_wheel(running)
    assert "Nothing was created" in import_wheel(running, "--first")

    token = running.token("campaign:read", "1280")
    wheels = running.call("GET", "campaign", "/wheels?unit=1280", token=token).json()["items"]
    path = f"/wheels/{wheels[0]['id']}?unit=1280"
    entries = running.call("GET", "campaign", path, token=token).json()["entries"]
    assert len(wheels) == 1
    assert len({entry["template_id"] for entry in entries}) == 13


def test_next_years_import_repeats_no_entry(
    running: Running, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name, value in running.env.items():
        monkeypatch.setenv(name, value)
    file = tmp_path / "wheel.toml"
    file.write_text(TEMPLATE)
    client = Client(config.load(), ["campaign:read", "campaign:write"])
    year = clock.today().year + 5

    counts = [create(client, read_templates(file), date(year + n, 3, 1)) for n in (0, 1, 1)]

    assert counts == [2, 1, 1]


def test_missing_template_keys_are_named_in_error(running: Running, tmp_path: Path) -> None:
    file = tmp_path / "wheel.toml"
    file.write_text('[[templates]]\nkind = "social"\ntitle = "Fika"\n')
    assert "template 1 lacks material, months" in import_wheel(running, str(file), ok=False)


TEMPLATE = (
    '[[templates]]\nkind = "social"\ntitle = "Fika"\nmaterial = "Kaffe"\nmonths = [[1, 12]]\n'
)


@pytest.mark.parametrize(
    ("text", "sentence"),
    [
        (TEMPLATE + 'units = ["1280"]', "template 1 has the unknown key units"),
        (TEMPLATE + 'title_en = "Coffee"', "template 1 lacks material_en"),
        (TEMPLATE + TEMPLATE, "template 2 has the title of an earlier one"),
        (TEMPLATE + "[[template]]", "has template. Only"),
        (TEMPLATE.replace("[1, 12]", "[11, 2]"), "template 1 needs months"),
        (TEMPLATE.replace("[[1, 12]]", "[1, 12]"), "template 1 needs months"),
        (TEMPLATE.replace('"Kaffe"', "5"), "needs a text in material"),
        ("templates = 5", "has no"),
    ],
)
def test_invalid_yearly_plan_file_is_refused(tmp_path: Path, text: str, sentence: str) -> None:
    file = tmp_path / "wheel.toml"
    file.write_text(text)
    with pytest.raises(click.ClickException, match=sentence):
        read_templates(file)
