"""Which writes publish `member_changed`. `tests/contract/test_changes.py` tries every route."""

from datetime import date

import pytest
from cryptography.fernet import Fernet
from sqlalchemy import update

from infra.database import Database, update_all
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.security.encryption import Cipher
from services.membership.member_details.member import Member
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.schemas import MemberPatch
from services.membership.member_details.vault import BlindIndex, Vault
from services.membership.privacy.erasure import erase_member
from services.membership.privacy.key_rotation import rotate_rows
from services.membership.privacy.pseudonymise import pseudonymise
from services.membership.register.merging.merges import merge_members
from services.membership.register.updates import update_member
from tests.membership.factories.members import leave, seed_member
from tests.support.changed_records import announced_ids, assert_announces

PAID = date(2030, 12, 31)


def test_statement_announces_only_rows_that_it_changes(
    any_database: Database, vault: Vault
) -> None:
    unpaid = seed_member(any_database, vault)
    paid = seed_member(any_database, vault, paid_until=PAID)
    both = update(Member).where(Member.id.in_([unpaid, paid]))
    with assert_announces(any_database, unpaid) as session:
        loaded = session.get_one(Member, unpaid)
        returned = session.scalars(both.values(paid_until=PAID).returning(Member.id))
        assert set(returned) == {unpaid, paid}
        assert loaded.paid_until == PAID
    with assert_announces(any_database) as session:
        session.execute(both.values(missing_since=clock.today()))
    with assert_announces(any_database, paid) as session:
        update_all(session, Member, [{"id": paid, "paid_until": None}], "paid_until")


def test_same_values_and_hidden_columns_are_not_announced(database: Database, vault: Vault) -> None:
    member_id = seed_member(database, vault, city="Lund", paid_until=PAID)
    with assert_announces(database) as session:
        member = session.get_one(Member, member_id)
        update_member(session, member, MemberPatch(city="Lund", paid_until=PAID), vault)
        member.filed_on = PAID


def test_rolled_back_savepoint_drops_only_its_own_changes(database: Database, vault: Vault) -> None:
    earlier, undone, kept = (seed_member(database, vault) for _ in range(3))
    with assert_announces(database, earlier, kept) as session:
        session.get_one(Member, earlier).paid_until = PAID
        with session.begin_nested() as preview:
            with session.begin_nested():
                session.get_one(Member, undone).paid_until = PAID
            preview.rollback()
        with session.begin_nested():
            session.get_one(Member, kept).paid_until = PAID
        session.get_one(Member, kept).recruited_by = undone


def test_key_rotation_is_not_announced(database: Database) -> None:
    old = Fernet.generate_key().decode()
    new = Fernet.generate_key().decode()
    seed_member(database, Vault(Cipher([old]), BlindIndex(b"a key")))
    assert sum(batch.renewed for batch in rotate_rows(database, Cipher([new, old]))) == 1
    assert announced_ids(database) == []


@pytest.mark.parametrize("is_protected", [False, True])
def test_erasing_and_pseudonymising_announce_the_same_records(
    any_database: Database, vault: Vault, is_protected: bool
) -> None:
    member_id = seed_member(any_database, vault)
    duplicate = seed_member(any_database, vault)
    recruit = seed_member(any_database, vault, recruited_by=member_id)
    with assert_announces(any_database, member_id, duplicate) as session:
        merge_members(session, vault, duplicate, member_id, lambda _: None)
    if not is_protected:
        leave(any_database, member_id, clock.today())
    with assert_announces(any_database, member_id, duplicate, recruit) as session:
        member = session.get_one(Member, member_id)
        if is_protected:
            pseudonymise(session, load_tree(session), vault, member)
        else:
            erase_member(session, vault, member, allow_all_units)


def test_record_with_code_name_is_never_announced(database: Database, vault: Vault) -> None:
    member_id = seed_member(database, vault)
    with database.transaction() as session:
        record = pseudonymise(
            session, load_tree(session), vault, session.get_one(Member, member_id)
        )
    leave(database, record.id, clock.today())
    assert announced_ids(database) == [member_id]
