"""Erases again, in the restored data, the people who were erased after the backup was taken.

A pseudonymised member has had their details replaced with a code name, and counts as erased.

An erasure also removes copies of the person's details, such as signatures, but only within the
eraser's units, and an automatic erasure removes none. A repeated erasure therefore spares every
copy that the replaced data still has.

Each erased member leaves a blind index: a keyed hash of, for example, their member number, which
stops an import from bringing them back. These indexes are copied to the restored data too. The two
sets of data may have different index keys, so `repeat_key_rotations` first returns a `converter`,
which turns a saved index into one that matches the restored data.
"""

from datetime import date
from itertools import starmap
from typing import NamedTuple, NotRequired, TypedDict
from uuid import UUID

from cryptography.fernet import InvalidToken
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import insert_ignore
from infra.domain.organisation.units import load_tree
from infra.security.encryption import Cipher
from samtal.backup.removals.endings import repeat_departure
from samtal.backup.removals.kind import Kind, Restored
from services.membership.importing.models import Import
from services.membership.joining.applications.models import Application
from services.membership.joining.petitions.models import Signature
from services.membership.joining.petitions.signers import withdraw_all_but
from services.membership.joining.prospects.models import (
    DELETED,
    WITHDRAWN,
    InterestSubmission,
    Prospect,
)
from services.membership.member_details.erased_people import ErasedIndex
from services.membership.member_details.index_keys import (
    IndexKeys,
    blind_index_of_keys,
    read_index_keys,
)
from services.membership.member_details.member import Member
from services.membership.member_details.merged_records import merged_ids_of
from services.membership.member_details.officer_names import keep_officer_name
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.vault import BlindIndex, Vault
from services.membership.organisation.contact_addresses import ContactAddress
from services.membership.privacy.erasure import erase_member, erase_prospect
from services.membership.privacy.index_rotation import advance_indexes
from services.membership.privacy.pseudonymise import pseudonymise
from services.membership.roles.nominees import Nomination


class SavedIndex(NamedTuple):
    """An ErasedIndex as JSON values."""

    id: str
    blind_index: str
    new_from: str
    unit: str
    identified_by: str | None
    was_pseudonymised: bool
    had_personal_number: bool = False


class Erasures(TypedDict):
    members: dict[str, tuple[str, str | None]]
    """The day and reason of each erased member's departure, by id.

    A pseudonymised member has not left, so the reason is None and the day is not used.
    """
    prospects: list[str]
    """The ids of the erased prospects."""
    indexes: list[tuple[str, str, str, str, str | None, bool, bool]]
    """The fields of each SavedIndex."""
    spared: NotRequired[list[str]]
    """The ids of the remaining records that can hold a copy of somebody's details."""


def _read_erasures(session: Session, _: Cipher) -> Erasures:
    erased = select(Member.id, Member.left_on, Member.departure_reason).filter_by(status="erased")
    # A prospect who joined loses the link to the member when that member is erased.
    erased_member_condition = (Prospect.status == "joined") & Prospect.member_id.is_(None)
    # A prospect whose forms have moved to another prospect has not asked to be erased.
    merged = select(InterestSubmission.merged_from).where(
        InterestSubmission.merged_from.is_not(None)
    )
    prospects = select(Prospect.id).where(
        Prospect.status.in_((DELETED, WITHDRAWN)) | erased_member_condition,
        Prospect.id.not_in(merged),
    )
    return Erasures(
        members={
            str(merged_id): (str(member.left_on), member.departure_reason)
            for member in session.execute(erased).all()
            for merged_id in merged_ids_of(session, member.id)
        },
        prospects=[str(prospect_id) for prospect_id in session.scalars(prospects)],
        # Plain tuples, because the JSON encoder does not accept a NamedTuple.
        indexes=[(*_as_saved(index),) for index in session.scalars(select(ErasedIndex))],
        spared=_read_remaining_copies(session),
    )


def _read_remaining_copies(session: Session) -> list[str]:
    queries = (
        select(Prospect.id).where(Prospect.personal.is_not(None)),
        select(Application.id).where(Application.personal.is_not(None)),
        select(Signature.id),
        select(Nomination.id),
        select(ContactAddress.id),
    )
    uploads = session.scalars(select(Import).filter_by(is_file_marked_for_deletion=False))
    ids = [str(upload.id) for upload in uploads if upload.needs_file]
    return ids + [str(row_id) for query in queries for row_id in session.scalars(query)]


def _as_saved(index: ErasedIndex) -> SavedIndex:
    return SavedIndex(
        id=str(index.id),
        blind_index=index.blind_index.hex(),
        new_from=str(index.new_from),
        unit=index.unit,
        identified_by=index.identified_by,
        was_pseudonymised=index.was_pseudonymised,
        had_personal_number=index.had_personal_number,
    )


def repeat_key_rotations(
    session: Session, cipher: Cipher, encrypted: str | None
) -> BlindIndex | None:
    """Repeat later rotations of the index key, and return a converter for the saved indexes.

    Each rotation adds a key to a list, and hashes every blind index once more with the new key.
    `encrypted` has the list of the replaced data.

    - The backup has [k1], and the replaced data [k1, k2]: the restored indexes are hashed with k2,
      because k1 may have been stolen. The converter has no keys, and so changes nothing.
    - The backup has [k1, k2], and the replaced data [k1]: the converter hashes with k2.
    - The backup has [k1, k2], and the replaced data [k1, k3] or unreadable keys: the result is
      None. The indexes cannot be converted, and the replaced data has another history.
    """
    if encrypted is None:  # The replaced data never indexed anybody.
        return BlindIndex()
    try:
        saved = cipher.decrypt_as(IndexKeys, encrypted.encode())
    except InvalidToken:
        return None
    restored = read_index_keys(session, cipher)
    restored_keys = restored["keys"] if restored else []
    key_pairs = zip(restored_keys, saved["keys"], strict=False)
    if any(restored_key != saved_key for restored_key, saved_key in key_pairs):
        return None
    advance_indexes(session, cipher, saved)  # Stores any later keys, and rehashes with them.
    keys_only_in_backup = restored_keys[len(saved["keys"]) :]
    return blind_index_of_keys(keys_only_in_backup)


def _repeat_erasures(restored: Restored, erasures: Erasures) -> None:
    session = restored.session
    spared = set(erasures.get("spared", ()))
    restored.outcome.repeated += _erase_members(session, restored.vault, erasures, spared)
    restored.outcome.repeated += _erase_prospects(session, erasures, spared)
    # Without a converter, the saved indexes would match nobody in the restored data.
    if restored.index_converter is not None:
        _add_erased_indexes(session, erasures, restored.index_converter)
    _delete_applications(session, erasures)


def _erase_members(session: Session, vault: Vault, erasures: Erasures, spared: set[str]) -> int:
    count = 0
    for member_id, (left_on, departure_reason) in erasures["members"].items():
        member = session.get(Member, UUID(member_id))
        if member is None or member.status == "erased":
            continue
        keep_officer_name(session, vault, member)
        if member.status == "member":
            if departure_reason is None:  # The member never left, and so was pseudonymised.
                pseudonymise(session, load_tree(session), vault, member, spared=spared)
                count += 1
                continue
            repeat_departure(session, member, date.fromisoformat(left_on), departure_reason)
        erased = erase_member(session, vault, member, allow_all_units, spared)
        if erased.has_changed:
            count += 1
    return count


def _erase_prospects(session: Session, erasures: Erasures, spared: set[str]) -> int:
    stored = session.scalars(select(Prospect.id).where(Prospect.personal.is_not(None)))
    ids = set(stored) & set(map(UUID, erasures["prospects"]))
    for prospect_id in ids:
        erase_prospect(session, session.get_one(Prospect, prospect_id), spared)
    return len(ids)


def _add_erased_indexes(session: Session, erasures: Erasures, converter: BlindIndex) -> None:
    """Stop imports from bringing back erased people, also those who joined after the backup."""
    indexes = [
        ErasedIndex(
            id=UUID(saved.id),
            blind_index=converter.hash(bytes.fromhex(saved.blind_index)),
            new_from=date.fromisoformat(saved.new_from),
            unit=saved.unit,
            identified_by=saved.identified_by,
            was_pseudonymised=saved.was_pseudonymised,
            had_personal_number=saved.had_personal_number,
        )
        for saved in starmap(SavedIndex, erasures["indexes"])
    ]
    insert_ignore(session, ErasedIndex, indexes)


def _delete_applications(session: Session, erasures: Erasures) -> None:
    """Delete the applications of people who were admitted, and then erased, after the backup."""
    for application in session.scalars(select(Application)).all():
        # An admitted applicant keeps the application's id as their member id.
        if str(application.id) in erasures["members"]:
            session.delete(application)


def _read_signatures(session: Session, _: Cipher) -> list[str]:
    return [str(signature_id) for signature_id in session.scalars(select(Signature.id))]


def _repeat_signatures(restored: Restored, remaining_ids: list[str]) -> None:
    # Later signatures are kept, as the replaced data may never have had them.
    known_until = restored.history.known_until
    remaining = set(map(UUID, remaining_ids))
    restored.outcome.repeated += withdraw_all_but(restored.session, remaining, known_until)


def _read_requests(session: Session, _: Cipher) -> dict[str, str]:
    """Return the unit that has asked for each waiting erasure, by the member's id."""
    query = select(Member.id, Member.erasure_unit).where(Member.erasure_unit.is_not(None))
    return {
        str(merged_id): member.erasure_unit
        for member in session.execute(query.filter_by(status="left")).all()
        for merged_id in merged_ids_of(session, member.id)
    }


def _repeat_requests(restored: Restored, units: dict[str, str]) -> None:
    """Store the later requests, and cancel those that were withdrawn, as by rejoining."""
    session = restored.session
    if restored.history.has_had_backup:
        for member in session.scalars(select(Member).where(Member.erasure_unit.is_not(None))).all():
            if member.status == "left" and str(member.id) not in units:
                member.erasure_unit = None
    for member_id, unit in units.items():
        requested = session.get(Member, UUID(member_id))
        if requested is None or requested.erasure_unit == unit:
            continue
        if requested.status == "left":
            requested.erasure_unit = unit
            restored.outcome.repeated += 1
        elif requested.status == "member":  # The departure was not repeated.
            restored.outcome.refused += 1


ERASURES = Kind("erasures", "people erased", "membership", _read_erasures, _repeat_erasures)
SIGNATURES = Kind(
    "signatures", "signatures withdrawn", "membership", _read_signatures, _repeat_signatures
)
WAITING_ERASURES = Kind(
    "erasure_requests", "erasures requested", "membership", _read_requests, _repeat_requests
)
