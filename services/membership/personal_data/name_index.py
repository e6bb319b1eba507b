"""Makes encrypted names searchable through blind indexes of their word prefixes."""

from collections.abc import Collection, Mapping
from uuid import UUID

from sqlalchemy import LargeBinary, delete
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.chunks import in_chunks
from infra.database import Base, insert_ignore
from services.membership.personal_data.spelling import words_of_name
from services.membership.personal_data.vault import Vault

SHORT_PREFIX, LONG_PREFIX = 2, 4
"""The indexed prefix lengths, in letters.

Indexing every prefix would leak too much about each name.
"""

WORDS_PER_INSERT = 5000


class NameWord(Base):
    """One indexed word prefix from a member's name. `mark` is the prefix's blind index."""

    __tablename__ = "member_name_word"

    mark: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    member_id: Mapped[UUID] = mapped_column(primary_key=True, index=True)


class ProspectNameWord(Base):
    __tablename__ = "prospect_name_word"

    mark: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    prospect_id: Mapped[UUID] = mapped_column(primary_key=True, index=True)


def marks_of_name(vault: Vault, name: str) -> set[bytes]:
    """Return the blind indexes of the name's word prefixes."""
    words = words_of_name(name)
    prefixes = {word[:length] for word in words for length in (SHORT_PREFIX, LONG_PREFIX)}
    return {vault.index("name_word", prefix) for prefix in prefixes}


def index_names(session: Session, vault: Vault, names: Mapping[UUID, str]) -> None:
    rows = (
        {"mark": mark, "member_id": member_id}
        for member_id, name in names.items()
        for mark in marks_of_name(vault, name)
    )
    for part in in_chunks(rows, WORDS_PER_INSERT):
        insert_ignore(session, NameWord, part, "member_id")


def replace_name(session: Session, vault: Vault, member_id: UUID, name: str) -> None:
    erase_name(session, member_id)
    index_names(session, vault, {member_id: name})


def erase_name(session: Session, member_id: UUID) -> None:
    session.execute(delete(NameWord).where(NameWord.member_id == member_id))


def replace_prospect_name(session: Session, vault: Vault, prospect_id: UUID, name: str) -> None:
    erase_prospect_names(session, [prospect_id])
    rows = [{"mark": mark, "prospect_id": prospect_id} for mark in marks_of_name(vault, name)]
    insert_ignore(session, ProspectNameWord, rows, "prospect_id")


def erase_prospect_names(session: Session, prospect_ids: Collection[UUID]) -> None:
    session.execute(delete(ProspectNameWord).where(ProspectNameWord.prospect_id.in_(prospect_ids)))
