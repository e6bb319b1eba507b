from collections.abc import Callable
from datetime import datetime, timedelta
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select

from infra.database import Database
from infra.localisation import clock
from services.mail.messages.deliveries import Delivery
from services.mail.preferences.preferences import MergedPerson, read_preferences, save_preferences
from services.mail.sending.reading_bounces.use_cases import record_notifications
from tests.mail.factories import published_data, stored_delivery, stored_message
from tests.mail.harness import MailHarness
from tests.mail.sending.reading_bounces.samples import (
    BOUNCE_ADDRESS,
    complaint,
    notification,
    plain_notice,
)

pytestmark = pytest.mark.slow

PERSON = uuid4()
ADDRESS = uuid4()
ARRIVED = "arrived"
UNREADABLE = "unreadable"


def sent(database: Database, days_ago: float = 1, kind: str = "mailing", **fields: Any) -> UUID:
    at = clock.now() - timedelta(days=days_ago)
    defaults = {"sent_at": at, "address_id": ADDRESS, "token_digest": uuid4().bytes}
    with database.transaction() as session:
        message = stored_message(session, kind)
        return stored_delivery(session, message, PERSON, **defaults | fields).id


def report(delivery_id: UUID, status: str = "5.1.1") -> bytes:
    if status == UNREADABLE:
        return plain_notice(delivery_id, "From: system@post.example", "Det gick inte.")
    return notification("postfix", delivery_id).replace(b"5.1.1", status.encode())


def receive(database: Database, *reports: bytes) -> None:
    record_notifications(database, BOUNCE_ADDRESS, dict(enumerate(reports)))


def flags(database: Database) -> list[int]:
    """Return how many days ago the evidence of each published flag begins."""
    with database.read_only() as session:
        events = published_data(session, "address_bounced")
    return [(clock.now() - datetime.fromisoformat(event["since"])).days for event in events]


def turned_off(database: Database, person_id: UUID = PERSON) -> set[str]:
    with database.read_only() as session:
        return {name for name, wanted in read_preferences(session, person_id).items() if not wanted}


@pytest.mark.parametrize(
    ("history", "expected"),
    [
        pytest.param({1: "5.2.1"}, [], id="one rate limit"),
        pytest.param({9: "5.1.1", 1: "5.1.1"}, [], id="two occasions"),
        pytest.param({9: "5.4.4", 5: "5.4.4", 1: "5.4.4"}, [9], id="no such domain"),
        pytest.param(dict.fromkeys((9, 5, 1), UNREADABLE), [9], id="unreadable"),
        pytest.param(dict.fromkeys((9, 7, 5, 1), "5.2.2"), [9, 7], id="latest three"),
        pytest.param(dict.fromkeys((1.9, 1.6, 1.3, 1), "5.1.1"), [], id="one burst"),
        pytest.param(dict.fromkeys((370, 5, 1), "5.1.1"), [], id="faded"),
        pytest.param({9: "5.2.1", 7: "5.2.1", 5: ARRIVED, 1: "5.2.1"}, [], id="one arrived"),
        pytest.param(dict.fromkeys((9, 5, 1), "5.7.26"), [], id="our own fault"),
        pytest.param({9: "5.1.1", 7: "5.7.1", 5: "5.1.1", 1: "5.1.1"}, [9], id="block between"),
    ],
)
def test_address_is_flagged_after_three_occasions(
    database: Database, history: dict[float, str], expected: list[int]
) -> None:
    for days_ago, status in history.items():
        delivery_id = sent(database, days_ago)
        if status != ARRIVED:
            receive(database, *[report(delivery_id, status)] * 3)
    assert flags(database) == expected


@pytest.mark.parametrize(("arrived", "flagged"), [(0, 0), (5, 0), (20, 6)])
def test_message_that_mostly_came_back_flags_nobody(
    database: Database, arrived: int, flagged: int
) -> None:
    people = [uuid4() for _ in range(6 + arrived)]
    for days_ago in (9, 5, 1):
        fields = {"sent_at": clock.now() - timedelta(days=days_ago), "address_id": ADDRESS}
        with database.transaction() as session:
            message = stored_message(session)
            ids = [
                stored_delivery(session, message, person_id, **fields).id for person_id in people
            ]
        receive(database, *(report(delivery_id, "4.4.1") for delivery_id in ids[arrived:]))
    assert len(flags(database)) == flagged


def test_late_reports_count_in_any_order(database: Database) -> None:
    first, second, third, _unanswered = (sent(database, days) for days in (9, 7, 5, 1))
    receive(database, report(third), report(first), report(second))
    assert flags(database) == [9]


def test_bounces_from_a_former_address_do_not_count(database: Database) -> None:
    ids = [sent(database, 9, address_id=uuid4()), sent(database, 5), sent(database, 1)]
    receive(database, *map(report, ids))
    assert flags(database) == []


def test_relay_refusals_on_three_days_flag_the_address(
    mail_harness: MailHarness, travel: Callable[..., None]
) -> None:
    mail_harness.person("nobody")
    for _ in range(3):
        assert flags(mail_harness.database) == []
        travel(days=2)
        mail_harness.write()
        mail_harness.send()
        travel(seconds=11)
        mail_harness.send()
    assert len(flags(mail_harness.database)) == 1


def test_household_shares_returns_and_complaints(
    mail_harness: MailHarness, travel: Callable[..., None]
) -> None:
    couple = [uuid4(), uuid4()]
    for own, other in (couple, couple[::-1]):
        mail_harness.person(person_id=own, email="delad@example.se", housemate_ids=[other])
    carried = select(Delivery.id).where(
        Delivery.token_digest.is_not(None), Delivery.state == "sent"
    )
    for _ in range(3):
        travel(days=2)
        mail_harness.write()
        mail_harness.send()
        with mail_harness.database.read_only() as session:
            delivery_id = session.scalars(carried).one()
        receive(mail_harness.database, report(delivery_id))
    receive(mail_harness.database, complaint(delivery_id))
    assert len(flags(mail_harness.database)) == 2
    assert [turned_off(mail_harness.database, person_id) for person_id in couple] == [
        {"mailings"}
    ] * 2


def test_unreadable_report_bounces_its_delivery(database: Database) -> None:
    delivery_id = sent(database)
    receive(database, report(delivery_id, UNREADABLE))
    with database.read_only() as session:
        delivery = session.get_one(Delivery, delivery_id)
        assert delivery.state == "bounced"
        assert delivery.reason == "returned"


def test_forged_reports_change_nothing(database: Database) -> None:
    unsent = [sent(database, state="waiting", sent_at=None) for _ in range(3)]
    for delivery_id in (*unsent, uuid4()):
        receive(database, report(delivery_id), complaint(delivery_id))
    with database.read_only() as session:
        assert {session.get_one(Delivery, delivery_id).state for delivery_id in unsent} == {
            "waiting"
        }
    assert flags(database) == []
    assert turned_off(database) == set()


@pytest.mark.parametrize(
    ("kind", "groups"), [("welcome", {"mailings"}), ("activity", {"mailings", "invitations"})]
)
def test_complaint_turns_off_mailings_and_its_group(
    database: Database, kind: str, groups: set[str]
) -> None:
    delivery_id = sent(database, kind=kind)
    receive(database, complaint(delivery_id))
    assert turned_off(database) == groups
    with database.read_only() as session:
        assert session.get_one(Delivery, delivery_id).state == "sent"


def test_repeated_complaint_keeps_a_later_choice(database: Database) -> None:
    raw = complaint(sent(database))
    receive(database, raw)
    with database.transaction() as session:
        save_preferences(session, PERSON, {"mailings": True})
    receive(database, raw)
    assert turned_off(database) == set()


@pytest.mark.parametrize("missing", ["address_id", "token_digest"])
def test_complaint_from_another_address_is_ignored(database: Database, missing: str) -> None:
    fields: dict[str, Any] = {missing: None}
    receive(database, complaint(sent(database, **fields)))
    assert turned_off(database) == set()


def test_complaint_follows_a_merge(database: Database) -> None:
    survivor = uuid4()
    with database.transaction() as session:
        session.add(MergedPerson(member_id=PERSON, into_id=survivor))
    receive(database, complaint(sent(database)))
    assert turned_off(database, survivor) == {"mailings"}
