"""Erasing or exporting one member reads no whole table that grows with the party, in any service.

Every table gets rows about other people, so a new table is covered without a change here.
Campaign's `erase_authors` is left out: it decrypts the author of every proposal, on purpose.
"""

from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from datetime import UTC, date, datetime
from importlib import import_module
from uuid import UUID, uuid4

import pytest
from cryptography.fernet import Fernet
from sqlalchemy.orm import Session

from infra.contracts.export_sections import read_sections
from infra.contracts.privacy import PersonRequest
from infra.database import Database
from infra.events.event import Event
from infra.security.encryption import Cipher
from services.access.members import changes as access_changes
from services.campaign.members import changes as campaign_changes
from services.mail.members.erasure import erase_people
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.vault import BlindIndex, Vault
from services.membership.privacy.erasure import erase_records
from services.membership.privacy.export import export_member
from services.training.members import changes as training_changes
from tests.membership.factories.members import apply_units, create_member, leave
from tests.servers import PostgresServer
from tests.support.databases import clone_database
from tests.support.query_cost import fill_tables, rows_read_by_relation

pytestmark = pytest.mark.slow

ROWS = 2000
MEMBER_ID = UUID(int=1)
VAULT = Vault(Cipher([Fernet.generate_key().decode()]), BlindIndex(b"a key for tests"))

SMALL_TABLES = {
    "activity_edit",  # Kept for a day.
    "alembic_version",
    "connection",
    "contact_address",  # One for each unit.
    "feed_head",
    "known_role",  # The officers.
    "member_import",
    "unit",
    "webhook",
}
"""The tables that may be read whole, because they do not grow with the number of members."""


@contextmanager
def new_database(server: PostgresServer, service: str) -> Iterator[Database]:
    url = clone_database(server, f"erasure_plans_{service}", service)
    with closing(Database(url, service)) as database:
        yield database


def read_whole(database: Database, work: Callable[[Session], object]) -> list[str]:
    """Return the tables and indexes of which `work` reads a large part."""
    rows_read = rows_read_by_relation(database, work)
    large_reads = {name for name, rows in rows_read.items() if rows >= ROWS / 4}
    return sorted(large_reads - SMALL_TABLES)


def test_membership_reads_only_the_members_rows(databases: PostgresServer) -> None:
    with new_database(databases, "membership") as database:
        with database.transaction() as session:
            apply_units(session)
        details = {"email": "eva@example.se", "phone": "+46701234567", "member_number": "7"}
        member_id = create_member(database, VAULT, **details).id
        leave(database, member_id, date(2025, 1, 1))
        fill_tables(database, ROWS, except_for=SMALL_TABLES)

        def export_and_erase(session: Session) -> None:
            export_member(session, VAULT, member_id, is_own=True)
            erase_records(session, VAULT, session.get_one(Member, member_id), allow_all_units)

        assert read_whole(database, export_and_erase) == []


def erase_in_access(session: Session, member_ids: list[UUID]) -> None:
    time = datetime(2025, 1, 1, tzinfo=UTC).isoformat()
    data = access_changes.MemberData(member_id=member_ids[0])
    event = Event(uuid4(), "membership", "membership.member_erased.v1", time, data, 1, "epoch")
    access_changes.erase_members(session, [event])


ERASURES: dict[str, Callable[[Session, list[UUID]], None]] = {
    "access": erase_in_access,
    "campaign": campaign_changes.erase_members,
    "mail": erase_people,
    "training": training_changes.erase_members,
}


@pytest.mark.parametrize("service", ERASURES)
def test_other_services_read_only_the_members_rows(databases: PostgresServer, service: str) -> None:
    sections = import_module(f"services.{service}.members.entrypoints").SECTIONS
    request = PersonRequest(ids=[MEMBER_ID], is_own=True)
    with new_database(databases, service) as database:
        fill_tables(database, ROWS, except_for=SMALL_TABLES)

        by_export = read_whole(database, lambda session: read_sections(session, sections, request))
        by_erasure = read_whole(database, lambda session: ERASURES[service](session, [MEMBER_ID]))

    assert by_export == []
    # A message's audience is JSON, which is searched once for a whole batch of erasures.
    assert by_erasure == (["message"] if service == "mail" else [])
