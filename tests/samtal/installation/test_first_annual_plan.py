"""Tests the annual plan that `samtal setup` gives a new installation."""

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest

from infra import config
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from samtal.client import Client, Refused
from samtal.installation import first_annual_plan
from tests.support import fork_server
from tests.support.process import ServiceProcess, eventually


@pytest.fixture
def running(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[ServiceProcess]:
    running = fork_server.start(("membership", "campaign"), tmp_path)
    for name, value in running.env.items():
        monkeypatch.setenv(name, value)
    yield running
    running.close()


@pytest.mark.slow
def test_interrupted_first_annual_plan_is_completed_and_never_repeated(
    running: ServiceProcess, monkeypatch: pytest.MonkeyPatch
) -> None:
    client = Client(config.load(), ["campaign:read", "campaign:write"])
    year = clock.today().year
    eventually(
        lambda: running.call("GET", "campaign", "/annual-plans?unit=1280").ok, "units are known"
    )
    templates = PROGRAMME.templates
    first, second, *_ = templates
    with monkeypatch.context() as patch:
        faulty = [first, replace(second, months=[[3, 1]])]
        patch.setattr(first_annual_plan, "PROGRAMME", replace(PROGRAMME, templates=faulty))
        with pytest.raises(Refused):
            first_annual_plan.create_first_annual_plan(client, year)

    created = [
        first_annual_plan.create_first_annual_plan(client, plan_year)
        for plan_year in (year, year, year + 1)
    ]

    (annual_plan,) = client.pages("campaign", "/annual-plans", unit="1280")
    entries = client.get("campaign", f"/annual-plans/{annual_plan['id']}", unit="1280")["entries"]
    assert created == [True, False, False]
    assert annual_plan["published_at"]
    assert sorted(entry["title"] for entry in entries) == sorted(
        template.title["sv"] for template in templates for _ in template.months
    )
    client.post("campaign", f"/annual-plans/{annual_plan['id']}/unpublish", {})
    assert not first_annual_plan.create_first_annual_plan(client, year)
