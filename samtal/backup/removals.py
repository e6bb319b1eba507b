"""Repeats, after a restore, the erasures, opt-outs and revocations made since the backup.

They are saved to an encrypted file in the data folder, so that they survive a failed restore.
"""

import os
from contextlib import suppress
from datetime import date, datetime
from typing import TypedDict
from uuid import UUID

import click
from cryptography.fernet import InvalidToken
from sqlalchemy import delete, select
from sqlalchemy.orm import Session

from infra.config import Config
from infra.database import insert_ignore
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
from services.membership.member_details.identities import ErasedIndex
from services.membership.member_details.member import Member
from services.membership.member_details.officer_names import keep_officer_name
from services.membership.member_details.permissions import allow_all_units
from services.membership.member_details.vault import (
    LATEST_KEYS,
    BlindIndex,
    IndexKeys,
    Vault,
    Vaults,
    blind_index_of_keys,
    read_index_keys,
)
from services.membership.privacy.erasure import erase_member, erase_prospect
from services.membership.privacy.index_rotation import advance_indexes
from services.membership.privacy.pseudonymise import pseudonymise
from services.membership.register.duplicates import merged_ids_of
from services.membership.register.memberships import DepartureRequest, end_membership
from services.membership.register.notices import without_notice

FILE = "removals"

PICTURE_SERVICES = ("membership", "campaign")


class Removals(TypedDict):
    """The erasures and revocations that a restore must repeat, read before the data is replaced.

    `members` has the day and reason of each erased member's departure. `indexes` has keyed hashes
    of erased people's details, which keep them from being imported again. `valid_keys` lists the
    passkeys and canvass links that were still valid, and `signatures` the petition signatures that
    still existed, because deleted rows cannot be listed. `created_at` identifies the installation.
    `index_keys` is the encrypted IndexKeys of the hashes. `pictures` has, for each service whose
    data could be read, the version of each picture by the id of its owner.
    """

    created_at: str
    backed_up_at: str | None
    restored_at: str | None
    members: dict[str, tuple[str, str | None]]
    indexes: list[tuple[str, str, str, str, str | None, bool]]
    index_keys: str | None
    prospects: list[str]
    signatures: list[str]
    pictures: dict[str, dict[str, str]]
    valid_keys: list[str]
    connections: connections.Fingerprints
    recorded_opt_outs: opt_outs.Saved
    choices: opt_outs.Saved | None


def save(settings: Config) -> None:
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
        keys = session.scalars(
            select(Passkey.id).union(select(CanvassLink.id).where(valid_link_condition()))
        ).all()
        fingerprints = connections.read(session)
    erased = select(Member.id, Member.left_on, Member.departure_reason).filter_by(status="erased")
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
            indexes=[
                (
                    str(erased_index.id),
                    erased_index.blind_index.hex(),
                    str(erased_index.new_from),
                    erased_index.unit,
                    erased_index.identified_by,
                    erased_index.was_pseudonymised,
                )
                for erased_index in session.scalars(select(ErasedIndex))
            ],
            index_keys=index_keys.decode() if index_keys else None,
            prospects=[str(prospect_id) for prospect_id in session.scalars(prospects)],
            signatures=[
                str(signature_id) for signature_id in session.scalars(select(Signature.id))
            ],
            pictures=_list_pictures(settings),
            valid_keys=[str(key_id) for key_id in keys],
            connections=fingerprints,
            recorded_opt_outs=opt_outs.read_recorded(settings),
            choices=opt_outs.read_choices(settings),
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


def _delete_pictures(settings: Config, service: str, kept: dict[str, str]) -> None:
    """Delete the pictures that were removed or replaced after the backup."""
    with open_database(settings, service) as database, database.transaction() as session:
        for picture in session.execute(select(Picture.id, Picture.version)).all():
            if kept.get(str(picture.id)) != picture.version:
                session.execute(delete(Picture).filter_by(id=picture.id))


def reapply(settings: Config, taken_at: datetime) -> str:
    """Redo the erasures and revocations made since the backup. Return a report for the operator."""
    since = f"Erasures, opt-outs and resets from {clock.day_of(taken_at)} on"
    removals = _load(settings)
    with open_database(settings, "membership") as database:
        with database.transaction() as session:
            created_at = session.scalars(select(FeedHead.created_at)).one()
            cancel_waiting_erasures(session)
        if removals is None or datetime.fromisoformat(removals["created_at"]) != created_at:
            return f"{since} are missing: repeat them."
        known_until = datetime.fromisoformat(removals["backed_up_at"] or removals["created_at"])
        cipher = Cipher(settings.secrets.data_keys)
        with database.transaction() as session:
            hasher = _align_index_keys(session, cipher, removals["index_keys"])
        vault = Vaults(cipher).open(database)
        with database.transaction() as session:
            erased = _erase_members(session, vault, removals) + _erase_prospects(
                session, vault, removals
            )
            erased += withdraw_all_but(session, set(map(UUID, removals["signatures"])), known_until)
            _keep_out(session, removals, hasher)
    with open_database(settings, "access") as database, database.transaction() as session:
        ended = _end_keys(session, set(map(UUID, removals["valid_keys"])), known_until)
        suspended = connections.reapply(
            session, removals["connections"], knows_backup=taken_at <= known_until
        )
    report = f"People erased again: {erased}. Passkeys and links ended again: {ended}."
    for label in suspended:
        report += f"\nThe {label} differs from the backup, and is suspended: give it a new secret."
    choices = removals.get("choices")
    opt_outs.reapply(settings, removals.get("recorded_opt_outs", []), choices or [])
    if choices is None:
        report += "\nPeople who unsubscribed may get mail again: their choices could not be read."
    unbroken_since = datetime.fromisoformat(removals["restored_at"] or removals["created_at"])
    # The removals are known to be complete only if the replaced data descends from this backup.
    if hasher and unbroken_since <= taken_at <= known_until:
        for service, kept in removals["pictures"].items():
            _delete_pictures(settings, service, kept)
        if len(removals["pictures"]) < len(PICTURE_SERVICES):
            return f"{report}\nRemoved pictures may be back: the replaced data was damaged."
        return report
    return f"{report}\n{since} may be missing: the replaced data was older, or itself restored."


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
    """Repeat later rotations of the index key, so that a restore does not bring back a stolen key.

    `encrypted` has the keys of the replaced data. Returns the hasher that converts its indexes for
    the restored data, or None if those keys cannot be read or come from a different rotation.
    """
    if encrypted is None:
        return BlindIndex()
    try:
        saved = cipher.decrypt_as(IndexKeys, encrypted.encode())
    except InvalidToken:
        return None
    restored = read_index_keys(session, cipher)
    keys = restored["keys"] if restored else []
    if any(one != other for one, other in zip(keys, saved["keys"], strict=False)):
        return None
    advance_indexes(session, cipher, saved)
    return blind_index_of_keys(keys[len(saved["keys"]) :])


def _erase_members(session: Session, vault: Vault, removals: Removals) -> int:
    count = 0
    for member_id, (day, reason) in removals["members"].items():
        member = session.get(Member, UUID(member_id))
        if member is None or member.status == "erased":
            continue
        keep_officer_name(session, vault, member)
        if member.status == "member":
            if reason is None:  # Only pseudonymising erases a member who has not left.
                pseudonymise(session, load_tree(session), vault, member)
                count += 1
                continue
            left_on = date.fromisoformat(day)
            # The backup may lack a later correction of the day on which the member joined.
            if left_on <= member.joined_on:
                left_on = clock.today()
            with without_notice(member):
                end_membership(session, member, DepartureRequest(left_on=left_on, reason=reason))
        erased = erase_member(session, vault, member, allow_all_units)
        count += erased.has_changed
    return count


def _keep_out(session: Session, removals: Removals, hasher: BlindIndex | None) -> None:
    """Stop imports and pending applications from bringing back people erased since the backup."""
    indexes = [
        ErasedIndex(
            id=UUID(index_id),
            blind_index=hasher.hash(bytes.fromhex(blind_index)),
            new_from=date.fromisoformat(new_from),
            unit=unit,
            identified_by=identified_by,
            was_pseudonymised=was_pseudonymised,
        )
        for index_id, blind_index, new_from, unit, identified_by, was_pseudonymised in removals[
            "indexes"
        ]
        if hasher
    ]
    insert_ignore(session, ErasedIndex, indexes)
    for application in session.scalars(select(Application)).all():
        if str(application.id) in removals["members"]:
            session.delete(application)


def _erase_prospects(session: Session, vault: Vault, removals: Removals) -> int:
    stored = session.scalars(select(Prospect.id).where(Prospect.personal.is_not(None)))
    ids = set(stored) & set(map(UUID, removals["prospects"]))
    for prospect_id in ids:
        erase_prospect(session, vault, session.get_one(Prospect, prospect_id))
    return len(ids)


def _end_keys(session: Session, valid: set[UUID], known_until: datetime) -> int:
    """Revoke again the passkeys and door-knocking links that were revoked after the backup.

    `valid` has the ids that still worked in the replaced data. That data knows nothing after
    `known_until`, so later passkeys and links are kept. Returns the number revoked.
    """
    passkeys = select(Passkey.id).where(Passkey.created_at <= known_until)
    removed = set(session.scalars(passkeys)) - valid
    owners = set(session.scalars(select(Passkey.member_id)))
    remove_passkeys(session, Passkey.id.in_(removed))
    links = select(CanvassLink).where(CanvassLink.created_at <= known_until, valid_link_condition())
    ended = [link for link in session.scalars(links) if link.id not in valid]
    for link in ended:
        link.revoked_at = clock.now()
    # A member who lost all passkeys was reset, which also revokes their calendar and mail links.
    for member_id in owners - set(session.scalars(select(Passkey.member_id))):
        revoke_tokens(session, load_tree(session), member_id, "account")
    return len(removed) + len(ended)
