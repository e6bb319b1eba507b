from dataclasses import replace
from datetime import date, timedelta
from typing import Any
from uuid import uuid4

import pytest

from infra import clock
from infra.events.event import Event
from services.mail.automatic.entrypoints import AutomaticMailEntrypoints
from services.mail.automatic.schemas import (
    AddressData,
    AlertData,
    ConnectionData,
    PasskeyData,
    ReadingData,
)
from tests.mail.office import Office
from tests.servers.smtp import SmtpServer

pytestmark = pytest.mark.slow

HANDLERS = {
    AddressData: AutomaticMailEntrypoints.warn_former_addresses,
    AlertData: AutomaticMailEntrypoints.alert_mentors,
    ConnectionData: AutomaticMailEntrypoints.report_connections,
    PasskeyData: AutomaticMailEntrypoints.warn_of_passkeys,
    ReadingData: AutomaticMailEntrypoints.warn_chairs,
}


def handle(office: Office, data: Any, days_ago: int = 0) -> None:
    """Handle an event twice, and send what follows from it."""
    time = clock.rfc3339(clock.now() - timedelta(days=days_ago))
    event = Event(uuid4(), "membership", "", time, data, 1, "")
    with office.database.transaction() as session:
        HANDLERS[type(data)](None, session, [event, event])
    office.send()


def change_address(
    office: Office, prefix: str = "", *, had_address: bool = True, cause: str = "edit"
) -> Any:
    """Return the member with the new address, and with the former one."""
    member, change_id = office.person(reply_to="styrelsen@example.se"), uuid4()
    former = office.others.former[change_id] = replace(
        member, person_id=change_id, email=f"{prefix}{uuid4().hex}@a.se"
    )
    handle(
        office,
        AddressData(change_id=change_id, had_address=had_address, cause=cause),
    )
    return member, former


def test_changed_address_is_reported_to_former_address(office: Office, smtp: SmtpServer) -> None:
    member, former = change_address(office)
    [mail] = smtp.received(former.email)
    assert "ordförande i Partiet i Malmö. Skriv till styrelsen@example.se" in mail.text
    assert mail.email["Reply-To"] is None
    assert (member.email in mail.text, "avregistrera" in mail.text) == (False, False)
    assert not smtp.received(member.email)


@pytest.mark.parametrize("cause", ["number_added", "number_changed"])
def test_number_is_reported_to_address(office: Office, smtp: SmtpServer, cause: str) -> None:
    _, former = change_address(office, cause=cause)
    [mail] = smtp.received(former.email)
    assert "Kontot som har det numret kan logga in som du" in mail.text


def test_bounce_of_former_address_publishes_no_event(office: Office, travel) -> None:
    _, former = change_address(office, "nobody")
    travel(seconds=11)
    office.send()
    assert (office.state_of(former), office.published()) == (("bounced", "no_such_address"), [])


def test_first_address_causes_no_notice(office: Office, smtp: SmtpServer) -> None:
    member, former = change_address(office, had_address=False)
    assert smtp.received(member.email) == smtp.received(former.email) == []


def test_deleted_former_address_suppresses_the_notice(office: Office) -> None:
    member = office.person()
    handle(office, AddressData(change_id=member.person_id, had_address=True, cause="edit"))
    assert office.state_of(member) == ("suppressed", "no_address")


def test_only_new_passkey_is_reported(office: Office, smtp: SmtpServer) -> None:
    member = office.person()
    for days_ago in (1, 0):
        handle(office, PasskeyData(member_id=member.person_id, unit="1281"), days_ago)
    [mail] = smtp.received(member.email)
    assert "dina uppdrag i Partiet i Lund" in mail.text


@pytest.mark.parametrize(("change", "words"), [("created", "anslöt"), ("suspended", "spärrats")])
def test_connection_is_reported_to_the_named_chairs(
    office: Office, smtp: SmtpServer, change: str, words: str
) -> None:
    chair = office.person()
    for chair_ids in ([], [chair.person_id]):
        handle(office, ConnectionData(name="fee_system", change=change, chair_ids=chair_ids))
    [mail] = smtp.received(chair.email)
    assert "systemet fee_system" in mail.text
    assert words in mail.text
    assert "https://samtal.party.example/settings?tab=connections" in mail.text


def test_large_read_is_reported_to_each_chair(office: Office, smtp: SmtpServer) -> None:
    chairs = [office.person(), office.person()]
    ids = [chair.person_id for chair in chairs]
    handle(office, ReadingData(unit="1281", day=date(2026, 5, 1), chair_ids=ids))
    for chair in chairs:
        [mail] = smtp.received(chair.email)
        assert "fredag 1 maj 2026" in mail.text
        assert "https://samtal.party.example/roles/log?unit=1281" in mail.text


def test_mentor_gets_one_link_to_their_own_page(office: Office, smtp: SmtpServer) -> None:
    mentor = office.person()
    handle(office, AlertData(member_id=mentor.person_id))
    [mail] = smtp.received(mentor.email)
    assert "vem det är:\nhttps://samtal.party.example/me/details" in mail.text
