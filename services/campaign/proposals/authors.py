"""Keeps secret which member wrote a proposal.

The member's id is encrypted. A blind index, which is a keyed hash, finds a member's own proposals.
Each member has a few numbered slots in each week, and the index is made from the slot. No two
proposals therefore have the same index, and the database does not show which share an author.
"""

from collections.abc import Collection, Iterator
from datetime import date
from time import sleep
from typing import TypedDict
from uuid import UUID, uuid4

from cryptography.fernet import InvalidToken
from sqlalchemy import ColumnElement, exists, select
from sqlalchemy.orm import Session

from infra.core.errors import Unavailable
from infra.security.encryption import Cipher
from services.campaign.member_merges import (
    resolve_member_ids,
    with_finally_merged_ids,
    with_merged_ids,
)
from services.campaign.proposals.models import Proposal, lock_proposals

SLOTS_PER_WEEK = 10
"""How many proposals a member can send in a week."""

NOBODY = UUID(int=0)
"""Replaces an erased author. An empty column would show which proposals erased members wrote."""


class AuthorData(TypedDict):
    member_id: str
    slot: str


def _slots(member_id: UUID, week: date) -> list[str]:
    """Return the names of a member's slots in a week. They all have the same length."""
    prefix = f"author {member_id} {week}"
    return [f"{prefix} {number:02}" for number in range(SLOTS_PER_WEEK)]


def set_author(session: Session, cipher: Cipher, proposal: Proposal, member_id: UUID) -> bool:
    """Give a new proposal its author. Return False if the member has used up that week's slots.

    The caller must hold the lock for proposals.
    """
    for slot in _slots(member_id, proposal.week):
        # `derive_all` gives the slot's index under every data key, including older keys.
        taken_condition = exists().where(Proposal.author_index.in_(cipher.derive_all(slot)))
        if not session.scalar(select(taken_condition)):
            _write(cipher, proposal, AuthorData(member_id=str(member_id), slot=slot))
            return True
    return False


def written_by_condition(
    session: Session, cipher: Cipher, member_ids: Collection[UUID]
) -> ColumnElement[bool]:
    """SQL condition: the proposal is in any of the members' slots, in any week."""
    weeks = session.scalars(select(Proposal.week).distinct()).all()
    slots = [slot for member_id in member_ids for week in weeks for slot in _slots(member_id, week)]
    return Proposal.author_index.in_([index for slot in slots for index in cipher.derive_all(slot)])


def read_author(cipher: Cipher, encrypted: bytes | None) -> UUID:
    """Return the id in a proposal's `author`, or NOBODY if the proposal has no author."""
    return UUID(_read(cipher, encrypted)["member_id"]) if encrypted else NOBODY


def _write(cipher: Cipher, proposal: Proposal, data: AuthorData) -> None:
    proposal.author = cipher.encrypt_undated(data)
    proposal.author_index = cipher.derive(data["slot"])


def _read(cipher: Cipher, encrypted: bytes) -> AuthorData:
    try:
        return cipher.decrypt_as(AuthorData, encrypted)
    except InvalidToken:
        raise Unavailable(
            "No data key decrypts a proposal's author. Add its key to SAMTAL_DATA_KEY."
        ) from None


def find_authors(session: Session, cipher: Cipher, ids: Collection[UUID]) -> dict[str, UUID]:
    """Map proposal ids to the members who can read those proposals as their own, after merges."""
    query = select(Proposal.id, Proposal.author).where(Proposal.id.in_(ids))
    authors = {}
    for proposal_id, encrypted in session.execute(query).all():
        author_id = read_author(cipher, encrypted)
        if author_id != NOBODY:
            current_id = resolve_member_ids(session, [author_id])[author_id]
            # A merge that can still be undone is left out, since it may be a mistake.
            if current_id is not None and author_id in with_finally_merged_ids(session, current_id):
                authors[str(proposal_id)] = current_id
    return authors


def erase_authors(session: Session, cipher: Cipher, member_ids: Collection[UUID]) -> None:
    """Remove erased members' ids from their proposals.

    The texts stay. If a text vanished when a member was erased, officers could tell who wrote it.
    """
    erased_ids = with_merged_ids(session, member_ids)
    # Thousands can be erased at once, and trying all their slots would be slower than decrypting.
    for proposal_id, encrypted in _lock_authors(session):
        if read_author(cipher, encrypted) in erased_ids:
            proposal = session.get_one(Proposal, proposal_id)
            unused_slot = _slots(uuid4(), proposal.week)[0]
            _write(cipher, proposal, AuthorData(member_id=str(NOBODY), slot=unused_slot))


def rotate_authors(session: Session, cipher: Cipher) -> int:
    """Encrypt and index the authors with the newest key. Return how many rows changed."""
    count = 0
    for proposal_id, encrypted in _lock_authors(session):
        if not cipher.is_current(encrypted):
            _write(cipher, session.get_one(Proposal, proposal_id), _read(cipher, encrypted))
            count += 1
    return count


def _lock_authors(session: Session) -> Iterator[tuple[UUID, bytes]]:
    """Lock the proposals, and yield the id and encrypted author of each that a member wrote."""
    lock_proposals(session)
    for proposal_id, encrypted in session.execute(select(Proposal.id, Proposal.author)).all():
        if encrypted is not None:
            yield proposal_id, encrypted
            sleep(0)  # Lets other requests run.
