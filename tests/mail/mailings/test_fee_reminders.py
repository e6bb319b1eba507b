"""Who is reminded of the fee, and how often."""

from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from unittest.mock import Mock
from uuid import uuid4

import pytest
from sqlalchemy import update

from infra.contracts.recipients import Fee
from infra.localisation import clock
from services.mail.mailings.fee_reminders import (
    FeeReminderRequest,
    new_reminder,
    preview_reminder,
    suggest_reminder,
)
from services.mail.messages.deliveries import Delivery
from services.mail.preferences.preferences import MergedPerson, save_preferences
from services.mail.sending.preparation import prepare_messages
from services.mail.sending.transports import Outcome
from services.mail.texts.kinds import KINDS
from services.mail.texts.templates import TemplatePatch, replace_template
from tests.mail.client import MailSystem
from tests.mail.harness import MailHarness
from tests.membership.client import PURPOSE, Client
from tests.servers import PostgresServer
from tests.servers.smtp import SmtpServer
from tests.support.branches import unused_branch
from tests.support.databases import clone_database, new_database


def order_reminder(mail_harness: MailHarness) -> None:
    preview = preview_reminder(mail_harness.database, mail_harness.lookups, "1280")
    with mail_harness.database.transaction() as session:
        session.add(new_reminder(FeeReminderRequest(unit="1280"), preview))
    while prepare_messages(mail_harness.database, mail_harness.lookups):
        pass


@pytest.mark.slow
def test_member_is_reminded_once_in_30_days(
    mail_harness: MailHarness, smtp: SmtpServer, travel: Callable[..., None]
) -> None:
    members = [mail_harness.person() for _ in range(3)]
    for days, total in ((0, 1), (29, 1), (1, 2)):
        travel(days=days)
        order_reminder(mail_harness)
        order_reminder(mail_harness)
        mail_harness.send()
        assert [len(smtp.received(member.email)) for member in members] == [total] * 3


def test_simultaneous_senders_remind_once(
    mail_harness: MailHarness, smtp: SmtpServer, databases: PostgresServer
) -> None:
    members = [mail_harness.person() for _ in range(12)]
    url = clone_database(databases, f"mail_{uuid4().hex[:12]}", "mail")
    with (
        closing(new_database(url, "mail")) as mail_harness.database,
        ThreadPoolExecutor(4) as replicas,
    ):
        [*replicas.map(order_reminder, [mail_harness] * 4)]
        [*replicas.map(MailHarness.send, [mail_harness] * 4)]
    assert [len(smtp.received(member.email)) for member in members] == [1] * 12


def test_merge_stops_a_waiting_reminder_if_the_duplicate_got_one(mail_harness: MailHarness) -> None:
    duplicate = mail_harness.person()
    order_reminder(mail_harness)
    mail_harness.send()
    survivor = mail_harness.person()
    order_reminder(mail_harness)
    with mail_harness.database.transaction() as session:
        session.add(MergedPerson(member_id=duplicate.person_id, into_id=survivor.person_id))
    mail_harness.send()
    assert mail_harness.state_of(survivor) == Outcome("suppressed", "reminded")


def test_waiting_reminder_is_dropped_after_a_payment(
    mail_harness: MailHarness, monkeypatch: pytest.MonkeyPatch
) -> None:
    member = mail_harness.person()
    order_reminder(mail_harness)
    monkeypatch.setattr(mail_harness.lookups, "still_in_audience", lambda *_: {})
    mail_harness.send()
    assert mail_harness.state_of(member) == Outcome("suppressed", "outdated")


def test_reminder_is_suggested_once_for_each_due_day(
    mail_harness: MailHarness, travel: Callable[..., None]
) -> None:
    mail_harness.person()
    order_reminder(mail_harness)
    mail_harness.send()
    travel(days=40)
    assert not suggest_reminder(mail_harness.database, mail_harness.lookups, "1280")
    mail_harness.lookups.reminder_due_on = clock.today()
    assert suggest_reminder(mail_harness.database, mail_harness.lookups, "1280")[0].count == 1


def test_reminder_is_not_suggested_while_one_is_being_prepared(mail_harness: MailHarness) -> None:
    mail_harness.person()
    preview = preview_reminder(mail_harness.database, mail_harness.lookups, "1280")
    assert preview.is_due
    with mail_harness.database.transaction() as session:
        session.add(new_reminder(FeeReminderRequest(unit="1280"), preview))

    assert not suggest_reminder(mail_harness.database, mail_harness.lookups, "1280")


def count_unwarned(mail_harness: MailHarness) -> int:
    return preview_reminder(mail_harness.database, mail_harness.lookups, "1280").lapsed_unwarned


def test_lapsed_members_get_30_days_after_the_first_reminder_that_is_due(
    mail_harness: MailHarness, travel: Callable[..., None]
) -> None:
    for _ in range(3):
        mail_harness.person()
    assert count_unwarned(mail_harness) == 3
    for days, unwarned in ((0, 3), (29, 3), (1, 0)):
        travel(days=days)
        order_reminder(mail_harness)
        mail_harness.send()
        assert count_unwarned(mail_harness) == unwarned
    mail_harness.lookups.reminder_due_on = clock.today()
    assert count_unwarned(mail_harness) == 3


@pytest.mark.parametrize(
    ("state", "reason", "unwarned"),
    [
        ("waiting", None, 1),
        ("failed", "expired", 1),
        ("failed", "refused", 0),
        ("bounced", "blocked", 0),
    ],
)
def test_refused_reminder_starts_the_wait_but_an_untried_one_does_not(
    mail_harness: MailHarness,
    travel: Callable[..., None],
    state: str,
    reason: str | None,
    unwarned: int,
) -> None:
    mail_harness.person()
    order_reminder(mail_harness)
    with mail_harness.database.transaction() as session:
        session.execute(update(Delivery).values(state=state, reason=reason))
    assert count_unwarned(mail_harness) == 1
    travel(days=31)
    assert count_unwarned(mail_harness) == unwarned


def test_nobody_waits_for_a_lapsed_member_who_refuses_reminders(mail_harness: MailHarness) -> None:
    member = mail_harness.person()
    with mail_harness.database.transaction() as session:
        save_preferences(session, member.person_id, {KINDS["fee_reminder"].choice: False})
    assert count_unwarned(mail_harness) == 0


def test_suggestion_does_not_count_beyond_the_first_page(mail_harness: MailHarness) -> None:
    for _ in range(3):
        mail_harness.person()
    assert suggest_reminder(mail_harness.database, mail_harness.lookups, "1280")[0].count == 0


def test_own_template_cannot_lose_the_link(mail_harness: MailHarness, smtp: SmtpServer) -> None:
    member = mail_harness.person(fee=Fee(payment_link="https://pay.example/"))
    with mail_harness.database.transaction() as session:
        replace_template(session, "fee_reminder", "sv", TemplatePatch(subject="Hej", text="Hej"))
    order_reminder(mail_harness)
    mail_harness.send()
    assert "https://pay.example/" in smtp.received(member.email)[0].text


def test_reminder_honours_opt_outs_and_gives_letters_only_to_debtors(mail: MailSystem) -> None:
    unit = unused_branch()
    paid = {"paid_until": str(clock.today())}
    mail.join(unit, **paid)
    mail.join(unit)
    mail.post("membership", f"/members/{mail.join(unit).id}/opt-out", {"mail": True})
    payer = mail.join(unit, email=None)
    debtor = mail.join(unit, email=None)
    mail.settle()
    preview = mail.call("GET", "mail", f"/fee-reminders/preview?unit={unit}").json()
    assert [preview[name] for name in ("recipients", "letters", "unsubscribed")] == [1, 2, 1]

    first = mail.post("mail", "/fee-reminders", {"unit": unit})["id"]
    opted_out = {("suppressed", "unsubscribed"): 1}
    assert mail.result(first) == {("sent", None): 1, ("suppressed", "no_address"): 2} | opted_out
    second = mail.post("mail", "/fee-reminders", {"unit": unit})["id"]
    assert mail.result(second) == {("suppressed", "reminded"): 3} | opted_out

    assert mail.call("PATCH", "membership", f"/members/{payer.id}", paid).ok
    register = Client.of(mail.running["membership"])
    letters = register.send("GET", f"/letters/{first}", purpose=PURPOSE).json()
    assert len(letters["letters"] + letters["without_address"]) == 1

    address = {"email": f"{uuid4().hex}@example.se"}
    assert register.send("PATCH", f"/members/{debtor.id}", address, purpose=PURPOSE).ok
    for message_id in (first, second):
        assert mail.post("mail", f"/messages/{message_id}/resend", {})["recipients"] == 0


def test_answer_says_whom_the_reminder_reaches_also_when_it_is_repeated(mail: MailSystem) -> None:
    unit = unused_branch()
    mail.join(unit, paid_until=str(clock.today()))
    mail.join(unit)
    mail.join(unit, email=None)
    mail.settle()
    nobody = {"recipients": 0, "letters": 0, "unsubscribed": 0, "reminded": 0, "stale": 0}
    request = {"id": str(uuid4()), "unit": unit}

    first = mail.post("mail", "/fee-reminders", request)
    assert mail.result(first["id"])["sent", None] == 1
    repeated = mail.post("mail", "/fee-reminders", request)
    another = mail.post("mail", "/fee-reminders", {"unit": unit})

    assert first["audience"] == repeated["audience"] == nobody | {"recipients": 1, "letters": 1}
    assert another["audience"] == nobody | {"reminded": 2}


def test_old_records_ask_for_payments_instead_of_a_reminder(mail_harness: MailHarness) -> None:
    lookups = Mock()
    lookups.debtor_page.return_value = Mock(ids=[], reachable=[], to_end=[], next=None, stale=3)
    [to_do] = suggest_reminder(mail_harness.database, lookups, "1280")
    assert to_do.kind == "record_fees"
