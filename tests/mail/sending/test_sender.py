"""The sender against a real mail server. The other services' answers are scripted."""

import socket
import time
from dataclasses import replace
from datetime import timedelta
from pathlib import Path
from unittest.mock import Mock

import pytest
from structlog.testing import capture_logs

from infra import clock
from infra.context import Context, use_context
from infra.errors import Unavailable
from samtal.feeds.begin_epoch import begin_epoch
from services.mail.choices.preferences import Choice, save_choices
from services.mail.messages import deliveries
from services.mail.sending import sender
from services.mail.sending.sender import RateLimiter
from services.mail.sending.smtp import Envelope, ServerDown, Smtp, _tls_context, open_transport
from services.mail.texts.templates import Template
from tests.mail.office import Office, activity, with_smtp
from tests.servers import free_ports
from tests.servers.smtp import LOGIN, SmtpServer

pytestmark = pytest.mark.slow

SENT, WAITING = ("sent", None), ("waiting", None)


def test_temporary_refusal_is_retried_after_a_pause(office: Office, smtp, travel) -> None:
    deferred, other = office.person("later"), office.person()
    office.write()
    office.send()
    assert (office.state_of(deferred), office.state_of(other)) == (("waiting", "deferred"), SENT)
    travel(seconds=11)
    office.send()
    assert office.state_of(deferred) == SENT
    assert [len(smtp.received(each.email)) for each in (deferred, other)] == [1, 1]


def test_outcomes_are_logged_with_kind_and_request(office: Office, smtp) -> None:
    for prefix in ("later", "", ""):
        office.person(prefix)
    with use_context(Context("request")):
        office.write()
    with capture_logs() as lines:
        office.send()
    assert {(line["kind"], line["correlation_id"]) for line in lines} == {("mailing", "request")}
    logged = sorted((line["event"], line["count"], line["reason"]) for line in lines)
    assert logged == [("mail_deferred", 1, "deferred"), ("mail_sent", 2, None)]


def test_unanswered_message_is_unknown_and_never_repeated(
    office: Office, smtp, travel, monkeypatch: pytest.MonkeyPatch
) -> None:
    send_content = Smtp._send_content

    def impatient(self: Smtp, envelope: Envelope):
        self._client.sock.settimeout(1 if b"To: hang" in envelope.content else 60)
        return send_content(self, envelope)

    monkeypatch.setattr(Smtp, "_send_content", impatient)
    hanging, others = office.person("hang"), [office.person() for _ in range(3)]
    office.write()
    office.send()
    travel(hours=1)
    assert office.send()
    assert office.state_of(hanging) == ("unknown", "interrupted")
    assert len(smtp.received(hanging.email)) <= 1
    assert [len(smtp.received(each.email)) for each in others] == [1, 1, 1]


def test_message_is_not_resent_after_crash(
    office: Office, smtp, travel, monkeypatch: pytest.MonkeyPatch
) -> None:
    def crash(*_: object) -> None:
        raise SystemExit

    person = office.person()
    office.write()
    with monkeypatch.context() as patch:
        patch.setattr(deliveries, "mark_sent", crash)
        with pytest.raises(SystemExit):
            office.send()
    travel(minutes=1)
    office.send()
    assert len(smtp.received(person.email)) == 1
    with office.database.read_only() as session:
        assert len(deliveries.interrupted_ids(session)) == 1


def test_slow_batch_ends_early_and_releases_the_rest(
    office: Office, smtp, monkeypatch: pytest.MonkeyPatch
) -> None:
    person = office.person()
    for _ in range(3):
        office.write()
    # Each message takes two seconds.
    slow_time = Mock(monotonic=lambda: 2 * len(smtp.received(person.email)))
    monkeypatch.setattr(sender, "time", slow_time)
    monkeypatch.setattr(sender, "open_transport", batches := Mock(wraps=sender.open_transport))
    office.send()
    assert (len(smtp.received(person.email)), batches.call_count) == (3, 2)


def test_silent_server_times_out_as_down(office: Office) -> None:
    with socket.create_server(("127.0.0.1", 0)) as silent:
        settings = with_smtp(office.settings, f"smtp://127.0.0.1:{silent.getsockname()[1]}")
        with pytest.raises(ServerDown), open_transport(settings, 0.1):
            pass


def test_no_address_is_read_while_the_activity_is_unknown(office: Office, monkeypatch) -> None:
    def fail(*_: object) -> None:
        raise Unavailable

    person = office.person()
    office.write("activity")
    monkeypatch.setattr(office.others, "occasion", fail)
    assert not office.send()
    assert (office.state_of(person), office.others.read_ids) == (WAITING, [])


def test_reminder_is_dropped_after_day_long_outage(office: Office, smtp, travel) -> None:
    person, working = office.person(), office.settings
    office.write("reminder")
    office.settings = with_smtp(working, f"smtp://127.0.0.1:{free_ports(1)[0]}")
    assert not office.send()
    assert (office.state_of(person), office.others.read_ids) == (WAITING, [])
    travel(hours=20, minutes=1)
    office.settings = working
    office.send()
    assert office.state_of(person) == ("suppressed", "outdated")
    assert not smtp.received(person.email)


def test_mail_waits_for_membership_and_then_expires(office: Office, travel) -> None:
    person = office.person()
    office.write()
    office.others.is_down = True
    office.send()
    assert office.state_of(person) == WAITING
    travel(days=8)
    office.send()
    assert office.state_of(person) == ("failed", "expired")


def test_changes_while_mail_waits_suppress_it(office: Office, smtp) -> None:
    dead, opted_out, moved, reader = (office.person() for _ in range(4))
    office.write()
    office.others.gone.add(dead.person_id)
    office.person(**vars(replace(moved, unit="1281")))
    with office.database.transaction() as session:
        choice = {"name": "mailings", "wanted": False, "version": 1, "changed_at": clock.now()}
        session.add(Choice(person_id=opted_out.person_id, **choice))
    office.send()
    suppressed = (dead, opted_out, moved)
    reasons = [office.state_of(each)[1] for each in suppressed]
    assert reasons == ["not_member", "unsubscribed", "left_unit"]
    assert not any(smtp.received(each.email) for each in suppressed)
    assert office.state_of(reader) == SENT


def test_recorded_opt_out_applies_before_its_event_arrives(office: Office, smtp) -> None:
    at = clock.now() - timedelta(minutes=1)
    refuser, returner = office.person(opted_out_at=at), office.person(opted_out_at=at)
    with office.database.transaction() as session:
        for wanted in (False, True):
            save_choices(session, returner.person_id, {"mailings": wanted})
    office.write()
    office.send()
    assert office.state_of(refuser) == ("suppressed", "unsubscribed")
    assert office.state_of(returner) == SENT


def test_mail_that_waited_before_restore_is_not_sent(office: Office, smtp) -> None:
    person = office.person()
    office.write()
    with office.database.transaction() as session:
        begin_epoch(session)
    office.send()
    assert office.state_of(person) == ("unknown", "restored")
    office.write()
    office.send()
    assert len(smtp.received(person.email)) == 1


def test_urgent_message_overtakes_earlier_mailing(office: Office, smtp) -> None:
    addresses = {office.person().email for _ in range(3)}
    office.write()
    office.write("moved")
    office.send()
    subjects = [each.subject for each in smtp.received() if each.recipient in addresses]
    assert subjects == ["Ändrat: Skolan"] * 3 + ["Nytt"] * 3


def test_move_notice_to_waiting_list_omits_link(office: Office, smtp) -> None:
    seated, waiting = office.person(), office.person()
    office.others.waiting.add(waiting.person_id)
    office.write("moved")
    office.send()
    (first,), (second,) = smtp.received(seated.email), smtp.received(waiting.email)
    assert all("https://video.example/rum" in text for text in (first.text, first.calendar))
    assert ("video.example" in second.text, second.calendar) == (False, None)


@pytest.mark.parametrize("kind", ["activity", "course"])
def test_invitation_leads_to_signup_and_hides_link(office: Office, smtp, kind: str) -> None:
    invited = office.person()
    office.write(kind)
    office.send()
    (invitation,) = smtp.received(invited.email)
    assert "/me/calendar" in invitation.text
    assert "video.example" not in invitation.text


def test_cancellation_that_was_undone_is_not_sent(office: Office) -> None:
    person = office.person()
    office.others.details = activity(is_cancelled=True)
    office.write("cancelled")
    office.others.details = activity()
    office.send()
    assert office.state_of(person) == ("suppressed", "outdated")


def test_only_accepted_course_invitation_is_an_offer(office: Office) -> None:
    for prefix in ("", "later", "blocked"):
        office.person(prefix)
    office.write("course")
    assert office.published() == []
    office.send()
    assert office.published() == ["mail.course_offered.v1"]


def test_local_mailbox_gets_mail_but_makes_no_offer(office: Office, tmp_path: Path) -> None:
    office.settings = with_smtp(office.settings, None)
    person = office.person()
    office.write("course")
    office.send()
    (file,) = (tmp_path / "mailbox/new").iterdir()
    assert f"To: {person.email}\n" in file.read_text()
    assert (office.state_of(person), office.published()) == (("sent", "local_mailbox"), [])


def test_broken_stored_template_falls_back_to_built_in(office: Office, smtp) -> None:
    person = office.person()
    with office.database.transaction() as session:
        session.add(Template(kind="mailing", language="sv", subject="{{ oops", text="Hej"))
    office.write()
    with capture_logs() as lines:
        office.send()
    assert smtp.received(person.email)[0].subject == "Nytt"
    assert [line["event"] for line in lines] == ["template_ignored", "mail_sent"]


def test_non_ascii_address_needs_smtputf8(office: Office, smtp, tmp_path: Path) -> None:
    local, domain = office.person("åsa"), office.person(email="asa@räksmörgås.se")
    office.write()
    office.send()
    assert f"To: {local.email}\r\n".encode() in smtp.received(local.email)[0].raw
    with SmtpServer(tmp_path / "old", free_ports(1)[0], utf8=False) as old:
        office.settings = with_smtp(office.settings, old.env["SAMTAL_SMTP_URL"])
        office.others.people = {domain.person_id: domain}
        second = office.person("örjan")
        office.write()
        office.send()
        assert [each.recipient for each in old.received()] == ["asa@xn--rksmrgs-5wao1o.se"]
    assert office.state_of(second) == ("failed", "unsupported_address")


def test_mail_waits_unless_tls_and_login_succeed(
    office: Office, smtp, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    person = office.person()
    office.write()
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
            office.settings = with_smtp(office.settings, url)
            assert (office.send(), office.state_of(person)) == (False, WAITING), url
        monkeypatch.setenv("SSL_CERT_FILE", str(implicit.certificate))
        _tls_context.cache_clear()
        office.send()
        assert len(implicit.received(person.email)) == 1


def test_rate_limiter_enforces_rate() -> None:
    pace, started = RateLimiter(100), time.monotonic()
    for _ in range(11):
        pace.wait()
    assert time.monotonic() - started >= 0.1
