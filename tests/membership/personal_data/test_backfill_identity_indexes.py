"""Who was a member before there were marks is marked, and is found as any other from then on."""

from dataclasses import replace
from uuid import UUID, uuid4

import pytest
from sqlalchemy import select, update

from infra.database import Database
from services.membership.members.joins import join
from services.membership.members.models import Member
from services.membership.members.schemas import MemberRequest
from services.membership.members.use_cases import personal_part
from services.membership.personal_data.backfill_identity_indexes import (
    backfill_indexes,
    count_without_indexes,
)
from services.membership.personal_data.identity_indexes import (
    IDENTIFYING_INDEXES,
    LIKELY_INDEXES,
    Duplicate,
    identity_indexes_of,
)
from services.membership.personal_data.vault import Vault
from services.membership.units.use_cases import lock_tree
from tests.membership.sample_members import joining

ALL = IDENTIFYING_INDEXES + LIKELY_INDEXES


def indexes_of(vault: Vault, request: MemberRequest) -> dict[str, bytes | None]:
    """The marks of somebody who joins with that request."""
    return identity_indexes_of(vault, personal_part(request))


def stored(database: Database, vault: Vault, request: MemberRequest | None = None) -> MemberRequest:
    """The request of somebody who joined before there were marks."""
    request = request or joining()
    with database.transaction() as session:
        join(session, lock_tree(session), request, vault)
        of_them = Member.id == request.id
        session.execute(update(Member).where(of_them).values(dict.fromkeys(ALL)))
    return request


def marked(database: Database, member_id: UUID | None) -> dict[str, bytes | None]:
    """The marks of a member."""
    with database.read_only() as session:
        columns = [getattr(Member, name) for name in ALL]
        found = session.execute(select(*columns).where(Member.id == member_id)).one()
        return dict(zip(ALL, found, strict=True))


def test_each_gets_the_marks_that_they_would_have_joined_with(
    either: Database, vault: Vault, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("services.membership.personal_data.backfill_identity_indexes.BATCH_SIZE", 2)
    requests = [stored(either, vault) for _ in range(5)]

    list(backfill_indexes(either, vault))

    for request in requests:
        assert marked(either, request.id) == indexes_of(vault, request)


def test_the_same_person_is_refused_from_then_on(database: Database, vault: Vault) -> None:
    request = stored(database, vault)
    list(backfill_indexes(database, vault))

    with pytest.raises(Duplicate), database.transaction() as session:
        join(session, lock_tree(session), replace(request, id=uuid4()), vault)


@pytest.mark.parametrize("status", ["merged", "erased"])
def test_who_is_merged_or_erased_gets_none(database: Database, vault: Vault, status: str) -> None:
    request = stored(database, vault)
    with database.transaction() as session:
        of_them = Member.id == request.id
        session.execute(update(Member).where(of_them).values(status=status))

    with database.read_only() as session:
        assert count_without_indexes(session) == 0
    assert list(backfill_indexes(database, vault)) == [0]
    assert set(marked(database, request.id).values()) == {None}
