"""The doctor names the roles that an earlier version's merge has given to an outsider."""

from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
from sqlalchemy.orm import Session

from infra.database import Database
from samtal.doctor.roles import list_misplaced
from services.membership.member_details.member import Member
from tests.membership.factories.members import apply_units
from tests.samtal.backup.removal_cases import add_role
from tests.support.databases import copy_empty_file


@pytest.fixture
def register(tmp_path: Path) -> Iterator[Session]:
    copy_empty_file("membership", tmp_path / "membership.db")
    database = Database(f"sqlite:///{tmp_path}/membership.db", "membership")
    with closing(database), database.transaction() as session:
        apply_units(session)
        yield session


def test_role_outside_the_holders_units_is_named(register: Session) -> None:
    roles = [add_role(register, "chair", unit=unit) for unit in ("1280", "skane")]
    assert list_misplaced(register) == []

    for role in roles:
        register.get_one(Member, role.member_id).unit = "1281"

    assert list_misplaced(register) == ["chair in 1280"]
