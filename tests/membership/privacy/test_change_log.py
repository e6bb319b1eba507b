"""Tests which transactions the change log records, and for how long."""

from datetime import timedelta
from uuid import uuid4

import pytest
from sqlalchemy import select, update

from infra.database import Database, upsert_all
from infra.database.change_log import Action, ChangeEntry, recording
from infra.database.change_queries import delete_expired_changes
from infra.localisation import clock
from infra.programme.retention import RETENTION
from services.membership.member_details.access_log import log_access
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.privacy.log_expiry import LogExpiry
from tests.membership.factories.changes import Changes
from tests.membership.factories.members import create_member
from tests.membership.factories.uploads import Upload, line


def entries(database: Database) -> list[ChangeEntry]:
    with database.read_only() as session:
        return list(session.scalars(select(ChangeEntry).order_by(ChangeEntry.id)))


def test_transactions_of_a_batch_share_one_entry(database: Database, vault: Vault) -> None:
    with recording(Action("join_batch", "crm", "SE", is_person=False)):
        create_member(database, vault)
        create_member(database, vault)

    assert [entry.who for entry in entries(database)] == ["crm"]


def test_only_statements_that_change_a_row_count(any_database: Database) -> None:
    row = {"log": "some", "expired_before": clock.now()}
    for name in ("first", "repeat"):
        with (
            recording(Action(name, "crm", "SE", is_person=False)),
            any_database.transaction() as session,
        ):
            upsert_all(session, LogExpiry, [row], overwrite=["expired_before"])
            session.execute(update(Member).filter_by(id=uuid4()).values(unit="SE"))
            log_access(session, who="crm", members=[uuid4()], purpose="Insyn", what="read")

    assert [entry.operation for entry in entries(any_database)] == ["first"]


def test_routine_entries_expire_first(
    database: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    for is_routine in (True, False):
        with recording(Action("join", "crm", "SE", is_person=False, is_routine=is_routine)):
            create_member(database, vault)
    now = clock.now()
    for age, kept in (
        (timedelta(days=89), [True, False]),
        (timedelta(days=90), [False]),
        (RETENTION.audit_log, []),
    ):
        monkeypatch.setattr(clock, "now", lambda age=age: now + age)
        with database.transaction() as session:
            delete_expired_changes(session)
        assert [entry.is_routine for entry in entries(database)] == kept


@pytest.mark.slow
def test_file_records_each_ended_moved_or_renamed_member(database: Database, vault: Vault) -> None:
    Upload(database, vault, line("1"), line("2", "Bo Al"), line("3", "Siv En")).preview().apply()
    rows = line("1", left=clock.today()), line("2", "Bo Al", unit="1281"), line("3", "Siv Enqvist")
    upload = Upload(database, vault, *rows).preview()
    assert entries(database) == []

    upload.apply(ended=1)

    assert [(entry.who, entry.effect, entry.unit) for entry in entries(database)] == [
        ("operator", "membership_ended", "1280"),
        ("operator", "moved_out", "1280"),
        ("operator", "moved_in", "1281"),
        ("operator", "member_renamed", "1280"),
    ]


def test_other_ways_off_the_voting_roll_leave_lasting_entries(
    database: Database, vault: Vault
) -> None:
    do = Changes(database, vault)
    member = do.join()
    with recording(Action("any", "crm", "SE", is_person=False, is_routine=True)):
        do.edit(member, name="Okänd Person")
        do.apply_row(member, joined_on=str(clock.today()))

    lasting = [entry.effect for entry in entries(database) if not entry.is_routine]
    assert lasting == ["member_renamed", "joining_redated"]
