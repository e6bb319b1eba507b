"""Derives a new member's id from the request, so that a request sent twice finds the same member.

The id is a keyed hash, and so depends on the data key. A replay that arrives after a key rotation
is recognised by deriving the id with the earlier keys too.
"""

from collections.abc import Callable, Sequence
from typing import TypeVar
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.core.ids import new_id
from infra.database.idempotent_create import sent_values
from infra.database.queries import among_condition, rows_by_id
from services.membership.member_details.member import Member
from services.membership.member_details.request_details import personal_part
from services.membership.member_details.schemas import MemberRequest
from services.membership.member_details.vault import Vault

Item = TypeVar("Item")


def digest_of(vault: Vault, request: MemberRequest) -> bytes:
    """Hash every field of the request except `id`."""
    values = vars(request) | personal_part(request)
    return vault.digest("join", {name: values[name] for name in sent_values(request)})


def derive_id(vault: Vault, request: MemberRequest, digest: bytes) -> UUID:
    """Return the id for a request that has none.

    Without a number, phone or e-mail address, two equal requests may be about different people, so
    the id is then random.
    """
    if any((request.personal_number, request.member_number, request.email, request.phone)):
        return UUID(bytes=vault.index("member.id", digest.hex())[:16], version=4)
    return new_id()


def correct_derived_ids(
    session: Session, vault: Vault, memberships: Sequence[tuple[MemberRequest, Member]]
) -> None:
    """Replace the unsaved members' derived ids where a key rotation or an erasure requires it."""
    requests = [request for request, _ in memberships]
    members = [member for _, member in memberships]
    # If the request was first sent before a key rotation, use the id that it got then.
    earlier_ids = find_earlier_ids(session, vault, requests, _id_under_key)
    for position, earlier_id in earlier_ids.items():
        members[position].id = earlier_id
    # Erasure keeps a member's row, but deletes its digest. The same request then derives an id that
    # is taken, without being a replay, so it gets a random id.
    stored = rows_by_id(session, Member, [member.id for member in members])
    for member in members:
        if member.id in stored and stored[member.id].digest != member.digest:
            member.id = new_id()


def _id_under_key(vault: Vault, request: MemberRequest) -> UUID:
    return derive_id(vault, request, digest_of(vault, request))


def find_earlier_ids(
    session: Session, vault: Vault, items: Sequence[Item], derive: Callable[[Vault, Item], UUID]
) -> dict[int, UUID]:
    """Return the member ids that `derive` gave to `items` before a key rotation, by position.

    Only ids that are in use are returned, so that no new member gets an id from an earlier key.
    """
    found: dict[int, UUID] = {}
    for earlier_vault in vault.earlier():
        ids = [derive(earlier_vault, item) for item in items]
        query = select(Member.id).where(among_condition(session, Member.id, ids))
        stored_ids = set(session.scalars(query))
        found |= {position: id_ for position, id_ in enumerate(ids) if id_ in stored_ids}
    return found
