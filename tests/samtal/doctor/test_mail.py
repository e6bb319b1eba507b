"""Tests the doctor's findings on mail. The doctor has none of mail's settings."""

from collections.abc import Iterator, Mapping
from contextlib import closing, contextmanager
from pathlib import Path
from uuid import uuid4

import click
import pytest

from samtal.doctor.mail import check_server, check_waiting, unconfirmed_finding
from tests.samtal import in_process
from tests.servers import free_ports
from tests.servers.smtp import SmtpServer
from tests.support import fork_server
from tests.support.process import ServiceProcess, eventually

pytestmark = pytest.mark.extended


def mail_lines(running: ServiceProcess) -> dict[str, str]:
    """Return the doctor's lines by their word after `mail`."""
    own = ("SAMTAL_SMTP", "SAMTAL_BOUNCE", "SAMTAL_PUBLIC", "SSL_CERT")
    shared = {key: value for key, value in running.env.items() if not key.startswith(own)}
    output = in_process.samtal(
        ["doctor", "--all"], Path(shared["SAMTAL_HOME"]), shared, ok=False
    ).stdout
    return {line[8:].split()[1]: line for line in output.splitlines() if line[8:13] == "mail "}


@contextmanager
def started(home: Path, env: Mapping[str, str]) -> Iterator[ServiceProcess]:
    with closing(fork_server.start(["membership", "mail"], home, dict(env))) as running:
        yield running


@pytest.mark.slow
def test_local_mailbox_and_held_mail_are_reported(tmp_path: Path) -> None:
    with started(tmp_path, {"SAMTAL_MAIL_RATE": "0"}) as running:
        member = {"name": "Åsa Öberg", "email": "asa@example.se", "unit": "1280"}
        member |= {"joined_on": "2020-01-01", "source": "digital"}
        running.call("POST", "membership", "/members", member).raise_for_status()
        mailing = {"id": str(uuid4()), "unit": "1280", "subject": "Hej", "text": "Kom."}
        eventually(lambda: running.call("POST", "mail", "/mailings", mailing).ok, "it is accepted")
        eventually(lambda: running.call("GET", "mail", "/status").json()["waiting"], "it waits")
        lines = mail_lines(running)
    assert lines["server"].startswith("ok ")
    assert f"messages stay in {tmp_path / 'mailbox'}" in lines["server"]
    assert lines["waiting"].endswith("1 deliveries, the oldest for 0 min")
    assert not list(tmp_path.glob("mailbox/new/*"))


@pytest.mark.slow
def test_unreachable_servers_and_refused_login_are_reported(tmp_path: Path) -> None:
    smtp_port, imap_port = free_ports(2)
    server = SmtpServer(tmp_path / "smtp", smtp_port, "starttls")
    with server:
        env = server.env | {
            "SAMTAL_SMTP_URL": f"smtp://samtal:opensesame@127.0.0.1:{smtp_port}",
            "SAMTAL_BOUNCE_URL": f"imaps://bounces:opensesame@127.0.0.1:{imap_port}",
            "SAMTAL_BOUNCE_ADDRESS": "bounces@party.example",
        }
        with started(tmp_path / "home", env) as running:
            refused = mail_lines(running)
            server.stop()
            unreachable = mail_lines(running)
    assert refused["server"].startswith("not ok")
    assert "refused the login with 535. Check it and SAMTAL_SMTP_URL" in refused["server"]
    assert unreachable["server"].startswith("not ok")
    assert "login" not in unreachable["server"]
    assert refused["bounces"].startswith("not ok")
    assert "SAMTAL_BOUNCE_URL" in refused["bounces"]
    assert refused["unconfirmed"].endswith("none")
    assert "opensesame" not in str(refused | unreachable)


def test_message_may_wait_for_one_hour() -> None:
    assert check_waiting({"waiting": 0, "wait_seconds": 0, "pause": None}) == "none"
    assert "for 60 min" in check_waiting({"waiting": 9, "wait_seconds": 3600, "pause": None})
    with pytest.raises(click.ClickException, match="SAMTAL_MAIL_RATE"):
        check_waiting({"waiting": 9, "wait_seconds": 3601, "pause": None})


def test_waiting_for_the_quota_is_explained() -> None:
    pause = {"reason": "quota", "until": "2026-12-30T08:00:00Z"}
    assert pause["until"] in check_waiting({"waiting": 9, "wait_seconds": 9000, "pause": pause})


def test_refusing_relay_is_reported_with_its_reply() -> None:
    pause = {"reason": "refusing", "reply": "550 Quota exceeded", "since": "2026-12-30T08:00:00Z"}
    with pytest.raises(click.ClickException, match="550 Quota exceeded"):
        check_server({"mailbox": None, "problem": None, "pause": pause})


def test_unconfirmed_mail_is_counted_and_only_notices_alert_the_operator() -> None:
    mailings = unconfirmed_finding({"unconfirmed": 5, "lost_notices": 0})
    assert mailings.remark == "note"
    assert mailings.text.startswith("5 messages")
    notices = unconfirmed_finding({"unconfirmed": 5, "lost_notices": 2})
    assert notices.remark == "to do"
    assert notices.text.startswith("2 notices")
