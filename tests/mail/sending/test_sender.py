"""The sender against a real mail server. The other services' answers are scripted."""

import socket
import time
from dataclasses import replace
from datetime import timedelta
from pathlib import Path
from unittest.mock import Mock

import pytest
from structlog.testing import capture_logs

from infra.core.errors import Unavailable
from infra.localisation import clock
from infra.security.context import Context, use_context
from samtal.backup.finish_restore import mark_restored
from services.mail.messages import deliveries
from services.mail.preferences.preferences import Choice, save_preferences
from services.mail.sending import sender
from services.mail.sending.rate_limit import RateLimiter
from services.mail.sending.transports import (
    Envelope,
    Outcome,
    ServerDown,
    Smtp,
    _tls_context,
    open_transport,
)
from services.mail.texts.templates import Template
from tests.mail.harness import MailHarness, activity, with_smtp
from tests.servers import free_ports
from tests.servers.smtp import LOGIN, SmtpServer

pytestmark = pytest.mark.slow

SENT = ("sent", None)
WAITING = ("waiting", None)


def test_temporary_refusal_is_retried_after_a_pause(
    mail_harness: MailHarness, smtp, travel
) -> None:
    deferred = mail_harness.person("later")
    other = mail_harness.person()
    mail_harness.write()
    mail_harness.send()
    assert mail_harness.state_of(deferred) == Outcome("waiting", "deferred")
    assert mail_harness.state_of(other) == SENT
    travel(seconds=11)
    mail_harness.send()
    assert mail_harness.state_of(deferred) == SENT
    assert [len(smtp.received(person.email)) for person in (deferred, other)] == [1, 1]


def test_outcomes_are_logged_with_kind_and_request(mail_harness: MailHarness, smtp) -> None:
    for prefix in ("later", "", ""):
        mail_harness.person(prefix)
    with use_context(Context("request")):
        mail_harness.write()
    with capture_logs() as lines:
        mail_harness.send()
    assert {(line["kind"], line["correlation_id"]) for line in lines} == {("mailing", "request")}
    logged = sorted((line["event"], line["count"], line["reason"]) for line in lines)
    assert logged == [("mail_deferred", 1, "deferred"), ("mail_sent", 2, None)]


def test_unanswered_message_is_unknown_and_never_repeated(
    mail_harness: MailHarness, smtp, travel, monkeypatch: pytest.MonkeyPatch
) -> None:
    send_content = Smtp._send_content

    def impatient(self: Smtp, envelope: Envelope):
        self._client.sock.settimeout(1 if b"To: hang" in envelope.content else 60)
        return send_content(self, envelope)

    monkeypatch.setattr(Smtp, "_send_content", impatient)
    hanging = mail_harness.person("hang")
    others = [mail_harness.person() for _ in range(3)]
    mail_harness.write()
    mail_harness.send()
    travel(hours=1)
    assert mail_harness.send()
    assert mail_harness.state_of(hanging) == Outcome("unknown", "interrupted")
    assert len(smtp.received(hanging.email)) <= 1
    assert [len(smtp.received(person.email)) for person in others] == [1, 1, 1]


def test_message_is_not_resent_after_crash(
    mail_harness: MailHarness, smtp, travel, monkeypatch: pytest.MonkeyPatch
) -> None:
    def crash(*_: object) -> None:
        raise SystemExit

    person = mail_harness.person()
    mail_harness.write()
    with monkeypatch.context() as patch:
        patch.setattr(deliveries, "mark_sent", crash)
        with pytest.raises(SystemExit):
            mail_harness.send()
    travel(minutes=1)
    mail_harness.send()
    assert len(smtp.received(person.email)) == 1
    with mail_harness.database.read_only() as session:
        assert len(deliveries.interrupted_ids(session)) == 1


def test_slow_batch_ends_early_and_releases_the_rest(
    mail_harness: MailHarness, smtp, monkeypatch: pytest.MonkeyPatch
) -> None:
    person = mail_harness.person()
    for _ in range(3):
        mail_harness.write()
    # Each message takes two seconds.
    slow_time = Mock(monotonic=lambda: 2 * len(smtp.received(person.email)))
    monkeypatch.setattr(sender, "time", slow_time)
    monkeypatch.setattr(sender, "open_transport", batches := Mock(wraps=sender.open_transport))
    mail_harness.send()
    assert len(smtp.received(person.email)) == 3
    assert batches.call_count == 2


def test_silent_server_times_out_as_down(mail_harness: MailHarness) -> None:
    with socket.create_server(("127.0.0.1", 0)) as silent:
        settings = with_smtp(mail_harness.settings, f"smtp://127.0.0.1:{silent.getsockname()[1]}")
        with pytest.raises(ServerDown), open_transport(settings, 0.1):
            pass


def test_no_address_is_read_while_the_activity_is_unknown(
    mail_harness: MailHarness, monkeypatch
) -> None:
    def fail(*_: object) -> None:
        raise Unavailable

    person = mail_harness.person()
    mail_harness.write("activity")
    monkeypatch.setattr(mail_harness.lookups, "occasion", fail)
    assert not mail_harness.send()
    assert mail_harness.state_of(person) == WAITING
    assert mail_harness.lookups.read_ids == []


def test_reminder_is_dropped_after_day_long_outage(mail_harness: MailHarness, smtp, travel) -> None:
    person = mail_harness.person()
    working = mail_harness.settings
    mail_harness.write("reminder")
    mail_harness.settings = with_smtp(working, f"smtp://127.0.0.1:{free_ports(1)[0]}")
    assert not mail_harness.send()
    assert mail_harness.state_of(person) == WAITING
    assert mail_harness.lookups.read_ids == []
    travel(hours=20, minutes=1)
    mail_harness.settings = working
    mail_harness.send()
    assert mail_harness.state_of(person) == Outcome("suppressed", "outdated")
    assert not smtp.received(person.email)


def test_mail_waits_for_membership_and_then_expires(mail_harness: MailHarness, travel) -> None:
    person = mail_harness.person()
    mail_harness.write()
    mail_harness.lookups.is_down = True
    mail_harness.send()
    assert mail_harness.state_of(person) == WAITING
    travel(days=8)
    mail_harness.send()
    assert mail_harness.state_of(person) == Outcome("failed", "expired")


def test_changes_while_mail_waits_suppress_it(mail_harness: MailHarness, smtp) -> None:
    dead, opted_out, moved, reader = (mail_harness.person() for _ in range(4))
    mail_harness.write()
    mail_harness.lookups.gone.add(dead.person_id)
    mail_harness.person(**vars(replace(moved, unit="1281")))
    with mail_harness.database.transaction() as session:
        choice = {"name": "mailings", "wanted": False, "version": 1, "changed_at": clock.now()}
        session.add(Choice(person_id=opted_out.person_id, **choice))
    mail_harness.send()
    suppressed = (dead, opted_out, moved)
    reasons = [mail_harness.state_of(person).reason for person in suppressed]
    assert reasons == ["not_member", "unsubscribed", "left_unit"]
    assert not any(smtp.received(person.email) for person in suppressed)
    assert mail_harness.state_of(reader) == SENT


def test_recorded_opt_out_applies_before_its_event_arrives(mail_harness: MailHarness, smtp) -> None:
    at = clock.now() - timedelta(minutes=1)
    refuser = mail_harness.person(opted_out_at=at)
    returner = mail_harness.person(opted_out_at=at)
    with mail_harness.database.transaction() as session:
        for wanted in (False, True):
            save_preferences(session, returner.person_id, {"mailings": wanted})
    mail_harness.write()
    mail_harness.send()
    assert mail_harness.state_of(refuser) == Outcome("suppressed", "unsubscribed")
    assert mail_harness.state_of(returner) == SENT


def test_mail_that_waited_before_restore_is_not_sent(mail_harness: MailHarness, smtp) -> None:
    person = mail_harness.person()
    mail_harness.write()
    with mail_harness.database.transaction() as session:
        mark_restored(session)
    mail_harness.send()
    assert mail_harness.state_of(person) == Outcome("unknown", "restored")
    mail_harness.write()
    mail_harness.send()
    assert len(smtp.received(person.email)) == 1


def test_urgent_message_overtakes_earlier_mailing(mail_harness: MailHarness, smtp) -> None:
    addresses = {mail_harness.person().email for _ in range(3)}
    mail_harness.write()
    mail_harness.write("moved")
    mail_harness.send()
    subjects = [mail.subject for mail in smtp.received() if mail.recipient in addresses]
    assert subjects == ["Ändrat: Skolan"] * 3 + ["Nytt"] * 3


def test_move_notice_to_waiting_list_omits_link(mail_harness: MailHarness, smtp) -> None:
    seated = mail_harness.person()
    waiting = mail_harness.person()
    mail_harness.lookups.waiting.add(waiting.person_id)
    mail_harness.write("moved")
    mail_harness.send()
    (first,) = smtp.received(seated.email)
    (second,) = smtp.received(waiting.email)
    assert all("https://video.example/rum" in text for text in (first.text, first.calendar))
    assert "video.example" not in second.text
    assert second.calendar is None


@pytest.mark.parametrize("kind", ["activity", "course"])
def test_invitation_leads_to_signup_and_hides_link(
    mail_harness: MailHarness, smtp, kind: str
) -> None:
    invited = mail_harness.person()
    mail_harness.write(kind)
    mail_harness.send()
    (invitation,) = smtp.received(invited.email)
    assert "/me/calendar" in invitation.text
    assert "video.example" not in invitation.text


def test_cancellation_that_was_undone_is_not_sent(mail_harness: MailHarness) -> None:
    person = mail_harness.person()
    mail_harness.lookups.details = activity(is_cancelled=True)
    mail_harness.write("cancelled")
    mail_harness.lookups.details = activity()
    mail_harness.send()
    assert mail_harness.state_of(person) == Outcome("suppressed", "outdated")


def test_only_accepted_course_invitation_is_an_offer(mail_harness: MailHarness) -> None:
    for prefix in ("", "later", "blocked"):
        mail_harness.person(prefix)
    mail_harness.write("course")
    assert mail_harness.published() == []
    mail_harness.send()
    assert mail_harness.published() == ["mail.course_offered.v1"]


def test_local_mailbox_gets_mail_but_makes_no_offer(
    mail_harness: MailHarness, tmp_path: Path
) -> None:
    mail_harness.settings = with_smtp(mail_harness.settings, None)
    person = mail_harness.person()
    mail_harness.write("course")
    mail_harness.send()
    (file,) = (tmp_path / "mailbox/new").iterdir()
    assert f"To: {person.email}\n" in file.read_text()
    assert mail_harness.state_of(person) == Outcome("sent", "local_mailbox")
    assert mail_harness.published() == []


def test_broken_stored_template_falls_back_to_built_in(mail_harness: MailHarness, smtp) -> None:
    person = mail_harness.person()
    with mail_harness.database.transaction() as session:
        session.add(Template(kind="mailing", language="sv", subject="{{ oops", text="Hej"))
    mail_harness.write()
    with capture_logs() as lines:
        mail_harness.send()
    assert smtp.received(person.email)[0].subject == "Nytt"
    assert [line["event"] for line in lines] == ["template_ignored", "mail_sent"]


def test_non_ascii_address_needs_smtputf8(mail_harness: MailHarness, smtp, tmp_path: Path) -> None:
    local = mail_harness.person("åsa")
    domain = mail_harness.person(email="asa@räksmörgås.se")
    mail_harness.write()
    mail_harness.send()
    assert f"To: {local.email}\r\n".encode() in smtp.received(local.email)[0].raw
    with SmtpServer(tmp_path / "old", free_ports(1)[0], utf8=False) as old:
        mail_harness.settings = with_smtp(mail_harness.settings, old.env["SAMTAL_SMTP_URL"])
        mail_harness.lookups.people = {domain.person_id: domain}
        second = mail_harness.person("örjan")
        mail_harness.write()
        mail_harness.send()
        assert [mail.recipient for mail in old.received()] == ["asa@xn--rksmrgs-5wao1o.se"]
    assert mail_harness.state_of(second) == Outcome("failed", "unsupported_address")


def test_mail_waits_unless_tls_and_login_succeed(
    mail_harness: MailHarness, smtp, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    person = mail_harness.person()
    mail_harness.write()
    ports = free_ports(2)
    with (
        SmtpServer(tmp_path / "plain", ports[0]),
        SmtpServer(tmp_path / "smtps", ports[1], "smtps") as implicit,
    ):
        for url in (
            f"smtp://samtal:wrong@127.0.0.1:{smtp.port}",
            f"smtp://127.0.0.1:{smtp.port}",
            f"smtp://{LOGIN}@127.0.0.1:{ports[0]}",
            # Its certificate is not trusted yet.
            implicit.env["SAMTAL_SMTP_URL"],
        ):
            mail_harness.settings = with_smtp(mail_harness.settings, url)
            assert mail_harness.send() is False, url
            assert mail_harness.state_of(person) == WAITING, url
        monkeypatch.setenv("SSL_CERT_FILE", str(implicit.certificate))
        _tls_context.cache_clear()
        mail_harness.send()
        assert len(implicit.received(person.email)) == 1


def test_rate_limiter_enforces_rate() -> None:
    pace = RateLimiter(100)
    started = time.monotonic()
    for _ in range(11):
        pace.wait()
    assert time.monotonic() - started >= 0.1
