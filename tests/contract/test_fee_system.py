"""Runs the recipe "A fee system", with the connection that its command creates."""

import re
import shlex
from typing import Any

import pytest

from infra.localisation import clock
from tests.conftest import System
from tests.membership.client import Client
from tests.samtal.in_process import operate
from tests.support.branches import unused_branch
from tests.support.calling_guide import examples
from tests.support.process import PROJECT


def test_recipe_hears_of_every_change_and_skips_its_own(
    embedded: System, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    office = Client.of(embedded.running["membership"])
    unit = unused_branch()
    payer = office.post_member(unit=unit, member_number="70412")["id"]
    guide = (PROJECT / "docs/integrating.md").read_text("utf-8")
    (command,) = re.findall(r"^samtal (.*) > fees.env", guide, re.MULTILINE)
    for line in operate(embedded.running["access"], *shlex.split(command)).stdout.splitlines():
        monkeypatch.setenv(*line.split("=", 1))
    monkeypatch.setenv("GATEWAY_URL", embedded.url("access"))
    script, output = examples("python", "fee_system")
    recipe: dict[str, Any] = {}

    def read_copy() -> Any:
        embedded.settle()
        recipe["follow_changes"]()
        return recipe["members"]

    embedded.settle()
    exec(script, recipe)
    assert re.fullmatch(output, capsys.readouterr().out.strip())
    assert read_copy()[payer]["status"] == "member"
    assert office.readers(payer).count(("fees", "read")) == 1, "it wrote three times"

    # The change is followed by a write of the fee system's own, which must not hide it.
    assert office.send("PATCH", f"/members/{payer}", {"city": "Lund"}, purpose="A move").ok
    next_year = f"{clock.today().year + 1}-12-31"
    recipe["write"]("PUT", f"/membership/members/{payer}/fee", {"paid_until": next_year})
    leaver = office.post_member(unit=unit)["id"]
    office.post(f"/members/{leaver}/leave", {"left_on": str(clock.today()), "reason": "unpaid"})
    copy = read_copy()
    assert copy[payer]["personal"]["city"] == "Lund"
    assert copy[payer]["paid_until"] == next_year
    assert copy[leaver]["status"] == "left"

    assert office.with_purpose(f"/members/{leaver}/erase", {}).ok
    assert leaver not in read_copy()
