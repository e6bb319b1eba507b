"""Tests that `recruited_by` takes only the id of another member."""

from uuid import uuid4

import pytest

from infra.core.errors import Invalid
from infra.database import Database
from infra.security import context
from services.membership.member_details.member import Member
from services.membership.member_details.schemas import MemberPatch
from services.membership.member_details.vault import Vault
from services.membership.register.updates import update_member
from tests.membership.factories.members import (
    create_members,
    join_request,
    seed_member,
    stored_member,
)


def test_new_members_recruiter_must_exist(database: Database, vault: Vault) -> None:
    with pytest.raises(Invalid) as refused:
        seed_member(database, vault, recruited_by=uuid4())

    assert list(refused.value.errors) == ["recruited_by"]


def test_recruiter_may_be_earlier_in_the_batch(database: Database, vault: Vault) -> None:
    recruiter = join_request()
    _, recruit = create_members(database, vault, recruiter, join_request(recruited_by=recruiter.id))

    assert stored_member(database, recruit).recruited_by == recruiter.id


@pytest.mark.parametrize("recruiter", ["herself", "erased", "other unit"])
def test_edit_refuses_an_impossible_recruiter(
    database: Database, vault: Vault, recruiter: str
) -> None:
    ids = {
        "herself": seed_member(database, vault),
        "erased": seed_member(database, vault),
        "other unit": seed_member(database, vault, unit="0180"),
    }
    with context.use_context(context.NOTHING.of("test", "1280")), database.transaction() as session:
        session.get_one(Member, ids["erased"]).status = "erased"
        member = session.get_one(Member, ids["herself"])
        with pytest.raises(Invalid) as refused:
            update_member(session, member, MemberPatch(recruited_by=ids[recruiter]), vault)

    assert list(refused.value.errors) == ["recruited_by"]
