"""Blind indexes of how the words in names begin. The names themselves are encrypted."""

from collections.abc import Collection, Mapping
from uuid import UUID

from sqlalchemy import ColumnElement, LargeBinary, delete, exists, select
from sqlalchemy.orm import Mapped, Session, mapped_column

from infra.chunks import in_chunks
from infra.database import Base, for_update, insert_ignore
from services.membership.members.models import Member
from services.membership.personal_data.vault import Vault
from services.membership.prospects.models import Prospect
from services.membership.search.spelling import words_of_name

SHORT_PREFIX, LONG_PREFIX = 2, 4
"""The indexed starts of a word, in letters. All of them would spell out each name's shape."""

BATCH_SIZE = 500
WORDS_PER_YIELD = 500
"""A name can have 100 words, and a part of a batch 200 names."""


class NameWord(Base):
    """A member has a word in their name. `mark` is the blind index of its start."""

    __tablename__ = "member_name_word"

    mark: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    member_id: Mapped[UUID] = mapped_column(primary_key=True, index=True)


class ProspectNameWord(Base):
    __tablename__ = "prospect_name_word"

    mark: Mapped[bytes] = mapped_column(LargeBinary, primary_key=True)
    prospect_id: Mapped[UUID] = mapped_column(primary_key=True, index=True)


def marks_of_name(vault: Vault, name: str) -> set[bytes]:
    """A name without letters has one mark, so that it is known to be indexed."""
    words = words_of_name(name) or {""}
    prefixes = {word[:length] for word in words for length in (SHORT_PREFIX, LONG_PREFIX)}
    return {vault.index("name_word", prefix) for prefix in prefixes}


def may_have_name(
    vault: Vault, model: type[Member | Prospect], typed: Collection[str]
) -> list[ColumnElement[bool]]:
    """Conditions that hold for all people whose name has words that start like these.

    Single letters with no longer word beside them must be whole words.
    """
    words = [word for word in typed if len(word) >= SHORT_PREFIX] or typed
    prefixes = {word[: LONG_PREFIX if len(word) >= LONG_PREFIX else SHORT_PREFIX] for word in words}
    owner, mark = (
        (NameWord.member_id, NameWord.mark)
        if model is Member
        else (ProspectNameWord.prospect_id, ProspectNameWord.mark)
    )
    return [
        model.id.in_(select(owner).where(mark == vault.index("name_word", prefix)))
        for prefix in prefixes
    ]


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


def replace_prospect_name(session: Session, vault: Vault, prospect_id: UUID, name: str) -> None:
    erase_prospect_names(session, [prospect_id])
    rows = [{"mark": mark, "prospect_id": prospect_id} for mark in marks_of_name(vault, name)]
    insert_ignore(session, ProspectNameWord, rows, "prospect_id")


def erase_prospect_names(session: Session, prospect_ids: Collection[UUID]) -> None:
    session.execute(delete(ProspectNameWord).where(ProspectNameWord.prospect_id.in_(prospect_ids)))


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
