"""The watcher tells the operator, the status page, the monitor and the doctor the same."""

import shutil
from collections.abc import Callable, Iterator
from dataclasses import replace
from pathlib import Path

import click
import pytest
import requests
from click.testing import CliRunner

from infra import config
from infra.config import Config
from samtal.client import Client
from samtal.doctor import cli as doctor
from samtal.doctor.checks import DoctorRun
from samtal.doctor.finding import COPY, UPDATES, Finding
from samtal.monitoring import watch
from samtal.monitoring.notifier import Notifier
from samtal.monitoring.watch import Watcher
from tests.samtal.backup.installation import Installation, get
from tests.servers import free_ports
from tests.servers.smtp import SmtpServer
from tests.support.process import eventually

pytestmark = pytest.mark.extended

OPERATOR = "drift@party.example"
STOPPED = Finding(False, "database", "PostgreSQL is not running. Start it", "database")
FULL = Finding(False, "nightly backup", "The disk is full", "backup")


@pytest.fixture
def smtp(tmp_path: Path) -> Iterator[SmtpServer]:
    with SmtpServer(tmp_path / "smtp", free_ports(1)[0]) as server:
        yield server


@pytest.fixture
def samtal(tmp_path: Path, smtp: SmtpServer) -> Installation:
    samtal = Installation(tmp_path / "var", smtp.env | {"SAMTAL_OPERATOR_EMAIL": OPERATOR})
    samtal.env["SAMTAL_PUBLIC_URL"] = f"http://localhost:{samtal.ports['access']}"
    return samtal


@pytest.fixture
def settings(samtal: Installation, monkeypatch: pytest.MonkeyPatch) -> Config:
    for name, value in samtal.env.items():
        monkeypatch.setenv(name, value)
    return config.load(decrypts=True)


def subjects(smtp: SmtpServer) -> list[str]:
    return [message.subject for message in smtp.received(OPERATOR)]


def observe(notifier: Notifier, *rounds: list[Finding]) -> None:
    for causes in rounds:
        notifier.observe(causes)
    notifier.send_unsent()


def test_operator_gets_one_mail_per_lasting_change(settings: Config, smtp: SmtpServer) -> None:
    notifier = Notifier(settings)
    observe(notifier, [], [], [STOPPED], [], [])
    assert subjects(smtp) == []
    observe(notifier, [STOPPED], [STOPPED], [STOPPED._replace(text="For 30 s")], [STOPPED])
    observe(notifier, [STOPPED, FULL], [STOPPED, FULL], [], [], [])
    assert subjects(smtp) == [
        "Samtal needs attention: database",
        "Samtal needs attention: database, backup",
        "Samtal is well again",
    ]
    assert STOPPED.text in smtp.received()[0].text


def test_mail_waits_for_a_stopped_relay(settings: Config, smtp: SmtpServer) -> None:
    notifier = Notifier(settings)
    smtp.stop()
    with pytest.raises(click.ClickException, match="Check SAMTAL_SMTP_URL"):
        observe(notifier, [STOPPED], [STOPPED])
    smtp.start()
    observe(notifier, [], [])
    assert subjects(smtp) == ["Samtal needs attention: database", "Samtal is well again"]


def test_missing_or_refused_operator_address_is_a_failure(
    settings: Config, monkeypatch: pytest.MonkeyPatch
) -> None:
    with pytest.raises(click.ClickException, match="Set SAMTAL_OPERATOR_EMAIL"):
        observe(Notifier(replace(settings, mail=replace(settings.mail, operator=None))))
    monkeypatch.setenv("SAMTAL_OPERATOR_EMAIL", "nobody@party.example")
    with pytest.raises(click.ClickException, match=r"550.*Check SAMTAL_OPERATOR_EMAIL"):
        observe(Notifier(config.load()), [STOPPED], [STOPPED])


def run_until(watcher: Watcher, condition: Callable[[], object], what: str) -> None:
    def after_round() -> object:
        watcher.run_round()
        return condition()

    eventually(after_round, what)


@pytest.mark.slow
def test_stopped_backups_reach_operator_page_monitor_and_doctor(
    samtal: Installation, settings: Config, smtp: SmtpServer, tmp_path: Path
) -> None:
    def states() -> dict[str, str]:
        return {part["name"]: part["state"] for part in get(system, "access", "/status")["parts"]}

    folder = tmp_path / "backups"
    monitor = f"{settings.site}/health"
    folder.mkdir()
    watcher = Watcher(settings, folder)
    with samtal.running() as system:
        well = dict.fromkeys(("database", "services", "disk", "mail", "backup"), "well")
        well |= dict.fromkeys(("broker", "certificate"), "unused")
        run_until(watcher, lambda: states() == well, "the first backup is taken")
        assert requests.get(monitor, timeout=60).json() == {"status": "well"}
        assert samtal.samtal("doctor").startswith(
            "All is well: database, services, disk, mail, backup. "
            "Not in use: broker, certificate.\n\n"
        )

        shutil.rmtree(folder)
        run_until(watcher, lambda: subjects(smtp), "the operator is told")
        assert states() == well | {"backup": "failing"}
        response = requests.get(monitor, timeout=60)
        assert response.status_code == 503
        assert "backup" not in response.text
        [line] = samtal.samtal("doctor", ok=False).partition("\n\n")[0].splitlines()
        assert line.startswith(f"not ok  nightly backup  The backup folder {folder}")

        folder.mkdir()
        run_until(watcher, lambda: len(subjects(smtp)) == 2, "the backup is taken")
        assert requests.get(monitor, timeout=60).ok
    run_until(watcher, lambda: len(subjects(smtp)) == 3, "the services are missed")
    assert subjects(smtp) == [
        "Samtal needs attention: backup",
        "Samtal is well again",
        "Samtal needs attention: services",
    ]


@pytest.mark.slow
def test_outage_and_stopped_webhook_are_mailed(
    samtal: Installation, settings: Config, smtp: SmtpServer, monkeypatch: pytest.MonkeyPatch
) -> None:
    feed = {"source": "campaign", "error": "answered 410", "failures": 1, "is_stopped": True}
    outage = {"down": "database", "error": "No space left on device", "remedy": "", "seconds": 3}
    answers = {
        ("access", "/webhooks"): {
            "items": [{"name": "atlas", "suspended_at": None, "feeds": [feed]}]
        },
        ("campaign", "/outages"): {"outages": [outage | {"is_lasting": True}]},
    }
    get_once = Client.get_once
    monkeypatch.setattr(
        Client, "get_once", lambda self, *call: get_once(self, *call) | answers.get(call, {})
    )
    watcher = Watcher(settings, None)
    with samtal.running():
        run_until(watcher, lambda: subjects(smtp), "the operator is told")
    assert "samtal webhook replay atlas" in smtp.received()[0].text
    assert "No space left on device" in smtp.received()[0].text


def test_operator_is_told_only_if_start_takes_long(
    settings: Config, smtp: SmtpServer, monkeypatch: pytest.MonkeyPatch
) -> None:
    patient = Watcher(settings, None)
    for _ in range(3):
        patient.run_round()
    monkeypatch.setattr(watch, "START_SECONDS", 0)
    run_until(Watcher(settings, None), lambda: subjects(smtp), "the operator is told")
    assert subjects(smtp) == ["Samtal needs attention: services"]


def test_doctor_and_watcher_agree_on_what_needs_attention(
    settings: Config, smtp: SmtpServer, monkeypatch: pytest.MonkeyPatch
) -> None:
    task = Finding(True, UPDATES, "too old", remark="to do")
    note = Finding(True, COPY, "none is recorded", remark="note")
    monkeypatch.setattr(watch, "START_SECONDS", 0)
    monkeypatch.setattr(DoctorRun, "check_essentials", lambda _: [task, note])
    monkeypatch.setattr(DoctorRun, "check_details", lambda _: [])

    run_until(Watcher(settings, None), lambda: subjects(smtp), "the operator is told")
    result = CliRunner().invoke(doctor.command)

    assert subjects(smtp) == ["Samtal needs attention: security updates"]
    assert result.stdout.splitlines() == [
        "Samtal works, but needs attention: security updates.",
        "to do   security updates  too old",
        "note    off-site copy  none is recorded",
    ]
    assert result.exit_code == 0
