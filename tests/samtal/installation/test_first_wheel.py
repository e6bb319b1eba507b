"""Tests the yearly wheel that `samtal setup` gives a new installation."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from infra import clock, config
from infra.domain.programme.current import PROGRAMME
from samtal.installation import first_wheel
from samtal.client import Client, Refused
from tests.support import fork_server
from tests.support.process import Running, eventually


@pytest.fixture
def running(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[Running]:
    running = fork_server.start(("membership", "campaign"), tmp_path)
    for name, value in running.env.items():
        monkeypatch.setenv(name, value)
    yield running
    running.close()


@pytest.mark.long
def test_interrupted_first_wheel_is_completed_and_never_repeated(
    running: Running, monkeypatch: pytest.MonkeyPatch
) -> None:
    client, year = Client(config.load(), ["campaign:read", "campaign:write"]), clock.today().year
    eventually(lambda: running.call("GET", "campaign", "/wheels?unit=1280").ok, "units are known")
    first, second, *_ = templates = PROGRAMME.templates
    with monkeypatch.context() as patch:
        faulty = [first, replace(second, months=[[3, 1]])]
        patch.setattr(first_wheel, "PROGRAMME", replace(PROGRAMME, templates=faulty))
        with pytest.raises(Refused):
            first_wheel.create_first_wheel(client, year)

    created = [first_wheel.create_first_wheel(client, each) for each in (year, year, year + 1)]

    (wheel,) = client.pages("campaign", "/wheels", unit="1280")
    entries = client.get("campaign", f"/wheels/{wheel['id']}", unit="1280")["entries"]
    assert created == [True, False, False]
    assert wheel["published_at"]
    assert sorted(entry["title"] for entry in entries) == sorted(
        template.title["sv"] for template in templates for _ in template.months
    )
    client.post("campaign", f"/wheels/{wheel['id']}/unpublish", {})
    assert not first_wheel.create_first_wheel(client, year)
