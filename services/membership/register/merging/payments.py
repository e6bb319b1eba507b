"""Stores each payment with the record that it was made for, while a merge can be undone.

The member who remains shows the latest day that any of the records has paid for. The merge's
snapshot has each record's own payments, which the undo gives back. For example:

    what happens                        Anna shows   Anna's own   Bo's own
    Bo is merged into Anna              2027         2026         2027
    Anna pays for 2027                  2027         2027         2027
    Bo's member number pays for 2028    2028         2027         2028
"""

from collections.abc import Iterator, Mapping
from datetime import date
from uuid import UUID

from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database.queries import among_condition
from infra.localisation import clock
from services.membership.member_details.fee_payments import record_payment
from services.membership.member_details.member import Member, latest
from services.membership.member_details.vault import Vault
from services.membership.register.merging.snapshots import (
    MemberSnapshot,
    MergeDetails,
    MergeSnapshot,
)


def record_retired_payment(
    session: Session,
    vault: Vault,
    duplicate: Member,
    remaining: Member,
    paid_until: date,
    *,
    is_imported: bool = False,
) -> bool:
    """Credit the locked remaining record with a payment under a merged duplicate's id or number.

    Returns whether anything changed.
    """
    paid_before = remaining.paid_until
    record_payment(session, remaining, paid_until)
    has_changed = remaining.paid_until != paid_before
    for merge in _merges_that_hold(session, duplicate):
        is_duplicate = _has_record(session, merge.id, duplicate)
        has_changed |= _store_payment(
            vault, merge, paid_until, is_duplicate=is_duplicate, is_imported=is_imported
        )
    return has_changed


def store_own_payments(
    session: Session, vault: Vault, payments: Mapping[UUID, date], *, is_imported: bool = False
) -> None:
    """Note what unmerged records have paid for. Most have no duplicate, and need no note."""
    if not payments:
        return
    query = select(MergeDetails).where(among_condition(session, MergeDetails.into_id, payments))
    for merge in session.scalars(query.order_by(MergeDetails.id).with_for_update()).all():
        _store_payment(
            vault, merge, payments[merge.into_id], is_duplicate=False, is_imported=is_imported
        )


def store_lowered_fee(session: Session, vault: Vault, member: Member) -> None:
    """Drop the record's payments after its corrected `paid_until`. A duplicate keeps its own."""
    corrected = _as_text(member.paid_until)
    for merge in _merges_into(session, member.id):
        snapshot = vault.decrypt_as(MergeSnapshot, merge.details)
        own = snapshot["target"]
        if "payments" not in own:
            continue
        payments = own["payments"]
        own["payments"] = {day: on for day, on in payments.items() if day <= (corrected or "")}
        # Taking back a mistaken payment can lead back to the day that only the duplicate paid for.
        if corrected and corrected != snapshot["duplicate"]["columns"]["paid_until"]:
            own["payments"].setdefault(corrected, str(clock.today()))
        columns = own["columns"]
        if payments.keys() - own["payments"].keys():
            columns["fee_lowered_from"] = latest(columns["fee_lowered_from"], max(payments))
        columns["paid_until"] = max(own["payments"], default=None)
        merge.details = vault.encrypt(snapshot)


def _merges_that_hold(session: Session, record: Member) -> Iterator[MergeDetails]:
    """Yield the merges that can be undone, and in which the record is on either side."""
    yield from _merges_into(session, record.id)
    while record.merged_into:
        own_merge = session.get(MergeDetails, record.id)
        first_number = own_merge.number if own_merge else 0
        merges = _merges_into(session, record.merged_into)
        yield from (merge for merge in merges if merge.number >= first_number)
        record = session.get_one(Member, record.merged_into)


def _merges_into(session: Session, member_id: UUID) -> list[MergeDetails]:
    query = select(MergeDetails).filter_by(into_id=member_id).order_by(MergeDetails.id)
    return list(session.scalars(query.with_for_update()))


def _has_record(session: Session, member_id: UUID, record: Member) -> bool:
    """Return whether the record is this member's own, or has been merged into it."""
    while record.id != member_id and record.merged_into:
        record = session.get_one(Member, record.merged_into)
    return record.id == member_id


def _store_payment(
    vault: Vault, merge: MergeDetails, paid_until: date, *, is_duplicate: bool, is_imported: bool
) -> bool:
    """Add the payment to one side of the merge. Return False if that side already had it."""
    snapshot = vault.decrypt_as(MergeSnapshot, merge.details)
    own: MemberSnapshot = snapshot["duplicate" if is_duplicate else "target"]
    day = str(paid_until)
    replaced = own["columns"]["paid_until"] or ""
    if day <= replaced:
        return False
    if not is_imported:
        own.setdefault("replaced_fees", []).append(replaced)
    own["columns"]["paid_until"] = day
    if "payments" in own:
        own["payments"][day] = str(clock.today())
        own["is_confirmed"] = True
    merge.details = vault.encrypt(snapshot)
    return True


def _as_text(day: date | None) -> str | None:
    return str(day) if day else None
