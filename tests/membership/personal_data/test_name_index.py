"""Tests building and backfilling the name search index."""

from uuid import UUID

from sqlalchemy import delete, func, select
from sqlalchemy.orm import Session

from infra.database import Database
from services.membership.lifecycle.joins import join_all
from services.membership.personal_data.name_index import NameWord, marks_of_name
from services.membership.personal_data.vault import Vault
from services.membership.search.jobs import index_next_names
from services.membership.units.use_cases import lock_tree
from tests.membership.sample_members import joining
from tests.switches import count_switches


def found(session: Session, vault: Vault, word: str) -> list[UUID]:
    mark = min(marks_of_name(vault, word))
    return list(session.scalars(select(NameWord.member_id).where(NameWord.mark == mark)))


def test_backfill_indexes_existing_members_once(database: Database, vault: Vault) -> None:
    asa, unreadable = joining(name="Åsa Öberg"), joining(name="!")
    with database.transaction() as session:
        join_all(session, lock_tree(session), [asa, unreadable], vault)
        session.execute(delete(NameWord))
        assert index_next_names(session, vault)
        assert not index_next_names(session, vault)
        assert found(session, vault, "öberg") == [asa.id]
        assert session.scalar(select(func.count()).select_from(NameWord)) == 5


def test_indexing_long_names_yields_to_other_requests(database: Database, vault: Vault) -> None:
    name = " ".join(chr(0x4E00 + n) for n in range(100))
    requests = [joining(name=name) for _ in range(30)]
    with database.transaction() as session, count_switches() as switches:
        join_all(session, lock_tree(session), requests, vault)
        assert switches.call_count == 5
        assert len(found(session, vault, name[-1])) == 30
