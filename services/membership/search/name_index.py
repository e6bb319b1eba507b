"""Blind indexes of the words in members' names, which are encrypted."""

import re
from collections.abc import Mapping
from uuid import UUID

from sqlalchemy import LargeBinary, delete, exists, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.chunks import in_chunks
from infra.database import Base, for_update, insert_ignore
from services.membership.members.models import Member
from services.membership.personal_data.normalisation import fold_name
from services.membership.personal_data.vault import Vault

WORD = re.compile(r"[^\W_]+")
BATCH_SIZE = 500
WORDS_PER_YIELD = 500
"""A name can have 100 words, and a part of a batch 200 names."""


class NameWord(Base):
    """A member has a word in their name. `mark` is the word's blind index."""

    __tablename__ = "member_name_word"

    mark: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    member_id: Mapped[UUID] = mapped_column(primary_key=True, index=True)


def marks_of_name(vault: Vault, name: str) -> set[bytes]:
    """A name without letters has one mark, so that it is known to be indexed."""
    words = WORD.findall(fold_name(name)) or [""]
    return {vault.index("name_word", word) for word in words}


def index_names(session: Session, vault: Vault, names: Mapping[UUID, str]) -> None:
    rows = (
        {"mark": mark, "member_id": member_id}
        for member_id, name in names.items()
        for mark in marks_of_name(vault, name)
    )
    for part in in_chunks(rows, WORDS_PER_YIELD):
        insert_ignore(session, NameWord, part, "member_id")


def replace_name(session: Session, vault: Vault, member_id: UUID, name: str) -> None:
    erase_name(session, member_id)
    index_names(session, vault, {member_id: name})


def erase_name(session: Session, member_id: UUID) -> None:
    session.execute(delete(NameWord).where(NameWord.member_id == member_id))


def index_next_names(session: Session, vault: Vault) -> bool:
    """Index some members who joined before there was an index; returns whether there were any."""
    is_indexed = exists().where(NameWord.member_id == Member.id)
    query = select(Member.id, Member.personal).where(
        Member.status.in_(("member", "left")), ~is_indexed
    )
    members = session.execute(for_update(session, query.limit(BATCH_SIZE))).all()
    index_names(
        session, vault, {member.id: vault.decrypt(member.personal)["name"] for member in members}
    )
    return bool(members)
