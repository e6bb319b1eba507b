"""Tests `samtal affected-people`."""

import csv
from collections.abc import Iterator
from contextlib import closing
from datetime import UTC, date, datetime, time, timedelta
from pathlib import Path
from typing import Any
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select

from infra.database import Database
from infra.localisation import clock
from services.membership.joining.petitions.models import Signature
from services.membership.member_details.access_log import ACCESS_KINDS, Access, log_access
from services.membership.member_details.index_keys import Vaults
from services.membership.member_details.vault import PersonalData
from services.membership.privacy.affected_people import DESCRIPTIONS
from services.membership.register.merging.merges import merge_members
from tests.membership.factories.members import apply_units, create_member
from tests.membership.factories.officers import acting_as
from tests.membership.factories.prospects import create_prospect
from tests.samtal import in_process
from tests.samtal.backup.installation import CIPHER
from tests.support.databases import copy_empty_file


@pytest.fixture
def database(tmp_path: Path) -> Iterator[Database]:
    copy_empty_file("membership", tmp_path / "membership.db")
    with closing(Database(f"sqlite:///{tmp_path}/membership.db", "membership")) as database:
        with database.transaction() as session:
            apply_units(session)
        yield database


def read_as(database: Database, officer: UUID, what: str, *ids: UUID) -> None:
    with acting_as(officer, "1280", "chair"), database.transaction() as session:
        log_access(session, who=str(officer), members=ids, purpose="Calls", what=what)


def run(home: Path, reader: str, *options: str) -> tuple[str, dict[str, dict[str, str]]]:
    """Run the command, and return its output and the file's rows by name."""
    path = home / f"{uuid4()}.csv"
    result = in_process.samtal(["affected-people", reader, str(path), *options], home, {})
    assert path.stat().st_mode & 0o777 == 0o600
    rows = csv.DictReader(path.read_text("utf-8").splitlines())
    return result.stdout, {row["name"]: row for row in rows}


def test_everybody_whom_the_officer_read_is_listed_once(database: Database, tmp_path: Path) -> None:
    vault = Vaults(CIPHER).open(database)
    officer, other, bo, duplicate = (
        create_member(database, vault, name=name, email=f"{n}@example.se").id
        for n, name in enumerate(("Olle Öst", "Eva Väst", "Bo Alm", "Bo Alm"))
    )
    death: dict[str, Any] = {"left_on": date(2024, 6, 1), "reason": "death"}
    dead = create_member(database, vault, name="Di Ek", country="DE", **death).id
    prospect = create_prospect(database, vault, name="Cia Lind").id
    signer = uuid4()
    with database.transaction() as session:
        hashes = {
            column.name: b"x"
            for column in Signature.__table__.c
            if column.type.python_type is bytes
        }
        hashes["personal"] = vault.encrypt(PersonalData(name="Siv Berg", email="siv@example.se"))
        row = {"petition_id": uuid4(), "is_mailed": True, "sent_at": clock.now(), "attempts": 0}
        session.add(Signature(id=signer, **row, **hashes))
    read_as(database, officer, "search", duplicate)
    read_as(database, officer, "export", bo, dead, prospect, signer, uuid4())
    read_as(database, other, "read", officer)
    with database.transaction() as session:
        merge_members(session, vault, duplicate, bo, lambda _: None)

    output, rows = run(tmp_path, "olle öst")

    assert {name: row["kind"] for name, row in rows.items()} == {
        "Bo Alm": "member",
        "Di Ek": "deceased member",
        "Cia Lind": "prospect",
        "Siv Berg": "signer",
    }
    assert rows["Siv Berg"]["email"] == "siv@example.se"
    assert rows["Di Ek"]["country"] == "DE"
    assert rows["Bo Alm"]["what"] == f"{DESCRIPTIONS['export']}; {DESCRIPTIONS['search']}"
    assert "have since been erased: 1." in output
    with database.read_only() as session:
        logged = session.scalars(select(Access.member_id).filter_by(who="samtal-cli"))
        assert set(logged) == {bo, dead, prospect, signer}


def test_period_includes_its_first_and_last_day(database: Database, tmp_path: Path) -> None:
    vault = Vaults(CIPHER).open(database)
    first = clock.today() - timedelta(days=9)
    last = first + timedelta(days=1)
    second = timedelta(seconds=1)
    start, end = (
        datetime.combine(day, time(), clock.TIME_ZONE).astimezone(UTC)
        for day in (first, last + timedelta(days=1))
    )
    for name, at in {"A": start - second, "B": start, "C": end - second, "D": end}.items():
        member_id = create_member(database, vault, name=f"{name} Ek").id
        with database.transaction() as session:
            session.add(Access(member_id=member_id, at=at, who="fees", purpose="Fee", what="list"))
    _, rows = run(tmp_path, "fees", "--from", str(first), "--until", str(last))
    assert set(rows) == {"B Ek", "C Ek"}


def test_unclear_reader_is_refused(database: Database, tmp_path: Path) -> None:
    vault = Vaults(CIPHER).open(database)
    ids = [create_member(database, vault, name="Bo Alm", email=f"{n}@example.se").id for n in "ab"]
    create_member(database, vault, email="idle@example.se")
    for member_id in ids:
        read_as(database, member_id, "read", member_id)
    path = tmp_path / "people.xlsx"
    for reader, expected in (("Bo Alm", f"{ids[0]}  chair in "), ("Bo Ek", "Nobody in the")):
        result = in_process.samtal(["affected-people", reader, str(path)], tmp_path, {}, ok=False)
        assert expected in result.stderr
        assert not path.exists()
    assert run(tmp_path, "B@example.se")[1]["Bo Alm"]["email"] == "b@example.se"
    assert run(tmp_path, str(ids[0]))[1]["Bo Alm"]["email"] == "a@example.se"
    assert run(tmp_path, "idle@example.se")[1] == {}
    in_process.samtal(["affected-people", "a@example.se", str(path)], tmp_path, {})
    assert path.read_bytes().startswith(b"PK")


def test_every_kind_of_access_has_a_description() -> None:
    assert set(ACCESS_KINDS) == set(DESCRIPTIONS)
