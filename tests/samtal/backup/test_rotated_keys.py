"""A restore across a key rotation keeps the new index key and the erased people's indexes."""

from contextlib import closing
from datetime import date
from pathlib import Path

import pytest
from cryptography.fernet import Fernet

from infra.config import SERVICES
from infra.database import Database
from infra.security.encryption import Cipher
from samtal.backup import restore
from services.membership.member_details.index_keys import Vaults
from services.membership.member_details.matches import Duplicate, Erased
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import allow_all_units
from services.membership.privacy.erasure import erase_member
from tests.membership.factories.members import apply_units, create_member
from tests.samtal.backup.installation import CIPHER, Installation
from tests.support.databases import copy_empty_file
from tests.support.process import DATA_KEY

KEYS = [Fernet.generate_key().decode(), DATA_KEY]
LEFT = {"left_on": date(2024, 6, 1), "reason": "unpaid"}


def test_backup_from_before_the_rotation_gets_the_new_key(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(restore, "_catch_up", lambda _: None)
    samtal = Installation(tmp_path / "var", {})
    samtal.home.mkdir()
    for service in SERVICES:
        copy_empty_file(service, samtal.home / f"{service}.db")

    def membership() -> closing[Database]:
        return closing(Database(f"sqlite:///{samtal.home}/membership.db", "membership"))

    with membership() as database:
        with database.transaction() as session:
            apply_units(session)
        create_member(database, Vaults(CIPHER).open(database), member_number="1")
    samtal.samtal("backup", tmp_path / "night")
    samtal.env["SAMTAL_DATA_KEY"] = ",".join(KEYS)
    samtal.samtal("rotate-keys")
    with membership() as database:
        new = Vaults(Cipher(KEYS)).open(database)
        later = create_member(database, new, member_number="2", **LEFT)
        with database.transaction() as session:
            erase_member(session, new, session.get_one(Member, later.id), allow_all_units)

    assert "missing" not in samtal.samtal("restore", "--replace", tmp_path / "night")
    with membership() as database:
        vault = Vaults(Cipher(KEYS)).open(database)
        assert vault.index("email", "a") == new.index("email", "a")
        with pytest.raises(Duplicate):
            create_member(database, vault, member_number="1")
        with pytest.raises(Erased):
            create_member(database, vault, member_number="2", **LEFT)

    samtal.destroy_folder()
    assert "run samtal rotate-keys" in samtal.samtal("restore", tmp_path / "night")
    samtal.samtal("rotate-keys")
    with membership() as database:
        assert Vaults(Cipher(KEYS)).open(database).index("email", "a") == new.index("email", "a")


def test_erasure_under_the_old_key_holds_in_a_backup_with_the_new_key(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(restore, "_catch_up", lambda _: None)
    samtal = Installation(tmp_path / "var", {})
    samtal.home.mkdir()
    for service in SERVICES:
        copy_empty_file(service, samtal.home / f"{service}.db")
    url = f"sqlite:///{samtal.home}/membership.db"
    with closing(Database(url, "membership")) as database:
        with database.transaction() as session:
            apply_units(session)
        create_member(database, Vaults(CIPHER).open(database), member_number="1")
    samtal.samtal("backup", tmp_path / "old key")
    samtal.env["SAMTAL_DATA_KEY"] = ",".join(KEYS)
    samtal.samtal("rotate-keys")
    samtal.samtal("backup", tmp_path / "new key")
    samtal.destroy_folder()
    samtal.samtal("restore", tmp_path / "old key")
    with closing(Database(url, "membership")) as database:
        vault = Vaults(Cipher(KEYS)).open(database)
        erased = create_member(database, vault, member_number="2", **LEFT)
        with database.transaction() as session:
            erase_member(session, vault, session.get_one(Member, erased.id), allow_all_units)

    samtal.samtal("restore", "--replace", "--without-backup", tmp_path / "new key")

    with closing(Database(url, "membership")) as database, pytest.raises(Erased):
        create_member(database, Vaults(Cipher(KEYS)).open(database), member_number="2", **LEFT)
