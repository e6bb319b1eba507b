"""Tests `samtal setup`."""

import subprocess
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest
from click.testing import CliRunner

from infra.config import SERVICES
from infra.localisation import clock
from infra.programme.current import PROGRAMME
from samtal.installation.setup import command, name_leader
from tests.access.authenticator import Authenticator
from tests.access.client import Device, Member, ok
from tests.conftest import System
from tests.samtal.in_process import operate
from tests.support import fork_server
from tests.support.process import ServiceProcess, eventually


@pytest.fixture
def embedded(running: ServiceProcess) -> System:
    """Not the system of all tests, since the command publishes an annual plan for every branch."""
    return System(dict.fromkeys(SERVICES, running), "embedded")


def samtal(system: System, *arguments: str, ok: bool = True) -> subprocess.CompletedProcess[str]:
    return operate(system.running["access"], *arguments, ok=ok)


def answer(system: System, *answers: str) -> Any:
    """Run the command without options, and type the answers."""
    return CliRunner().invoke(
        command, input="".join(f"{reply}\n" for reply in answers), env=system.running["access"].env
    )


def token_in(output: str) -> str:
    return output.strip().partition("/start#i=")[2]


def roles_of(system: System, member: Member) -> list[str]:
    path = f"/roles?unit=SE&member_id={member.member_id}"
    return [role["role"] for role in ok(system.call("GET", "membership", path))["items"]]


@pytest.mark.slow
def test_later_import_recognises_the_first_chair(embedded: System, tmp_path: Path) -> None:
    def count(goal: str, unit: str, year: int) -> Any:
        return ok(embedded.call("GET", "metrics", f"/goals/{goal}?unit={unit}&year={year}"))[
            "value"
        ]

    email = f"{uuid4().hex}@example.org"
    year = clock.today().year
    result = answer(
        embedded, " ", "Kristina Öberg", "no address", email, "Skåne", "Älvdalne", "älvdalen"
    )
    for text in (
        "the first and the last name",
        "name@party.example",
        "no branch",
        "Did you mean Älvdalen (2039), Älvkarleby (0319)?",
        "samtal mailbox",
    ):
        assert text in result.stderr
    site = embedded.url("access").replace("127.0.0.1", "localhost")
    assert result.stdout.split()[-1].startswith(f"{site}/start#i=")
    browser = Device(embedded)
    token = token_in(result.stdout)
    options = ok(browser.post("/access/invitations/preview", {"token": token}))["options"]
    body = {
        "token": token,
        "credential": Authenticator(site).create(options),
        "is_own_device": True,
    }
    member_id = ok(browser.post("/access/invitations/accept", body))["member_id"]
    eventually(lambda: count("members_total", "2039", year) == 1, "the chair is counted")
    assert count("members_recruited", "2039", year) == 0

    file = tmp_path / "members.csv"
    row = f"{uuid4().hex};Christina M. Oberg;Åsele;1998-05-04;{email}"
    file.write_text(f"Medlemsnr;Namn;Kommun;Medlem sedan;E-post\n{row}\n", "utf-8")
    assert "0 created, 1 changed" in samtal(embedded, "import", "members", str(file)).stdout
    assert "1 unchanged" in samtal(embedded, "import", "members", str(file)).stdout
    (member,) = ok(embedded.call("GET", "membership", "/members?unit=2463"))["items"]
    assert member["id"] == member_id
    assert member["joined_on"] == "1998-05-04"
    eventually(lambda: count("members_total", "2463", year) == 1, "the correction is counted")
    assert count("members_total", "2039", year) == count("members_recruited", "2463", year) == 0
    roles = ok(browser.post("/access/me/token", {}))["roles"]
    assert [(role["role"], role["unit"], role["is_open"]) for role in roles] == [
        ("chair", "SE", True)
    ]


@pytest.mark.slow
def test_second_run_asks_then_ends_passkeys_and_sessions(embedded: System) -> None:
    chair = Member(embedded)
    arguments = ("setup", "--name", chair.name, "--email", chair.email, "--yes")
    ok(chair.accept(token_in(samtal(embedded, *arguments).stdout)))
    declined = answer(embedded, chair.name, chair.email, "n")
    assert "passkeys and sessions of theirs will end" in declined.stderr
    assert chair.session()["unit"] == "SE"
    token = token_in(answer(embedded, chair.name, chair.email, "y").stdout)
    assert chair.post("/access/me/token", {}).status_code == 401
    assert chair.use_passkey().status_code == 404
    ok(chair.accept(token))
    assert roles_of(embedded, chair) == ["chair"]
    (annual_plan,) = ok(embedded.call("GET", "campaign", "/annual-plans?unit=1280"))["items"]
    assert annual_plan["published_at"]


@pytest.mark.parametrize("reason", ["another name", "2 members", "has left"])
def test_address_that_may_be_somebody_elses_is_refused(embedded: System, reason: str) -> None:
    member = Member(embedded, name="Per Öst" if reason == "another name" else "Kim Öst")
    if reason == "2 members":
        Member(embedded, name="Per Öst", email=member.email)
    if reason == "has left":
        departure = {"left_on": str(clock.today()), "reason": "exclusion"}
        ok(embedded.call("POST", "membership", f"/members/{member.member_id}/leave", departure))
    result = answer(embedded, "Kim Öst", member.email, "y")
    assert result.exit_code == 1
    assert token_in(result.stdout) == ""
    assert reason in result.stderr
    assert roles_of(embedded, member) == []


@pytest.mark.slow
def test_namesake_with_another_address_is_chair_only_if_confirmed(embedded: System) -> None:
    member = Member(embedded, name="Tyra Namnlik")
    assert answer(embedded, member.name, f"a{member.email}", "Malmö", "n").exit_code == 0
    assert roles_of(embedded, member) == []
    member = Member(embedded, name="Tuva Namnlik")
    result = answer(embedded, member.name, f"a{member.email}", "Malmö", "y")
    ok(member.accept(token_in(result.stdout)))
    assert ok(member.call("GET", "membership", "/me"))["email"] == f"a{member.email}"
    assert roles_of(embedded, member) == ["chair"]


@pytest.fixture
def without_chair(tmp_path: Path) -> Iterator[System]:
    running = fork_server.start(SERVICES, tmp_path)
    yield System(dict.fromkeys(SERVICES, running), "embedded")
    running.close()


@pytest.mark.slow
def test_first_option_leaves_existing_chair_alone(without_chair: System) -> None:
    chair = ("--first", "--name", "Åsa Öberg", "--email", "asa@example.org", "--branch", "Lund")
    assert token_in(samtal(without_chair, "setup", *chair).stdout)
    second = samtal(without_chair, "setup", *chair)
    assert second.stdout == ""
    assert "run: samtal setup" in second.stderr


def test_leader_is_never_named_in_two_languages() -> None:
    assert name_leader(PROGRAMME) == "the party's chair"
    assert name_leader(replace(PROGRAMME, languages=["sv"])) == "the organisation's leader"
