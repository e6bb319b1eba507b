"""Tests when a reader passes the day's limit, and which chairs are told."""

from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from contextvars import copy_context
from datetime import timedelta
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select

from infra.core.errors import Forbidden
from infra.database import Database
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.security import context
from services.membership.member_details.access_log import log_access
from services.membership.member_details.audit_log import AuditEntry
from services.membership.member_details.vault import Vault
from services.membership.privacy.large_reads import check_readings
from tests.membership.factories.held_roles import create_role, role_request
from tests.membership.factories.members import Row, published_events
from tests.membership.factories.officers import acting_as, officer

pytestmark = pytest.mark.slow

PEOPLE = [uuid4() for _ in range(501)]


def read(database: Database, people: Sequence[UUID] = PEOPLE, what: str = "list") -> None:
    who = str(context.current().caller)
    with database.transaction() as session:
        log_access(session, who=who, members=people, purpose="Ringa", what=what)


def notices(database: Database) -> list[Row]:
    with database.transaction() as session:
        check_readings(session, load_tree(session))
    return [data for name, data in published_events(database) if name == "mail_requested"]


def notified(database: Database) -> set[UUID]:
    return set(map(UUID, notices(database)[-1]["to_ids"]))


def test_limit_counts_different_people_and_is_reported_once(
    database: Database, vault: Vault
) -> None:
    chair = officer(database, vault, "chair", "1280")
    reader = officer(database, vault, "registrar", "1280")
    with acting_as(reader, "1280", "registrar"):
        read(database, PEOPLE[:300])
        read(database, PEOPLE[:500], "search")
        assert notices(database) == []
        read(database, PEOPLE[500:], "read")
        assert len(notices(database)) == 1
        read(database, [uuid4()])

    expected = {
        "kind": "large_read",
        "unit": "1280",
        "day": str(clock.today()),
        "to_ids": [str(chair)],
    }
    assert notices(database) == [expected]
    with database.read_only() as session:
        query = select(AuditEntry).where(AuditEntry.kind == "reading_limit_passed")
        entry = session.scalars(query).one()
    assert entry.actor_id == reader
    assert entry.who_roles == "registrar"
    assert entry.unit == "1280"


def test_each_reader_and_day_is_counted_apart(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    reader = uuid4()
    tomorrow = clock.now() + timedelta(hours=25)
    with acting_as(uuid4(), "1280", "registrar"):
        read(database, PEOPLE[300:])
    with acting_as(reader, "1280", "registrar"):
        read(database, PEOPLE[:300])
        monkeypatch.setattr(clock, "now", lambda: tomorrow)
    with acting_as(reader, "1280", "registrar"):
        read(database, PEOPLE[300:])
        assert notices(database) == []
        read(database, PEOPLE[:300])
    assert [notice["day"] for notice in notices(database)] == [str(clock.day_of(tomorrow))]


def test_reading_past_the_limit_needs_the_passkey_again(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    later = clock.now() + timedelta(minutes=6)
    with acting_as(uuid4(), "1280", "registrar"):
        monkeypatch.setattr(clock, "now", lambda: later)
        read(database, PEOPLE[:499])
        read(database, PEOPLE[499:500], "export")
        with pytest.raises(Forbidden, match="passkey"):
            read(database, PEOPLE[500:])


def test_exports_mail_imports_and_own_services_do_not_count(database: Database) -> None:
    with acting_as(uuid4(), "SE", "registrar"):
        for what in ("export", "mail", "patch", "duplicate"):
            read(database, what=what)
    with context.use_context(context.NOTHING.of("service:access", "SE")):
        read(database)
    assert notices(database) == []


def test_another_system_is_reported_to_the_nearest_chairs(database: Database, vault: Vault) -> None:
    chairs = {officer(database, vault, "chair", "skane") for _ in range(2)}
    officer(database, vault, "chair", "SE")
    with context.use_context(context.NOTHING.of("crm", "1280")):
        read(database)
    assert notified(database) == chairs


def test_chair_is_reported_to_the_unit_above(database: Database, vault: Vault) -> None:
    reader, _ = (officer(database, vault, "chair", "1280") for _ in range(2))
    above = officer(database, vault, "chair", "SE")
    with acting_as(reader, "1280", "chair"):
        read(database)
    assert notified(database) == {above}


def test_party_chair_is_reported_to_peers_or_themselves(database: Database, vault: Vault) -> None:
    first = officer(database, vault, "chair", "SE")
    with acting_as(first, "SE", "chair"):
        read(database)
    assert notified(database) == {first}

    with acting_as(officer(database, vault, "chair", "SE"), "SE", "chair"):
        read(database)
    assert len(notices(database)) == 2
    assert notified(database) == {first}


def test_switching_between_units_does_not_avoid_the_limit(database: Database, vault: Vault) -> None:
    chair = officer(database, vault, "chair", "skane")
    reader = uuid4()
    with acting_as(reader, "skane", "registrar"):
        read(database, PEOPLE[:300])
    with acting_as(reader, "1280", "registrar"):
        read(database, PEOPLE[300:])
    assert notices(database)[0]["unit"] == "skane"
    assert notified(database) == {chair}


def test_reader_cannot_choose_a_lower_chair(database: Database, vault: Vault) -> None:
    officer(database, vault, "chair", "1280")
    above = officer(database, vault, "chair", "SE")
    reader = officer(database, vault, "registrar", "1280")
    create_role(database, role_request(reader, role="chair", unit="skane"))
    with acting_as(reader, "1280", "registrar"):
        read(database)
    assert notified(database) == {above}


def test_reading_that_commits_late_is_still_counted(small_postgresql: Database) -> None:
    reader = uuid4()
    with acting_as(reader, "0001", "registrar"), small_postgresql.transaction() as slow:
        log_access(slow, who=str(reader), members=PEOPLE[:300], purpose="Ringa", what="list")
        with ThreadPoolExecutor(1) as other:
            other.submit(copy_context().run, read, small_postgresql, PEOPLE[300:]).result()
            assert other.submit(notices, small_postgresql).result() == []
    assert len(notices(small_postgresql)) == 1
