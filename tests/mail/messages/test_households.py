"""Members who share an address get one copy of a mailing."""

import re
from collections.abc import Callable
from dataclasses import replace
from uuid import uuid4

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.contracts.export_sections import read_sections
from infra.contracts.privacy import PersonRequest
from infra.contracts.recipients import Recipient
from services.mail.members.erasure import erase_people
from services.mail.members.privacy import SECTIONS
from services.mail.messages.deliveries import SENDING
from services.mail.messages.households import SharedCopy, claim_copy
from services.mail.preferences.preferences import save_preferences, unsubscribed
from services.mail.sending.retention import delete_old_messages
from services.mail.sending.transports import Outcome
from services.mail.sending.unsubscribe_links import (
    PreferencesRequest,
    unsubscribe,
    update_preferences,
)
from tests.mail.factories import stored_delivery, stored_message
from tests.mail.harness import MailHarness
from tests.servers.smtp import SmtpServer

pytestmark = pytest.mark.slow

Travel = Callable[..., None]


def couple(mail_harness: MailHarness, prefix: str = "") -> tuple[Recipient, Recipient]:
    """Return two members at one address."""
    ids = (uuid4(), uuid4())
    email = f"{prefix}{uuid4().hex}@example.se"
    first, second = (
        mail_harness.person(person_id=own, email=email, housemate_ids=[other])
        for own, other in (ids, ids[::-1])
    )
    return first, second


def send(mail_harness: MailHarness, travel: Travel, kind: str = "mailing", rounds: int = 2) -> None:
    mail_harness.write(kind)
    for _ in range(rounds):
        mail_harness.send()
        travel(minutes=5)


@pytest.mark.parametrize(("kind", "copies"), [("mailing", 1), ("activity", 2)])
@pytest.mark.parametrize("prefix", ["", "later"])
def test_household_shares_only_mailings(
    mail_harness: MailHarness, smtp: SmtpServer, travel: Travel, kind: str, copies: int, prefix: str
) -> None:
    first, second = couple(mail_harness, prefix)
    send(mail_harness, travel, kind, rounds=3)
    assert len(smtp.received(first.email)) == copies
    assert mail_harness.state_of(first) == mail_harness.state_of(second) == Outcome("sent")


@pytest.mark.parametrize("is_one_click", [True, False])
def test_unsubscribe_link_covers_housemate_outside_the_list(
    mail_harness: MailHarness, smtp: SmtpServer, travel: Travel, is_one_click: bool
) -> None:
    first, second = couple(mail_harness)
    del mail_harness.lookups.people[second.person_id]
    send(mail_harness, travel)
    (token,) = re.findall(
        r"token=([\w-]+)", smtp.received(first.email)[0].email["List-Unsubscribe"]
    )
    with mail_harness.database.transaction() as session:
        if is_one_click:
            unsubscribe(session, token)
        else:
            update_preferences(
                session, PreferencesRequest(token=token, mailings=False, invitations=False)
            )
        assert not unsubscribed(session, "invitations", [second.person_id])
    mail_harness.lookups.people[second.person_id] = second
    send(mail_harness, travel)
    assert len(smtp.received(first.email)) == 1


@pytest.mark.parametrize("has_declined_too", [False, True])
def test_link_turns_on_only_the_housemates_mailings_that_it_turned_off(
    mail_harness: MailHarness, smtp: SmtpServer, travel: Travel, has_declined_too: bool
) -> None:
    first, second = couple(mail_harness)
    del mail_harness.lookups.people[second.person_id]
    send(mail_harness, travel)
    header = smtp.received(first.email)[0].email["List-Unsubscribe"]
    (token,) = re.findall(r"token=([\w-]+)", header)
    with mail_harness.database.transaction() as session:
        update_preferences(session, PreferencesRequest(token=token, mailings=False))
        if has_declined_too:
            save_preferences(session, second.person_id, {"mailings": False})

        update_preferences(session, PreferencesRequest(token=token, mailings=True))

        assert bool(unsubscribed(session, "mailings", [second.person_id])) == has_declined_too


def test_own_choice_does_not_stop_the_housemates_copy(
    mail_harness: MailHarness, smtp: SmtpServer, travel: Travel
) -> None:
    first, second = couple(mail_harness)
    with mail_harness.database.transaction() as session:
        save_preferences(session, first.person_id, {"mailings": False})
    send(mail_harness, travel)
    assert len(smtp.received(first.email)) == 1
    assert mail_harness.state_of(second) == Outcome("sent")


def test_copy_goes_to_housemate_when_first_has_moved(
    mail_harness: MailHarness, smtp: SmtpServer, travel: Travel
) -> None:
    first, second = couple(mail_harness)
    mail_harness.lookups.people[first.person_id] = replace(first, unit="1281")
    send(mail_harness, travel)
    assert len(smtp.received(first.email)) == 1
    assert mail_harness.state_of(second) == Outcome("sent")


def test_housemate_waits_while_the_copy_is_leaving(
    session: Session, mail_harness: MailHarness
) -> None:
    first, second = couple(mail_harness)
    message = stored_message(session)
    leaving = stored_delivery(session, message, first.person_id, state=SENDING)
    own = stored_delivery(session, message, second.person_id, state="waiting")
    assert claim_copy(session, own.id, second) is False
    assert own.state == "waiting"
    leaving.state = "failed"
    assert claim_copy(session, own.id, second)


@pytest.mark.parametrize("is_erased", [True, False])
def test_erasure_and_retention_delete_shared_copies(
    mail_harness: MailHarness, travel: Travel, is_erased: bool
) -> None:
    couple(mail_harness)
    send(mail_harness, travel)
    travel(days=401)
    with mail_harness.database.transaction() as session:
        housemate_id = session.scalars(select(SharedCopy.person_id)).one()
        if is_erased:
            erase_people(session, [housemate_id])
        else:
            delete_old_messages(session)
        assert session.scalars(select(SharedCopy.person_id)).all() == []


def test_copy_that_is_refused_late_is_sent_again(
    session: Session, mail_harness: MailHarness
) -> None:
    first, second = couple(mail_harness)
    message = stored_message(session)
    slow = stored_delivery(
        session, message, first.person_id, state="unknown", token_digest=b"token"
    )
    own = stored_delivery(session, message, second.person_id, state="waiting")
    assert claim_copy(session, own.id, second) is False
    assert own.state == "unknown"
    slow.state = "waiting"
    assert claim_copy(session, slow.id, first)


@pytest.mark.parametrize("is_own", [True, False])
def test_only_own_export_tells_that_an_address_is_shared(session: Session, is_own: bool) -> None:
    request = PersonRequest(ids=[uuid4()], is_own=is_own)
    assert ("shared_copies" in read_sections(session, SECTIONS, request)) is is_own
