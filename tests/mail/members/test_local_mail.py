"""Erasure and expiry reach the local mailbox."""

from collections.abc import Callable
from datetime import timedelta
from mailbox import Maildir
from pathlib import Path
from typing import Any

import pytest
import time_machine

from infra.contracts.recipients import Recipient
from infra.events.event import Event
from infra.localisation import clock
from services.mail.members.changes import ErasedData, ProspectData, merge_joined_prospects
from services.mail.members.entrypoints import MemberEntrypoints
from services.mail.sending.entrypoints import SendingEntrypoints
from tests.mail.automatic.sign_in_mail import queue_sign_in_mail
from tests.mail.factories import membership_event
from tests.mail.harness import MailHarness, with_smtp

pytestmark = pytest.mark.slow


@pytest.fixture
def local(mail_harness: MailHarness) -> MailHarness:
    mail_harness.settings = with_smtp(mail_harness.settings, None)
    return mail_harness


def recipients(home: Path) -> list[str]:
    return sorted(message["To"] for message in Maildir(home / "mailbox"))


def erasure_of(member: Recipient) -> Event[Any]:
    return membership_event("member_erased", ErasedData(member_id=member.person_id))


def handle(local: MailHarness, erasure: Event[Any]) -> None:
    with local.database.transaction() as session:
        MemberEntrypoints.merge_and_erase_members(local, session, [erasure])


def test_erasure_deletes_a_members_mail_and_codes(local: MailHarness, tmp_path: Path) -> None:
    member = local.person()
    other = local.person()
    local.write()
    queue_sign_in_mail(local, member)
    local.send()
    assert recipients(tmp_path).count(member.email) == 2
    handle(local, erasure_of(member))
    assert recipients(tmp_path) == [other.email]


def test_erasure_keeps_the_mail_of_somebody_at_the_same_address(
    local: MailHarness, tmp_path: Path
) -> None:
    member = local.person(first_name="Karin")
    local.person(first_name="Erik", email=member.email)
    local.write("moved")
    local.send()
    handle(local, erasure_of(member))
    (kept,) = (tmp_path / "mailbox/new").iterdir()
    assert "Erik" in kept.read_text()


def test_erasure_deletes_the_mail_from_before_joining(local: MailHarness, tmp_path: Path) -> None:
    prospect = local.person()
    local.write()
    local.send()
    member = local.person()
    with local.database.transaction() as session:
        merge_joined_prospects(session, {prospect.person_id: member.person_id})
    handle(local, erasure_of(member))
    assert recipients(tmp_path) == []


def test_erasure_deletes_a_prospects_mail(local: MailHarness, tmp_path: Path) -> None:
    prospect = local.person()
    other = local.person()
    local.write()
    local.send()
    erasure = membership_event("prospect_erased", ProspectData(prospect_id=prospect.person_id))
    with local.database.transaction() as session:
        MemberEntrypoints.erase_prospects(local, session, [erasure])
    assert recipients(tmp_path) == [other.email]


def test_erasure_keeps_a_code_that_was_sent_after_it(local: MailHarness, tmp_path: Path) -> None:
    erasure = erasure_of(local.person())
    other = local.person()
    queue_sign_in_mail(local, other)
    local.send()
    handle(local, erasure)
    assert recipients(tmp_path) == [other.email]


def test_erasure_deletes_the_files_of_an_earlier_version_although_there_is_a_relay(
    mail_harness: MailHarness, tmp_path: Path
) -> None:
    member = mail_harness.person()
    Maildir(tmp_path / "mailbox").add(f"To: {member.email}\n\nHej!\n")
    handle(mail_harness, erasure_of(member))
    assert recipients(tmp_path) == []


def test_files_expire_after_seven_days(
    local: MailHarness, tmp_path: Path, travel: Callable[..., None]
) -> None:
    Maildir(tmp_path / "mailbox").add("To: earlier.version@example.se\n\nHej!\n")
    member = local.person()
    local.write()
    local.send()
    travel(days=6, hours=23)
    local.write()
    local.send()
    SendingEntrypoints.delete_old_local_mail(local)
    assert len(recipients(tmp_path)) == 3
    travel(hours=1)
    SendingEntrypoints.delete_old_local_mail(local)
    assert recipients(tmp_path) == [member.email]


def test_mail_stored_under_a_wrong_clock_is_deleted_afterwards(
    local: MailHarness, tmp_path: Path
) -> None:
    local.person()
    local.write()
    local.send()
    with time_machine.travel(clock.now() + timedelta(days=1000)):
        local.write()
        local.send()
    with time_machine.travel(clock.now() - timedelta(days=1000)):
        SendingEntrypoints.delete_old_local_mail(local)
    assert len(recipients(tmp_path)) == 2
    SendingEntrypoints.delete_old_local_mail(local)
    assert len(recipients(tmp_path)) == 1
