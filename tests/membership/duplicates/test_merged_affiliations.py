"""Tests for merging two members when only one of them has affiliations."""

import pytest

from infra.database import Database
from infra.database.queries import get_row
from services.membership.duplicates.merge import merge_members
from services.membership.lifecycle.joins import join
from services.membership.members.models import Member
from services.membership.members.queries import decrypt_member
from services.membership.personal_data.vault import Vault
from services.membership.units.use_cases import lock_tree
from tests.membership.factories.members import join_request


@pytest.mark.parametrize("known", [(["ssu"], None), (None, ["ssu"])], ids=["mistake", "other"])
def test_merge_keeps_affiliations_of_either_member(
    database: Database, vault: Vault, known: tuple[list[str] | None, ...]
) -> None:
    with database.transaction() as session:
        tree = lock_tree(session)
        mistake, into = (
            join(session, tree, join_request(affiliations=each), vault)[0].id for each in known
        )
        merge_members(session, vault, mistake, into, lambda _: None)
        assert decrypt_member(vault, get_row(session, Member, into))["affiliations"] == ["ssu"]
