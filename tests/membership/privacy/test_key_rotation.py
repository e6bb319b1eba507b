"""Tests that key rotation re-encrypts all encrypted columns and changes nothing else."""

from collections.abc import Iterator
from dataclasses import replace
from datetime import date
from importlib import import_module
from typing import cast
from uuid import UUID

import pytest
from cryptography.fernet import Fernet
from sqlalchemy import LargeBinary, Table, delete, update

from infra.database import Base, Database
from infra.database.queries import get_row
from infra.security.encryption import Cipher
from services.membership.member_details.index_keys import BlindKey, Vaults, check_key
from services.membership.member_details.matches import Erased
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.vault import BlindIndex, Vault, WrongDataKey
from services.membership.organisation.units import lock_tree
from services.membership.privacy.erasure import erase_member
from services.membership.privacy.index_rotation import INDEXED_COLUMNS, INDEXED_PRIMARY_KEYS
from services.membership.privacy.key_rotation import (
    ENCRYPTED_COLUMNS,
    RotatedBatch,
    count_encrypted_rows,
    rotate_rows,
)
from services.membership.register.new_memberships import join
from tests.membership.concurrency import locked
from tests.membership.factories.members import join_request

pytestmark = pytest.mark.slow

OLD, NEW, LOST = (Fernet.generate_key().decode() for _ in range(3))
KEYS = Cipher([NEW, OLD])

UNKEYED = {
    "application.token_digest",
    "held_role.digest",
    "interest_token.digest",
    "local_task.digest",
    "panel_used_token.digest",
    "petition.digest",
    "signature.link_digest",
    "signature.token_digest",
}
"""Binary columns that hold plain hashes, which depend on no key."""


def create_member_with_key(database: Database, key: str, name: str = "Åsa Öberg") -> UUID:
    """Create a member whose personal data is encrypted with `key`."""
    vault = Vault(Cipher([key]), BlindIndex(b"a key for tests"))
    with database.transaction() as session:
        return join(session, lock_tree(session), join_request(name=name), vault).value.id


def sealed(database: Database, member_id: UUID) -> bytes:
    """Return the member's stored personal data."""
    with database.read_only() as session:
        return get_row(session, Member, member_id).personal


def total(chunks: list[RotatedBatch], what: str) -> int:
    """Sum the named field over the batches that re-encrypted the `member.personal` column."""
    return sum(getattr(chunk, what) for chunk in chunks if chunk.column == "member.personal")


def test_rotation_encrypts_every_row_with_new_key(
    any_database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("services.membership.privacy.key_rotation.BATCH_SIZE", 2)
    ids = [create_member_with_key(any_database, OLD, f"Person {number}") for number in range(5)]

    list(rotate_rows(any_database, KEYS))

    names = [Cipher([NEW]).decrypt(sealed(any_database, member_id))["name"] for member_id in ids]
    assert names == [f"Person {number}" for number in range(5)]


def test_rotation_skips_erased_and_already_rotated_rows(
    any_database: Database,
) -> None:
    done = create_member_with_key(any_database, NEW)
    gone = create_member_with_key(any_database, OLD)
    before = sealed(any_database, done)
    with any_database.transaction() as session:
        session.execute(update(Member).where(Member.id == gone).values(personal=b""))

    list(rotate_rows(any_database, KEYS))

    assert sealed(any_database, done) == before
    assert sealed(any_database, gone) == b""


def test_second_rotation_reports_no_rows_reencrypted(database: Database) -> None:
    for key in (OLD, OLD, NEW, LOST):
        create_member_with_key(database, key)
    with database.read_only() as session:
        assert count_encrypted_rows(session) == {
            "application.personal": 0,
            "blind_key.sealed": 0,
            "member.personal": 4,
            "prospect.personal": 0,
            "signature.personal": 0,
            "support_agreement.text": 0,
            "contact_address.content": 0,
            "nomination.content": 0,
            "merge_details.details": 0,
            "retired_number.content": 0,
            "officer_name.name": 0,
            "sign_in_change.former": 0,
            "membership_notice.address": 0,
            "address_request.wanted": 0,
            "member_import.details": 0,
            "import_memory.content": 0,
            "import_piece.content": 0,
            "import_row.content": 0,
            "receipt.content": 0,
        }

    first, second = (list(rotate_rows(database, KEYS)) for _ in "12")

    assert [total(first, what) for what in ("rows", "renewed", "unreadable")] == [4, 2, 1]
    assert [total(second, what) for what in ("rows", "renewed", "unreadable")] == [4, 0, 1]


def test_interrupted_rotation_can_be_restarted(
    database: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("services.membership.privacy.key_rotation.BATCH_SIZE", 2)
    ids = [create_member_with_key(database, OLD) for _ in range(5)]
    begun = rotate_rows(database, KEYS)
    while next(begun).column != "member.personal":
        pass
    begun.close()

    assert total(list(rotate_rows(database, KEYS)), "renewed") == 3
    assert all(Cipher([NEW]).decrypt(sealed(database, member_id)) for member_id in ids)


def test_reencrypting_does_not_change_blind_indexes(database: Database) -> None:
    before = Vaults(Cipher([OLD])).open(database).index("email", "asa@example.se")

    list(rotate_rows(database, KEYS))

    after = Vaults(Cipher([NEW])).open(database).index("email", "asa@example.se")
    assert after == before


@pytest.fixture
def unused(any_database: Database) -> Iterator[Database]:
    """Yield the database, and delete the stored blind index key after the test.

    The cleanup is needed because other tests share the PostgreSQL database.
    """
    yield any_database
    with any_database.transaction() as session:
        session.execute(delete(BlindKey))


@pytest.mark.parametrize("is_interrupted", [False, True])
def test_both_keys_are_needed_until_rotation_ends(unused: Database, is_interrupted: bool) -> None:
    before = Vaults(Cipher([OLD])).open(unused).index("email", "asa@example.se")
    if is_interrupted:
        next(rotate_rows(unused, KEYS))
    else:
        assert Vaults(KEYS).open(unused).index("email", "asa@example.se") == before
    for key in (OLD, NEW):
        with pytest.raises(WrongDataKey), unused.read_only() as session:
            check_key(session, Cipher([key]))

    list(rotate_rows(unused, Cipher([OLD, NEW])))

    assert Vaults(Cipher([OLD])).open(unused).index("email", "asa@example.se") == before


def test_erased_person_stays_erased_after_rotation(database: Database) -> None:
    request = join_request(member_number="7002", left_on=date(2024, 6, 1), reason="unpaid")
    vault = Vaults(Cipher([OLD])).open(database)
    with database.transaction() as session:
        member = join(session, lock_tree(session), request, vault).value
        erase_member(session, vault, locked(session, Member, member.id), allow_all_units)

    list(rotate_rows(database, KEYS))

    vault = Vaults(Cipher([NEW])).open(database)
    with pytest.raises(Erased), database.transaction() as session:
        join(session, lock_tree(session), replace(request, id=None), vault)


def test_every_encrypted_or_indexed_column_is_listed_for_rotation() -> None:
    import_module("services.membership.service")
    tables = [
        cast("Table", mapper.local_table)
        for mapper in Base.registry.mappers
        if mapper.class_.__module__.startswith(("services.membership.", "infra.database.receipts"))
    ]
    of_bytes = {
        f"{table.name}.{column.name}"
        for table in tables
        for column in table.columns
        if isinstance(column.type, LargeBinary) and column.name != "sender"
    }
    listed = {f"{column.class_.__tablename__}.{column.key}" for column in ENCRYPTED_COLUMNS}
    for model, names in INDEXED_COLUMNS.items():
        listed |= {f"{model.__tablename__}.{name}" for name in names}
    listed |= {f"{model.__tablename__}.{name}" for model, (name, _) in INDEXED_PRIMARY_KEYS.items()}
    assert of_bytes - UNKEYED == listed - {"unsent_change.former"}
