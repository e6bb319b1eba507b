"""Tests the backfill of blind indexes for members who joined before they existed."""

from dataclasses import replace
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select, update

from infra.database import Database
from services.membership.lifecycle.joins import join
from services.membership.members.identity_indexes import (
    IDENTIFYING_INDEXES,
    LIKELY_INDEXES,
    Duplicate,
    identity_indexes_of,
)
from services.membership.members.models import Member
from services.membership.members.personal_details import personal_part
from services.membership.members.schemas import MemberRequest
from services.membership.personal_data.vault import Vault
from services.membership.privacy.backfill_identity_indexes import (
    backfill_indexes,
    count_without_indexes,
)
from services.membership.units.use_cases import lock_tree
from tests.membership.sample_members import joining

ALL = IDENTIFYING_INDEXES + LIKELY_INDEXES


def indexes_of(vault: Vault, request: MemberRequest) -> dict[str, bytes | None]:
    """Return the blind indexes that this join request would produce."""
    return identity_indexes_of(vault, personal_part(request))


def stored(database: Database, vault: Vault, request: MemberRequest | None = None) -> MemberRequest:
    """Create a member without blind indexes, and return the join request."""
    request = request or joining()
    with database.transaction() as session:
        join(session, lock_tree(session), request, vault)
        of_them = Member.id == request.id
        session.execute(update(Member).where(of_them).values(dict.fromkeys(ALL)))
    return request


def marked(database: Database, member_id: UUID | None) -> dict[str, bytes | None]:
    """Return the member's stored blind indexes."""
    with database.read_only() as session:
        columns = [getattr(Member, name) for name in ALL]
        row = session.execute(select(*columns).where(Member.id == member_id)).one()
        return dict(zip(ALL, row, strict=True))


def test_backfill_creates_same_indexes_as_join(
    either: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("services.membership.privacy.backfill_identity_indexes.BATCH_SIZE", 2)
    requests = [stored(either, vault) for _ in range(5)]

    list(backfill_indexes(either, vault))

    for request in requests:
        assert marked(either, request.id) == indexes_of(vault, request)


def test_duplicate_is_rejected_after_backfill(database: Database, vault: Vault) -> None:
    request = stored(database, vault)
    list(backfill_indexes(database, vault))

    with pytest.raises(Duplicate), database.transaction() as session:
        join(session, lock_tree(session), replace(request, id=uuid4()), vault)


@pytest.mark.parametrize("status", ["merged", "erased"])
def test_backfill_skips_merged_and_erased_members(
    database: Database, vault: Vault, status: str
) -> None:
    request = stored(database, vault)
    with database.transaction() as session:
        of_them = Member.id == request.id
        session.execute(update(Member).where(of_them).values(status=status))

    with database.read_only() as session:
        assert count_without_indexes(session) == 0
    assert list(backfill_indexes(database, vault)) == [0]
    assert set(marked(database, request.id).values()) == {None}
