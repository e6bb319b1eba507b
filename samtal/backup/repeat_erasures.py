"""Erases again, in the restored data, the people who were erased after the backup was taken.

This is one step of `repeat_removals`. The `Removals` were read from the replaced data.

Each erased member leaves a blind index: a keyed hash of, for example, their member number, which
stops an import from bringing them back. These indexes are copied to the restored data too. The two
sets of data may have different index keys, so `repeat_key_rotations` first returns a `converter`,
which turns a saved index into one that matches the restored data.
"""

from datetime import date
from itertools import starmap
from uuid import UUID

from cryptography.fernet import InvalidToken
from sqlalchemy import select
from sqlalchemy.orm import Session

from infra.database import Database, insert_ignore
from infra.domain.organisation.units import load_tree
from infra.localisation import clock
from infra.security.encryption import Cipher
from samtal.backup.removals import (
    Removals,
    SavedIndex,
    latest_known_backup,
    parse_ids,
)
from services.membership.joining.applications.models import Application
from services.membership.joining.petitions.signers import withdraw_all_but
from services.membership.joining.prospects.models import Prospect
from services.membership.member_details.erased_people import ErasedIndex
from services.membership.member_details.index_keys import (
    IndexKeys,
    Vaults,
    blind_index_of_keys,
    read_index_keys,
)
from services.membership.member_details.member import Member
from services.membership.member_details.officer_names import keep_officer_name
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.vault import BlindIndex, Vault
from services.membership.privacy.erasure import erase_member, erase_prospect
from services.membership.privacy.index_rotation import advance_indexes
from services.membership.privacy.pseudonymise import pseudonymise
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.register.notices import without_notice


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


def repeat_erasures(
    database: Database, cipher: Cipher, removals: Removals, converter: BlindIndex | None
) -> int:
    """Erase members, prospects and signers of petitions again, and return their number."""
    vault = Vaults(cipher).open(database)
    with database.transaction() as session:
        count = _erase_members(session, vault, removals)
        count += _erase_prospects(session, vault, removals)
        # Signatures from after that backup are kept, as the replaced data may never have had them.
        remaining_signatures = parse_ids(removals["signatures"])
        count += withdraw_all_but(session, remaining_signatures, latest_known_backup(removals))
        # Without a converter, the saved indexes would match nobody in the restored data.
        if converter is not None:
            _add_erased_indexes(session, removals, converter)
        _delete_applications(session, removals)
    return count


def _erase_members(session: Session, vault: Vault, removals: Removals) -> int:
    count = 0
    for member_id, (left_on, departure_reason) in removals["members"].items():
        member = session.get(Member, UUID(member_id))
        if member is None or member.status == "erased":
            continue
        keep_officer_name(session, vault, member)
        if member.status == "member":
            if departure_reason is None:  # The member never left, and so was pseudonymised.
                pseudonymise(session, load_tree(session), vault, member)
                count += 1
                continue
            _repeat_departure(session, member, date.fromisoformat(left_on), departure_reason)
        erased = erase_member(session, vault, member, allow_all_units)
        if erased.has_changed:
            count += 1
    return count


def _repeat_departure(session: Session, member: Member, left_on: date, reason: str) -> None:
    """End a membership that ended after the backup, so that the member can be erased."""
    # The backup may lack a later correction of the day on which the member joined.
    if left_on <= member.joined_on:
        left_on = clock.today()
    with without_notice(member):
        end_membership(session, member, DepartureRequest(left_on=left_on, reason=reason))


def _erase_prospects(session: Session, vault: Vault, removals: Removals) -> int:
    stored = session.scalars(select(Prospect.id).where(Prospect.personal.is_not(None)))
    ids = set(stored) & parse_ids(removals["prospects"])
    for prospect_id in ids:
        erase_prospect(session, vault, session.get_one(Prospect, prospect_id))
    return len(ids)


def _add_erased_indexes(session: Session, removals: Removals, converter: BlindIndex) -> None:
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
        for saved in starmap(SavedIndex, removals["indexes"])
    ]
    insert_ignore(session, ErasedIndex, indexes)


def _delete_applications(session: Session, removals: Removals) -> None:
    """Delete the applications of people who were admitted, and then erased, after the backup."""
    for application in session.scalars(select(Application)).all():
        # An admitted applicant keeps the application's id as their member id.
        if str(application.id) in removals["members"]:
            session.delete(application)
