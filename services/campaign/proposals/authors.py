"""Keeps secret which member wrote a proposal.

The member's id is encrypted. A blind index, which is a keyed hash of that id, finds a member's own
proposals.
"""

from collections.abc import Collection
from typing import TypedDict
from uuid import UUID

from cryptography.fernet import InvalidToken
from sqlalchemy import ColumnElement, select, update
from sqlalchemy.orm import Session

from infra.errors import Unavailable
from infra.security.encryption import Cipher
from services.campaign.known_members import own_ids, resolve_member_ids, with_merged_ids
from services.campaign.proposals.models import Proposal, lock_proposals


class AuthorData(TypedDict):
    member_id: str


def set_author(cipher: Cipher, proposal: Proposal, member_id: UUID) -> None:
    proposal.author = cipher.encrypt_undated(AuthorData(member_id=str(member_id)))
    proposal.author_index = cipher.derive(f"author {member_id}")


def is_written_by(cipher: Cipher, member_ids: Collection[UUID]) -> ColumnElement[bool]:
    indexes = [index for each in member_ids for index in cipher.derive_all(f"author {each}")]
    return Proposal.author_index.in_(indexes)


def _read_author(cipher: Cipher, encrypted: bytes) -> UUID:
    try:
        return UUID(cipher.decrypt_as(AuthorData, encrypted)["member_id"])
    except InvalidToken:
        raise Unavailable(
            "No data key decrypts a proposal's author. Add its key to SAMTAL_DATA_KEY."
        ) from None


def find_authors(session: Session, cipher: Cipher, ids: Collection[UUID]) -> dict[str, UUID]:
    """Map proposal ids to the members who can read those proposals as their own, after merges."""
    query = select(Proposal.id, Proposal.author).where(Proposal.id.in_(ids))
    authors = {}
    for proposal_id, encrypted in session.execute(query).all():
        if encrypted is not None:
            author_id = _read_author(cipher, encrypted)
            current_id = resolve_member_ids(session, [author_id])[author_id]
            if current_id is not None and author_id in own_ids(session, current_id):
                authors[str(proposal_id)] = current_id
    return authors


def erase_authors(session: Session, cipher: Cipher, member_ids: Collection[UUID]) -> None:
    """Remove erased members' ids. The texts stay, since a vanishing text would name its author."""
    lock_proposals(session)
    theirs = update(Proposal).where(is_written_by(cipher, with_merged_ids(session, member_ids)))
    session.execute(theirs.values(author=None, author_index=None))


def rotate_authors(session: Session, cipher: Cipher) -> int:
    """Encrypt and index the authors with the newest key. Return how many rows changed."""
    lock_proposals(session)
    count = 0
    for proposal in session.scalars(select(Proposal).where(Proposal.author.is_not(None))).all():
        if proposal.author and not cipher.is_current(proposal.author):
            set_author(cipher, proposal, _read_author(cipher, proposal.author))
            count += 1
    return count
