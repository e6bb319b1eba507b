"""Lets the undo of a merge leave the unsent changes that the two records would have had without it.

For example, a merge lends Anna her duplicate's phone number. When that number is replaced, by an
edit or by the undo, it is stored as an old value of hers (`fee_system/changes.py`). But if no list
has told the fee system of the merge's change, it never had that number for her. The undo then
forgets the old value.
"""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any
from uuid import UUID

from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from services.membership.member_details.identities import identity_indexes_of
from services.membership.member_details.member import Member
from services.membership.member_details.vault import Vault
from services.membership.register.fee_system.changes import (
    FORMER_IDENTITY,
    UnsentChange,
    blind_index_of,
    store_unsent,
)
from services.membership.register.merging.merged_fields import merged_personal
from services.membership.register.merging.snapshots import MemberSnapshot, MergeSnapshot


@contextmanager
def forget_lent_values(
    session: Session, vault: Vault, duplicate: Member, target: Member, snapshot: MergeSnapshot
) -> Iterator[None]:
    """Correct both members' unsent changes after the `with` block has restored their details."""
    unlisted = _unlisted_values(session, vault, target.id, snapshot)
    yield
    formers = {
        field: {blind_index_of(vault, target.id, field, value) for value in values}
        for field, values in unlisted.items()
    }
    if "paid_until" in unlisted:
        formers["paid_until"] |= snapshot["duplicate"].get("payments", {}).keys()
        formers["paid_until"] -= set(snapshot["lent_values"]["old_fees"])
    if unlisted.get("email"):
        merged = merged_personal(snapshot["target"]["personal"], snapshot["duplicate"]["personal"])
        if identity := identity_indexes_of(vault, merged)[FORMER_IDENTITY]:
            formers[FORMER_IDENTITY] = {identity.hex()}
    for field, of_field in formers.items():
        unsent = delete(UnsentChange).filter_by(member_id=target.id, field=field, status="new")
        session.execute(unsent.where(UnsentChange.former.in_(of_field)))
    if "paid_until" in unlisted:
        _note_replaced_fees(session, target, snapshot["target"])
    _note_replaced_fees(session, duplicate, snapshot["duplicate"])


def _unlisted_values(
    session: Session, vault: Vault, target_id: UUID, snapshot: MergeSnapshot
) -> dict[str, list[Any]]:
    """Return the lent values of each field that the fee system has not got as the target's."""
    if "lent_values" not in snapshot:
        return {}
    query = select(UnsentChange.field, UnsentChange.former)
    unsent = set(session.execute(query.filter_by(member_id=target_id, status="new")).all())
    own = snapshot["lent_values"]["known"]
    return {
        field: values
        for field, values in snapshot["lent_values"]["lent"].items()
        if not own or (field, blind_index_of(vault, target_id, field, own[field])) in unsent
    }


def _note_replaced_fees(session: Session, member: Member, own: MemberSnapshot) -> None:
    """Tell the fee system of the payments that were recorded for the record while it was merged."""
    for former in own.get("replaced_fees", []):
        if former != str(member.paid_until or ""):
            store_unsent(session, member.id, {"paid_until": former})
