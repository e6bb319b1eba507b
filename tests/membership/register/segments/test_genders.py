"""Tests storing and exporting a member's optional, encrypted gender."""

import pytest

from infra.database import Database
from infra.errors import Conflict
from infra.validation.schema import load
from services.membership.member_details.genders import set_gender
from services.membership.member_details.member import Member, MemberPatch
from services.membership.member_details.vault import Vault
from services.membership.privacy.export import export_member
from services.membership.register.updates import update_member
from tests.membership.concurrency import locked
from tests.membership.factories.members import seed_member


def test_gender_is_still_exported_after_member_is_updated(database: Database, vault: Vault) -> None:
    member_id = seed_member(database, vault)
    for gender in ("man", "woman"):
        with database.transaction() as session:
            set_gender(session.get_one(Member, member_id), gender, vault)
    with database.transaction() as session:
        update_member(
            session,
            locked(session, Member, member_id),
            load(MemberPatch, {"name": "Åsa Lind"}),
            vault,
        )
        exported = export_member(session, vault, member_id)["member"]

    assert isinstance(exported, dict)
    assert (exported["personal"]["gender"], exported["personal"]["name"]) == ("woman", "Åsa Lind")


def test_gender_cannot_be_set_for_erased_member(database: Database, vault: Vault) -> None:
    member_id = seed_member(database, vault)
    with database.transaction() as session:
        session.get_one(Member, member_id).personal = b""

    with database.transaction() as session, pytest.raises(Conflict):
        set_gender(session.get_one(Member, member_id), "woman", vault)
