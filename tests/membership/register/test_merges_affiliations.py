"""Tests for merging two members when only one of them has affiliations."""

import pytest

from infra.database import Database
from infra.database.queries import get_row
from services.membership.member_details.member import Member
from services.membership.member_details.member_fields import personal_values
from services.membership.member_details.vault import Vault
from services.membership.organisation.units import lock_tree
from services.membership.register.merging.merges import merge_members
from services.membership.register.new_memberships import join
from tests.membership.factories.members import join_request


@pytest.mark.parametrize("known", [(["ssu"], None), (None, ["ssu"])], ids=["mistake", "other"])
def test_merge_keeps_affiliations_of_either_member(
    database: Database, vault: Vault, known: tuple[list[str] | None, ...]
) -> None:
    with database.transaction() as session:
        tree = lock_tree(session)
        mistake, into = (
            join(session, tree, join_request(affiliations=affiliations), vault).value.id
            for affiliations in known
        )
        merge_members(session, vault, mistake, into, lambda _: None)
        assert personal_values(vault.decrypt(get_row(session, Member, into).personal))[
            "affiliations"
        ] == ["ssu"]
