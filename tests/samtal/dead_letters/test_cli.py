"""End-to-end tests of the `samtal dead-letters` command."""

import json
import re
import subprocess
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any
from unittest.mock import patch
from uuid import uuid4

import pytest
from click.testing import CliRunner

from infra.database import Database
from infra.events import dead_letter_admin
from infra.events.dead_letters import store_suspect
from samtal.dead_letters.cli import command
from samtal.dead_letters.sanitize import sanitize
from samtal.feeds.subscriptions import subscriptions
from services.access.dependencies import ROLE_AND_DEPARTURE_EVENTS
from tests.samtal import in_process
from tests.servers import free_ports
from tests.support import poison
from tests.support.poison import LOGGED
from tests.support.process import ServiceProcess, eventually

WRONG = {"unit": "2584", "held_on": "2026-03-03", "count": "many", "note": "\x1b[2J took hold"}


@pytest.fixture
def running(installation: ServiceProcess) -> Iterator[ServiceProcess]:
    """The running services. Dead letters are discarded after each test."""
    yield installation
    installation.call("POST", "metrics", "/dead-letters/discard", {"all": True})


def samtal(
    running: ServiceProcess, *arguments: str, ok: bool = True
) -> subprocess.CompletedProcess[str]:
    return in_process.operate(running, "dead-letters", *arguments, ok=ok)


def listed_dead_letters(running: ServiceProcess) -> list[dict[str, Any]]:
    items: list[dict[str, Any]] = running.call("GET", "metrics", "/dead-letters").json()["items"]
    return items


def poisoned(running: ServiceProcess, number: int = 1) -> list[str]:
    """Publish invalid events and return the ids of the resulting dead letters."""
    home = Path(running.env["SAMTAL_HOME"])
    for _ in range(number):
        poison.insert_into_outbox(home, poison.event(**WRONG))
    # A commit of the service's own wakes its relay, which otherwise polls.
    report = {"unit": "2584", "arena": "door", "held_on": "2026-03-03"}
    running.call("POST", "campaign", "/conversations", report).raise_for_status()
    eventually(lambda: len(listed_dead_letters(running)) == number, "all are dead letters")
    return [dead_letter["id"] for dead_letter in listed_dead_letters(running)]


def on_a_terminal(running: ServiceProcess, answer: str, *arguments: str) -> tuple[int, str]:
    """Run `samtal dead-letters` as on a terminal, and type `answer` at the prompt.

    Returns the exit status and the output.
    """
    with patch("samtal.dead_letters.confirmation.sys") as system:
        system.stdin.isatty.return_value = True
        result = CliRunner().invoke(command, arguments, input=f"{answer}\n", env=running.env)
    return result.exit_code, result.output


def test_list_command_prints_notice_if_there_are_no_dead_letters(running: ServiceProcess) -> None:
    assert samtal(running, "list").stdout == "There are no dead letters.\n"


def test_list_can_be_filtered(running: ServiceProcess) -> None:
    (dead_letter_id,) = poisoned(running)
    shown = samtal(running, "list").stdout
    assert dead_letter_id in shown
    assert all(text in shown for text in ("metrics", "none", LOGGED, "the data is wrong"))
    assert (
        dead_letter_id in samtal(running, "list", "--subscription", "metrics", "--exhausted").stdout
    )
    assert dead_letter_id in samtal(running, "list", "--type", LOGGED).stdout
    for other in (("--subscription", "training"), ("--type", "campaign.conversation_voided.v1")):
        assert "no dead letters" in samtal(running, "list", *other).stdout


def test_list_begins_with_counts_and_is_bounded(running: ServiceProcess) -> None:
    ids = poisoned(running, 3)
    shown = samtal(running, "list", "--limit", "2").stdout
    assert shown.startswith("3 dead letters, by type and error:")
    assert "These are the newest 2 of 3." in shown
    assert sum(dead_letter_id in shown for dead_letter_id in ids) == 2
    report = json.loads(samtal(running, "list", "--json", "--limit", "1").stdout)
    assert report["total"] == 3
    assert len(report["dead_letters"]) == 1
    assert report["broker"] == {}
    assert [(group["count"], group["type"]) for group in report["counts"]] == [(3, LOGGED)]


def test_discarding_many_without_terminal_needs_yes(running: ServiceProcess) -> None:
    ids = poisoned(running, 11)
    for selection in (["--all"], ids):
        refusal = samtal(running, "discard", *selection, ok=False).stderr
        assert "To discard 11 dead letters, add --yes." in refusal
    assert len(listed_dead_letters(running)) == 11
    assert "11 dead letters discarded" in samtal(running, "discard", "--all", "--yes").stdout


def test_dead_letter_is_shown_without_control_characters(running: ServiceProcess) -> None:
    (dead_letter_id,) = poisoned(running)
    shown = samtal(running, "show", dead_letter_id).stdout
    assert "metrics" in shown
    assert "no automatic retry" in shown
    assert "DecodeError" in shown
    assert "many" in shown
    assert "\x1b" not in shown
    body = json.loads(samtal(running, "show", dead_letter_id, "--body").stdout)
    assert body["data"] == WRONG


def test_control_characters_are_escaped() -> None:
    assert sanitize("å\x1b[2J\r\x9b\u202e\n\tend") == "å\\x1b[2J\\x0d\\x9b\\x202e\n\tend"


def test_unknown_dead_letter_id_is_an_error(running: ServiceProcess) -> None:
    unknown_id = str(uuid4())
    assert "There is no dead letter" in samtal(running, "show", unknown_id, ok=False).stderr
    for verb in ("retry", "discard"):
        result = samtal(running, verb, unknown_id, ok=False)
        assert f"0 dead letters {'retried' if verb == 'retry' else 'discarded'}" in result.stdout
        assert "1 dead letter not found" in result.stderr


@pytest.mark.parametrize("verb", ["retry", "discard"])
def test_retry_and_discard_commands_require_exactly_one_selector(
    running: ServiceProcess, verb: str
) -> None:
    (dead_letter_id,) = poisoned(running)
    before = listed_dead_letters(running)
    assert "Select dead letters" in samtal(running, verb, ok=False).stderr
    for unclear in ([dead_letter_id, "--all"], ["--type", LOGGED, "--all"]):
        assert "Use only one" in samtal(running, verb, *unclear, ok=False).stderr
    assert listed_dead_letters(running) == before


def test_dead_letters_can_be_retried_repeatedly(running: ServiceProcess) -> None:
    poisoned(running, 2)
    selections = (["--all"], ["--type", LOGGED], ["--subscription", "metrics"])
    for attempts, selection in enumerate(selections, start=2):
        assert "2 dead letters retried" in samtal(running, "retry", *selection).stdout
        assert [dead_letter["attempts"] for dead_letter in listed_dead_letters(running)] == [
            attempts
        ] * 2
    other = ["--subscription", "training", "--all"]
    assert "0 dead letters retried" in samtal(running, "retry", *other).stdout


def test_discard_removes_only_given_ids(running: ServiceProcess) -> None:
    first, second, third = poisoned(running, 3)
    assert "2 dead letters discarded" in samtal(running, "discard", first, third).stdout
    assert [dead_letter["id"] for dead_letter in listed_dead_letters(running)] == [second]


def test_discard_keeps_a_revocation_and_says_to_retry_it(running: ServiceProcess) -> None:
    poisoned(running)
    data = {"name": "atlas", "revoked_at": "2026-03-03T10:00:00Z"}
    event_type = "access.connection_tokens_revoked.v1"
    envelope = {"source": "/access", "type": event_type, "position": 2**40, "epoch": "none"}
    body = json.dumps(poison.event(**data) | envelope).encode()
    database = Database(f"sqlite:///{running.env['SAMTAL_HOME']}/membership.db", "membership")
    with closing(database), database.transaction() as session:
        dead_letter_id = store_suspect(session, "membership", body, event_type)
    for selection, count in (
        ([str(dead_letter_id)], "0 dead letters"),
        (["--all"], "1 dead letter"),
    ):
        result = samtal(running, "discard", *selection, "--yes", ok=False)
        assert f"{count} discarded" in result.stdout
        assert "Kept 1 dead letter" in result.stderr
        assert "samtal dead-letters retry" in result.stderr
    samtal(running, "retry", str(dead_letter_id))
    assert samtal(running, "list").stdout == "There are no dead letters.\n"


def test_every_handled_erasure_and_revocation_is_a_removal() -> None:
    handled = {handler.event_type for handler in subscriptions()}
    named = {
        event_type for event_type in handled if re.search("erased|revoked|withdrawn", event_type)
    }
    assert named | set(ROLE_AND_DEPARTURE_EVENTS) <= dead_letter_admin.REMOVAL_EVENTS <= handled


def test_discard_asks_for_confirmation_on_terminal(running: ServiceProcess) -> None:
    poisoned(running, 2)
    status, output = on_a_terminal(running, "n", "discard", "--all")
    assert status == 1
    assert "Discard 2 dead letters for good?" in output
    assert len(listed_dead_letters(running)) == 2
    status, output = on_a_terminal(running, "y", "discard", "--all")
    assert status == 0
    assert listed_dead_letters(running) == []
    poisoned(running)
    status, output = on_a_terminal(running, "n", "discard", "--all", "--yes")
    assert status == 0
    assert listed_dead_letters(running) == []
    assert "?" not in output


def test_doctor_reports_dead_letters_with_exhausted_retries(running: ServiceProcess) -> None:
    poisoned(running)
    result = in_process.operate(running, "doctor", ok=False)
    assert "1, of which 1 are not retried automatically" in result.stdout
    assert "samtal dead-letters list --subscription metrics" in result.stdout


def test_list_continues_when_one_service_is_unreachable(
    running: ServiceProcess,
) -> None:
    (dead_letter_id,) = poisoned(running)
    away = {"SAMTAL_CAMPAIGN_ADDRESS": f"127.0.0.1:{free_ports(1)[0]}"}
    home = Path(running.env["SAMTAL_HOME"])
    result = in_process.samtal(["dead-letters", "list"], home, {**running.env, **away}, ok=False)
    assert dead_letter_id in result.stdout
    assert "campaign does not answer" in result.stderr


def test_embedded_mode_has_no_broker_queue(tmp_path: Path) -> None:
    result = in_process.samtal(
        ["dead-letters", "broker", "show", "metrics"], tmp_path, {}, ok=False
    )
    assert "Embedded mode has no broker" in result.stderr
