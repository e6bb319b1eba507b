"""Who is reminded of the fee, and how often."""

from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from unittest.mock import Mock
from uuid import uuid4

import pytest

from infra import clock
from infra.domain.correspondence.recipients import Fee
from services.mail.choices.preferences import MergedPerson
from services.mail.mailings.fee_reminders import (
    FeeReminderRequest,
    new_reminder,
    preview_reminder,
    suggest_reminder,
)
from services.mail.sending.preparation import prepare_messages
from services.mail.texts.templates import TemplateRequest, replace_template
from tests.mail.client import MailSystem
from tests.mail.office import Office
from tests.membership.client import PURPOSE, Client
from tests.servers import PostgresServer
from tests.servers.smtp import SmtpServer
from tests.support.branches import unused_branch
from tests.support.databases import copied, new_database


def order_reminder(office: Office) -> None:
    preview = preview_reminder(office.database, office.others, "1280")
    with office.database.transaction() as session:
        session.add(new_reminder(FeeReminderRequest(unit="1280"), preview))
    while prepare_messages(office.database, office.others):
        pass


@pytest.mark.slow
def test_member_is_reminded_once_in_30_days(
    office: Office, smtp: SmtpServer, travel: Callable[..., None]
) -> None:
    members = [office.person() for _ in range(3)]
    for days, total in ((0, 1), (29, 1), (1, 2)):
        travel(days=days)
        order_reminder(office)
        order_reminder(office)
        office.send()
        assert [len(smtp.received(each.email)) for each in members] == [total] * 3


def test_simultaneous_senders_remind_once(
    office: Office, smtp: SmtpServer, databases: PostgresServer
) -> None:
    members = [office.person() for _ in range(12)]
    url = copied(databases, f"mail_{uuid4().hex[:12]}", "mail")
    with closing(new_database(url, "mail")) as office.database, ThreadPoolExecutor(4) as replicas:
        [*replicas.map(order_reminder, [office] * 4)]
        [*replicas.map(Office.send, [office] * 4)]
    assert [len(smtp.received(each.email)) for each in members] == [1] * 12


def test_merge_stops_a_waiting_reminder_if_the_duplicate_got_one(office: Office) -> None:
    duplicate = office.person()
    order_reminder(office)
    office.send()
    survivor = office.person()
    order_reminder(office)
    with office.database.transaction() as session:
        session.add(MergedPerson(member_id=duplicate.person_id, into_id=survivor.person_id))
    office.send()
    assert office.state_of(survivor) == ("suppressed", "reminded")


def test_waiting_reminder_is_dropped_after_a_payment(
    office: Office, monkeypatch: pytest.MonkeyPatch
) -> None:
    member = office.person()
    order_reminder(office)
    monkeypatch.setattr(office.others, "remaining", lambda *_: {})
    office.send()
    assert office.state_of(member) == ("suppressed", "outdated")


def test_reminder_is_suggested_once_for_each_due_day(
    office: Office, travel: Callable[..., None]
) -> None:
    office.person()
    order_reminder(office)
    office.send()
    travel(days=40)
    assert not suggest_reminder(office.database, office.others, "1280")
    office.others.reminder_due_on = clock.today()
    assert suggest_reminder(office.database, office.others, "1280")[0].count == 1


def test_suggestion_does_not_count_beyond_the_first_page(office: Office) -> None:
    for _ in range(3):
        office.person()
    assert suggest_reminder(office.database, office.others, "1280")[0].count == 0


def test_own_template_cannot_lose_the_link(office: Office, smtp: SmtpServer) -> None:
    member = office.person(fee=Fee(payment_link="https://pay.example/"))
    with office.database.transaction() as session:
        replace_template(session, "fee_reminder", "sv", TemplateRequest(subject="Hej", text="Hej"))
    order_reminder(office)
    office.send()
    assert "https://pay.example/" in smtp.received(member.email)[0].text


def test_reminder_honours_opt_outs_and_gives_letters_only_to_debtors(mail: MailSystem) -> None:
    unit, paid = unused_branch(), {"paid_until": str(clock.today())}
    mail.join(unit, **paid)
    mail.join(unit)
    mail.post("membership", f"/members/{mail.join(unit).id}/opt-out", {"mail": True})
    payer, debtor = mail.join(unit, email=None), mail.join(unit, email=None)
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
    for each in (first, second):
        assert mail.post("mail", f"/messages/{each}/resend", {})["recipients"] == 0


def test_old_records_ask_for_payments_instead_of_a_reminder(office: Office) -> None:
    lookups = Mock()
    lookups.debtor_page.return_value = Mock(ids=[], reachable=[], to_end=[], next=None, stale=3)
    [thing] = suggest_reminder(office.database, lookups, "1280")
    assert thing.kind == "record_fees"
