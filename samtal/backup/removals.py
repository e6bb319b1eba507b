"""Repeats, after a restore, the erasures, opt-outs and revocations made since the backup.

Suppose that Monday's backup is restored on Thursday, and that Anna was erased on Tuesday. The
backup would bring her back. `save` therefore reads the removals from Thursday's data, "the replaced
data", and `reapply` repeats them in the restored data. In between, they are in an encrypted file in
the data folder, so that they survive a failed restore.

An erased person leaves a row behind, but a deleted passkey, signature or picture does not. For
those, we save what still exists, and afterwards remove whatever else the backup has.

That is only right if the replaced data once had everything that the backup has. Each database
records when it was last backed up and restored, which tells these three cases apart:

1. Normally, the backup was taken of the replaced data. Every removal is repeated.
2. The backup is newer than all that the replaced data knows of. For example, the operator restores
   Monday's backup, and then Wednesday's over it. Monday's data lacks Tuesday's new passkeys,
   although nobody revoked them, so what was created after `_known_until` is kept.
3. The replaced data was itself restored after the backup, and may have lost removals then.

In the last two cases, pictures are left alone, and the report warns that removals may be missing.
"""

import os
from contextlib import suppress
from datetime import date, datetime
from typing import NamedTuple, TypedDict
from uuid import UUID

import click
from cryptography.fernet import InvalidToken
from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra.config import Config
from infra.database import Database, insert_ignore
from infra.domain.organisation.units import load_tree
from infra.domain.pictures import Picture
from infra.events.feed_table import FeedHead
from infra.localisation import clock
from infra.security.encryption import Cipher
from samtal.backup import connections, opt_outs
from samtal.backup.archive import move
from samtal.backup.finish_restore import cancel_waiting_erasures
from samtal.installation.migrate import open_database
from services.access.links.canvasses import CanvassLink, valid_link_condition
from services.access.links.revocations import revoke_tokens
from services.access.sign_in.passkeys import Passkey, remove_passkeys
from services.membership.joining.applications.models import Application
from services.membership.joining.petitions.models import Signature
from services.membership.joining.petitions.signers import withdraw_all_but
from services.membership.joining.prospects.models import DELETED, WITHDRAWN, Prospect
from services.membership.member_details.erased_people import ErasedIndex
from services.membership.member_details.index_keys import (
    LATEST_KEYS,
    IndexKeys,
    Vaults,
    blind_index_of_keys,
    read_index_keys,
)
from services.membership.member_details.member import Member
from services.membership.member_details.merged_records import merged_ids_of
from services.membership.member_details.officer_names import keep_officer_name
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.vault import BlindIndex, Vault
from services.membership.privacy.erasure import erase_member, erase_prospect
from services.membership.privacy.index_rotation import advance_indexes
from services.membership.privacy.pseudonymise import pseudonymise
from services.membership.register.departures import DepartureRequest, end_membership
from services.membership.register.notices import without_notice

FILE = "removals"

PICTURE_SERVICES = ("membership", "campaign")


class SavedIndex(NamedTuple):
    """An ErasedIndex as JSON values. Such a blind index keeps an erased person out of imports."""

    id: str
    blind_index: str
    new_from: str
    unit: str
    identified_by: str | None
    was_pseudonymised: bool


class Removals(TypedDict):
    """What `save` has read from the replaced data. Ids and times are strings, for JSON."""

    # The history of the replaced data. `created_at` also identifies the installation.
    created_at: str
    backed_up_at: str | None
    restored_at: str | None

    # What had been removed.
    members: dict[str, tuple[str, str | None]]
    """The day and reason of each erased member's departure, by id.

    A pseudonymised member has not left, so the reason is None and the day is not used.
    """
    prospects: list[str]
    """The ids of the erased prospects."""
    indexes: list[tuple[str, str, str, str, str | None, bool]]
    """The fields of each SavedIndex."""
    index_keys: str | None
    """The encrypted keys with which `indexes` were hashed, or None if nothing was ever indexed."""
    recorded_opt_outs: opt_outs.Saved
    """The opt-outs that officers and systems had recorded in the register."""
    choices: opt_outs.Saved | None
    """What people had turned off in the mail service, or None if its data was unreadable."""

    # What still existed.
    signatures: list[str]
    """The ids of the petitions' remaining signatures."""
    pictures: dict[str, dict[str, str]]
    """For each service whose data was readable, each picture's version by its owner's id."""
    valid_keys: list[str]
    """The ids of the passkeys and of the valid canvass links."""
    connections: connections.Fingerprints


def save(settings: Config) -> None:
    """Write the present data's removals to FILE, before a restore replaces that data."""
    try:
        removals = _read(settings)
    except click.ClickException as error:
        raise click.ClickException(
            f"Nothing was restored, because the erasures cannot be read ({error.message}): "
            "restore into an empty installation."
        ) from error
    draft = settings.home / f"{FILE}.new"
    with draft.open("wb") as file:
        file.write(Cipher(settings.secrets.data_keys).encrypt(removals))
        file.flush()
        os.fsync(file.fileno())
    move(draft, settings.home / FILE)


def _read(settings: Config) -> Removals:
    with open_database(settings, "access") as database, database.read_only() as session:
        valid_ids = session.scalars(
            select(Passkey.id).union(select(CanvassLink.id).where(valid_link_condition()))
        ).all()
        fingerprints = connections.read(session)
    erased = select(Member.id, Member.left_on, Member.departure_reason).filter_by(status="erased")
    # A prospect who joined loses the link to the member when that member is erased.
    erased_member_condition = (Prospect.status == "joined") & Prospect.member_id.is_(None)
    prospects = select(Prospect.id).where(
        Prospect.status.in_((DELETED, WITHDRAWN)) | erased_member_condition
    )
    with open_database(settings, "membership") as database, database.read_only() as session:
        head = session.scalars(select(FeedHead)).one()
        index_keys = session.scalar(LATEST_KEYS)
        return Removals(
            created_at=head.created_at.isoformat(),
            backed_up_at=head.backed_up_at.isoformat() if head.backed_up_at else None,
            restored_at=head.restored_at.isoformat() if head.restored_at else None,
            members={
                str(merged_id): (str(member.left_on), member.departure_reason)
                for member in session.execute(erased).all()
                for merged_id in merged_ids_of(session, member.id)
            },
            # Plain tuples, because the JSON encoder does not accept a NamedTuple.
            indexes=[(*_as_saved(index),) for index in session.scalars(select(ErasedIndex))],
            index_keys=index_keys.decode() if index_keys else None,
            prospects=[str(prospect_id) for prospect_id in session.scalars(prospects)],
            signatures=[
                str(signature_id) for signature_id in session.scalars(select(Signature.id))
            ],
            pictures=_list_pictures(settings),
            valid_keys=[str(key_id) for key_id in valid_ids],
            connections=fingerprints,
            recorded_opt_outs=opt_outs.read_recorded(settings),
            choices=opt_outs.read_choices(settings),
        )


def _as_saved(index: ErasedIndex) -> SavedIndex:
    return SavedIndex(
        id=str(index.id),
        blind_index=index.blind_index.hex(),
        new_from=str(index.new_from),
        unit=index.unit,
        identified_by=index.identified_by,
        was_pseudonymised=index.was_pseudonymised,
    )


def _list_pictures(settings: Config) -> dict[str, dict[str, str]]:
    pictures = {}
    for service in PICTURE_SERVICES:
        # A damaged database may be the very reason for the restore.
        with (
            suppress(click.ClickException),
            open_database(settings, service) as database,
            database.read_only() as session,
        ):
            rows = session.execute(select(Picture.id, Picture.version))
            pictures[service] = {str(picture.id): picture.version for picture in rows}
    return pictures


def reapply(settings: Config, taken_at: datetime) -> str:
    """Repeat the saved removals in the restored data, and return a report for the operator.

    `taken_at` is when the backup was taken.
    """
    since = f"Erasures, opt-outs and resets from {clock.day_of(taken_at)} on"
    removals = _load(settings)
    cipher = Cipher(settings.secrets.data_keys)
    with open_database(settings, "membership") as database:
        with database.transaction() as session:
            created_at = session.scalars(select(FeedHead.created_at)).one()
            cancel_waiting_erasures(session)
        # Either no data was replaced, or it belonged to another installation.
        if removals is None or datetime.fromisoformat(removals["created_at"]) != created_at:
            return f"{since} are missing: repeat them."
        with database.transaction() as session:
            converter = _align_index_keys(session, cipher, removals["index_keys"])
        erased = _repeat_erasures(database, cipher, removals, converter)

    revoked, suspended = _repeat_revocations(settings, removals, taken_at)
    report = [f"People erased again: {erased}. Passkeys and links ended again: {revoked}."]
    report += [
        f"The {label} differs from the backup, and is suspended: give it a new secret."
        for label in suspended
    ]
    report += _repeat_opt_outs(settings, removals)
    has_same_key_history = converter is not None
    if has_same_key_history and _descends_from_backup(removals, taken_at):
        report += _delete_removed_pictures(settings, removals)
    else:
        report.append(f"{since} may be missing: the replaced data was older, or itself restored.")
    return "\n".join(report)


def _repeat_erasures(
    database: Database, cipher: Cipher, removals: Removals, converter: BlindIndex | None
) -> int:
    """Erase members, prospects and signers of petitions again, and return their number."""
    vault = Vaults(cipher).open(database)
    with database.transaction() as session:
        count = _erase_members(session, vault, removals)
        count += _erase_prospects(session, vault, removals)
        count += withdraw_all_but(session, _ids(removals["signatures"]), _known_until(removals))
        # Without a converter, the saved indexes would match nobody in the restored data.
        if converter is not None:
            _add_erased_indexes(session, removals, converter)
        _delete_applications(session, removals)
    return count


def _repeat_revocations(
    settings: Config, removals: Removals, taken_at: datetime
) -> tuple[int, list[str]]:
    """Return how many passkeys and links were revoked, and what connections were suspended."""
    known_until = _known_until(removals)
    with open_database(settings, "access") as database, database.transaction() as session:
        revoked = _revoke_passkeys_and_links(session, _ids(removals["valid_keys"]), known_until)
        suspended = connections.reapply(
            session, removals["connections"], knows_backup=taken_at <= known_until
        )
    return revoked, suspended


def _repeat_opt_outs(settings: Config, removals: Removals) -> list[str]:
    """Turn off the mail and calls that people have declined. Return any warning."""
    opt_outs.reapply(settings, removals["recorded_opt_outs"], removals["choices"] or [])
    were_choices_unreadable = removals["choices"] is None
    if were_choices_unreadable:
        return ["People who unsubscribed may get mail again: their choices could not be read."]
    return []


def _known_until(removals: Removals) -> datetime:
    """Return the time of the latest backup that the replaced data has taken or was restored from.

    Taking a backup records its time in the data, so a later backup was taken of other data. What
    was created after this time may therefore be missing without having been removed.
    """
    return datetime.fromisoformat(removals["backed_up_at"] or removals["created_at"])


def _descends_from_backup(removals: Removals, taken_at: datetime) -> bool:
    """Whether the backup was taken of the replaced data, and no restore has happened since.

    Only then is the replaced data sure to have every removal that was made after the backup.
    """
    last_restored_at = datetime.fromisoformat(removals["restored_at"] or removals["created_at"])
    return last_restored_at <= taken_at <= _known_until(removals)


def _load(settings: Config) -> Removals | None:
    path = settings.home / FILE
    try:
        return Cipher(settings.secrets.data_keys).decrypt_as(Removals, path.read_bytes())
    except FileNotFoundError:
        return None
    except InvalidToken as error:
        raise click.ClickException(
            f"The data key does not decrypt {path}: use the keys of the last attempt, or delete it."
        ) from error


def _align_index_keys(session: Session, cipher: Cipher, encrypted: str | None) -> BlindIndex | None:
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


def _erase_members(session: Session, vault: Vault, removals: Removals) -> int:
    count = 0
    for member_id, (day, reason) in removals["members"].items():
        member = session.get(Member, UUID(member_id))
        if member is None or member.status == "erased":
            continue
        keep_officer_name(session, vault, member)
        if member.status == "member":
            if reason is None:  # The member never left, so the erasure was a pseudonymisation.
                pseudonymise(session, load_tree(session), vault, member)
                count += 1
                continue
            # The departure also came after the backup, and must be repeated before the erasure.
            left_on = date.fromisoformat(day)
            # The backup may lack a later correction of the day on which the member joined.
            if left_on <= member.joined_on:
                left_on = clock.today()
            with without_notice(member):
                end_membership(session, member, DepartureRequest(left_on=left_on, reason=reason))
        erased = erase_member(session, vault, member, allow_all_units)
        if erased.has_changed:
            count += 1
    return count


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
        )
        for saved in map(SavedIndex._make, removals["indexes"])
    ]
    insert_ignore(session, ErasedIndex, indexes)


def _delete_applications(session: Session, removals: Removals) -> None:
    """Delete the applications of people who were admitted, and then erased, after the backup."""
    for application in session.scalars(select(Application)).all():
        # An admitted applicant keeps the application's id as their member id.
        if str(application.id) in removals["members"]:
            session.delete(application)


def _erase_prospects(session: Session, vault: Vault, removals: Removals) -> int:
    stored = session.scalars(select(Prospect.id).where(Prospect.personal.is_not(None)))
    ids = set(stored) & _ids(removals["prospects"])
    for prospect_id in ids:
        erase_prospect(session, vault, session.get_one(Prospect, prospect_id))
    return len(ids)


def _revoke_passkeys_and_links(session: Session, valid: set[UUID], known_until: datetime) -> int:
    """Revoke again the passkeys and canvass links that were revoked after the backup.

    `valid` has the ids that still worked in the replaced data. That data may never have had those
    that were created after `known_until`, so they are kept. Returns the number revoked.
    """
    passkeys = select(Passkey.id).where(Passkey.created_at <= known_until)
    removed = set(session.scalars(passkeys)) - valid
    owners_before = set(session.scalars(select(Passkey.member_id)))
    remove_passkeys(session, Passkey.id.in_(removed))
    links = select(CanvassLink).where(CanvassLink.created_at <= known_until, valid_link_condition())
    ended = [link for link in session.scalars(links) if link.id not in valid]
    for link in ended:
        link.revoked_at = clock.now()
    # A member who lost all passkeys was reset, which also revokes their calendar and mail links.
    owners_after = set(session.scalars(select(Passkey.member_id)))
    for member_id in owners_before - owners_after:
        revoke_tokens(session, load_tree(session), member_id, "account")
    return len(removed) + len(ended)


def _delete_removed_pictures(settings: Config, removals: Removals) -> list[str]:
    """Delete the pictures that were removed or replaced after the backup. Return any warning.

    A picture has no time of creation to compare with `_known_until`. Call this only if the replaced
    data descends from the backup, or it would delete pictures that nobody has removed.
    """
    for service, kept in removals["pictures"].items():
        with open_database(settings, service) as database, database.transaction() as session:
            for picture in session.execute(select(Picture.id, Picture.version)).all():
                if kept.get(str(picture.id)) != picture.version:
                    session.execute(delete(Picture).filter_by(id=picture.id))
    was_a_database_unreadable = len(removals["pictures"]) < len(PICTURE_SERVICES)
    if was_a_database_unreadable:
        return ["Removed pictures may be back: the replaced data was damaged."]
    return []


def _ids(saved: list[str]) -> set[UUID]:
    return set(map(UUID, saved))
