"""The index for searching members and prospects by name, although the names are encrypted.

"Eva Lindgren" is stored as the keyed hashes of "ev", "eva", "li" and "lind". Only two lengths are
stored, because the hashes of every prefix would leak too much about each name.
"""

from collections.abc import Collection, Mapping
from uuid import UUID

from sqlalchemy import LargeBinary, delete
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.core.chunks import in_chunks
from infra.database import Base, insert_all, insert_ignore
from services.membership.member_details.name_words import first_name_of, words_of_name
from services.membership.member_details.vault import Vault

SHORT_PREFIX = 2
LONG_PREFIX = 4

WORDS_PER_INSERT = 5000


class NameWord(Base):
    """A keyed hash of the first letters of one word in a member's name, used for searching."""

    __tablename__ = "member_name_word"

    blind_index: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    member_id: Mapped[UUID] = mapped_column(primary_key=True, index=True)


class ProspectNameWord(Base):
    __tablename__ = "prospect_name_word"

    blind_index: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    prospect_id: Mapped[UUID] = mapped_column(primary_key=True, index=True)


def blind_indexes_of_name(vault: Vault, name: str) -> set[bytes]:
    """Return the keyed hashes of the first letters of each word in the name, for searching."""
    words = words_of_name(name)
    prefixes = {word[:length] for word in words for length in (SHORT_PREFIX, LONG_PREFIX)}
    return {vault.index("name_word", prefix) for prefix in prefixes}


def blind_index_of_first_name(vault: Vault, name: str) -> bytes:
    """Hash the whole first name, to tell apart relatives who share an e-mail address."""
    return vault.index("first_name", first_name_of(name))


def blind_index_of_prefix(vault: Vault, word: str) -> bytes:
    """Hash the first letters of one word in a name, as NameWord does."""
    # "Kjær" has several spellings. NameWord stores them all, so any fixed choice finds the name.
    spelling = min(words_of_name(word), default="")
    return vault.index("name_word", spelling[:LONG_PREFIX])


def index_names(session: Session, vault: Vault, names: Mapping[UUID, str]) -> None:
    """Index the members' names for searching. Their names must not be indexed already."""
    rows = (
        {"blind_index": blind_index, "member_id": member_id}
        for member_id, name in names.items()
        for blind_index in blind_indexes_of_name(vault, name)
    )
    for part in in_chunks(rows, WORDS_PER_INSERT):
        insert_all(session, NameWord, part)


def reindex_name(session: Session, vault: Vault, member_id: UUID, name: str) -> None:
    unindex_name(session, member_id)
    index_names(session, vault, {member_id: name})


def unindex_name(session: Session, *member_ids: UUID) -> None:
    session.execute(delete(NameWord).where(NameWord.member_id.in_(member_ids)))


def replace_prospect_name(session: Session, vault: Vault, prospect_id: UUID, name: str) -> None:
    erase_prospect_names(session, [prospect_id])
    rows = [
        {"blind_index": blind_index, "prospect_id": prospect_id}
        for blind_index in blind_indexes_of_name(vault, name)
    ]
    insert_ignore(session, ProspectNameWord, rows, returning="prospect_id")


def erase_prospect_names(session: Session, prospect_ids: Collection[UUID]) -> None:
    session.execute(delete(ProspectNameWord).where(ProspectNameWord.prospect_id.in_(prospect_ids)))
